package synod.service.mirror.state;

import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.service.locks.state.CellDelay;
import synod.service.locks.state.LockHandover;
import synod.service.outcomes.state.RegistryHandover;

/** Applies {@link ShippingCommand}s. This class has the part of the source, and passes on that of the mirror. */
public final class ShippingMachine {
    /** The refusal of a command whose conditions no longer hold. */
    static final String OUTDATED = "the state of the mirror has changed meanwhile";

    /** The maximum number of subscribers, of fences and of mirrors. */
    static final int MAX_NAMES = 64;

    private final ShippingState state;
    private final ShippingHost host;
    private final ChangeRecorder recorder;
    private @Nullable LockHandover locks;
    private @Nullable RegistryHandover registry;

    /** Connects a state to the rest of the service. */
    public ShippingMachine(ShippingState state, ShippingHost host) {
        this.state = state;
        this.host = host;
        this.recorder = new ChangeRecorder(state, host);
        host.tree().rows().setForeign(state::isInPart);
    }

    /** Returns the receiver of this ensemble's own transactions. */
    public TransactionListener recorder() {
        return recorder;
    }

    /** Registers the receiver of all results from now on. */
    public void observe(ShippingObserver observer) {
        recorder.observer = observer;
    }

    /** Registers the lock service, which must wait for the clients of a predecessor. */
    public void handOver(LockHandover service) {
        locks = service;
    }

    /** Returns the lock service; null if there is none. */
    public @Nullable LockHandover locks() {
        return locks;
    }

    /** Registers the outcome registry, which moves with a planned switch. */
    public void handOverRegistry(RegistryHandover service) {
        registry = service;
    }

    /** Returns the outcome registry; null if there is none. */
    public @Nullable RegistryHandover registry() {
        return registry;
    }

    /**
     * Frees all fences after a restore, unless another ensemble writes them.
     *
     * @param withZxid false if the zxid has leapt already
     */
    public void leapAfterRestore(long timeMillis, boolean withZxid) {
        if (!state.isFrozen()) {
            recorder.leapAfterRestore(timeMillis, withZxid);
        }
    }

    /** Reports that a snapshot begins. */
    public void onSnapshot() {
        recorder.observer.onSnapshot();
    }

    /**
     * Applies a command.
     *
     * @param coin 64 random bits that were submitted with it
     * @param services told about a new write mode
     */
    public void apply(Turn turn, long coin, ShippingCommand command, StateMachine services) {
        WriteMode before = state.writeMode();
        boolean wasReadOnly = state.isReadOnly();
        boolean wasFrozen = state.isFrozen();
        long leapZxid = state.leapZxid;
        MirrorState followed = state.whole();
        boolean hadSuccessor = wasFrozen && hasSuccessor();
        MirrorConfig.Serve served = state.serve();
        String refusal = host.isMigrating()
                ? "the ensemble can still return to ZAB, which has no mirrors: run synod migrate finish first"
                : run(turn, coin | 1, command);
        state.refresh();
        if (state.writeMode() != before) {
            services.onWriteMode(turn, state.writeMode());
        }
        if (locks != null && refusal == null && turn.featureLevel() >= FeatureLevel.SECOND) {
            int reported = command instanceof ShippingCommand.Finish finish ? finish.lockDelayMillis() : -1;
            if (wasFrozen && !state.isFrozen()) {
                locks.start(host.zxid(), turn.timeMillis(), reported >= 0 ? reported : longestDelay(followed));
            } else if (reportsFence(command) && state.leapZxid != leapZxid) {
                locks.restart(host.zxid(), turn.timeMillis(), reported >= 0 ? reported : CellDelay.MAX_MILLIS);
            } else if (reported > 0) {
                // The source has granted locks after the promotion, until this fence.
                locks.delay(reported);
            }
        }
        if (registry != null && wasFrozen && !state.isFrozen() && turn.featureLevel() >= FeatureLevel.SECOND) {
            if (command instanceof ShippingCommand.Finish finish
                    && finish.registry().length() > 0) {
                registry.adopt(finish.registry(), finish.ensemble(), coin);
            } else if (followed != null || hadSuccessor) {
                registry.disown(coin);
            }
        }
        if (locks != null && wasFrozen && !state.isFrozen()) {
            if (command instanceof ShippingCommand.Finish finish
                    && finish.lockFiles().length() > 0) {
                locks.files().adopt(finish.lockFiles(), finish.ensemble());
            } else if (followed != null || hadSuccessor) {
                locks.files().disown();
            }
        }
        if (wasReadOnly != state.isReadOnly() || served != state.serve()) {
            host.onAccessChanged();
        }
        recorder.observer.onResult(refusal);
    }

    /** Returns true for the step with which a promoted mirror records that its old source is fenced. */
    private static boolean reportsFence(ShippingCommand command) {
        ShippingCommand step = command instanceof ShippingCommand.Finish finish ? finish.step() : command;
        return step instanceof ShippingCommand.Advance advance && advance.from() == MirrorPhase.PROMOTED;
    }

    /** Returns true if a whole mirror has fenced this ensemble. */
    private boolean hasSuccessor() {
        for (SourceFence fence : state.activeFences()) {
            if (fence.filter().isWhole() && !fence.successor().equals(SourceFence.OPERATOR)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the time for which clients of an unknown predecessor may rely on their locks. Apache ZooKeeper has no lock service. */
    private static int longestDelay(@Nullable MirrorState followed) {
        return followed != null && followed.config.isApache() ? 0 : CellDelay.MAX_MILLIS;
    }

    private @Nullable String run(Turn turn, long coin, ShippingCommand command) {
        MirrorMachine mirrors = new MirrorMachine(state, host, recorder, turn, coin);
        MirrorApplier applier = new MirrorApplier(state, host, recorder, turn, coin);
        return switch (command) {
            case ShippingCommand.Subscribe subscribe -> subscribe(subscribe.subscriber(), turn, coin);
            case ShippingCommand.Forget forget -> forget(forget.id());
            case ShippingCommand.Fence fence -> fence(fence);
            case ShippingCommand.Unfence _ -> unfence(turn, coin);
            case ShippingCommand.Configure configure -> mirrors.configure(configure);
            case ShippingCommand.Control control -> mirrors.control(control);
            case ShippingCommand.Repair repair -> mirrors.repair(repair);
            case ShippingCommand.Remove remove -> mirrors.remove(remove);
            case ShippingCommand.Advance advance -> mirrors.advance(advance);
            case ShippingCommand.Finish finish -> mirrors.advance(finish.step());
            case ShippingCommand.Drained drained -> mirrors.drained(drained);
            case ShippingCommand.Jump jump -> applier.jump(jump);
            case ShippingCommand.Mirrored mirrored -> applier.entries(mirrored);
            case ShippingCommand.Chunk chunk -> applier.chunk(chunk);
            case ShippingCommand.Fail fail -> applier.fail(fail);
        };
    }

    private @Nullable String subscribe(Subscriber subscriber, Turn turn, long coin) {
        Subscriber known = state.subscribers.get(subscriber.id());
        if (known == null && state.subscribers.size() >= MAX_NAMES) {
            return "the source has " + MAX_NAMES + " mirrors: remove an old one there with synod mirror forget";
        }
        // The servers of a mirror report independently, so a report can be older than the last one.
        if (known == null || known.neededZxid() <= subscriber.neededZxid() || known.neededZxid() > host.zxid()) {
            state.subscribers.put(subscriber.id(), subscriber);
        }
        recorder.startLog(coin, turn.timeMillis());
        return null;
    }

    private @Nullable String forget(String id) {
        if (state.subscribers.remove(id) == null) {
            return "there is no subscriber " + id + ". The subscribers are " + state.subscribers.keySet();
        }
        if (state.subscribers.isEmpty()) {
            recorder.restartLog(0);
        }
        return null;
    }

    private @Nullable String fence(ShippingCommand.Fence request) {
        SourceFence known = state.fences.get(request.successor());
        if (known == null ? state.fences.size() >= MAX_NAMES : known.attempt() > request.attempt()) {
            return OUTDATED;
        }
        boolean isNew = known == null || known.attempt() < request.attempt();
        SourceFence.State before = known == null ? SourceFence.State.OPEN : known.state();
        boolean isPaused = !isNew && before == SourceFence.State.PAUSED;
        String obstacle = isNew && request.step() == SourceFence.Step.PAUSE ? obstacle(request) : null;
        if (obstacle != null) {
            return obstacle;
        }
        SourceFence.State after = switch (request.step()) {
            case PAUSE -> isNew && before != SourceFence.State.FENCED ? SourceFence.State.PAUSED : before;
            case CONFIRM -> isPaused ? SourceFence.State.FENCED : before;
            case FORCE -> isNew || isPaused ? SourceFence.State.FENCED : before;
            case RESUME -> isPaused ? SourceFence.State.OPEN : before;
        };
        if (isNew || after != before) {
            state.fences.put(
                    request.successor(),
                    new SourceFence(request.successor(), request.attempt(), request.filter(), after, host.zxid()));
        }
        if (after == SourceFence.State.FENCED) {
            state.subscribers.computeIfPresent(
                    request.successor(), (id, old) -> new Subscriber(id, old.neededZxid(), false));
        }
        return null;
    }

    /** Returns the reason why a pause would not make the mirror the only writer, or null. */
    private @Nullable String obstacle(ShippingCommand.Fence request) {
        if (!state.mirrorsOf(request.filter()::selects).isEmpty()) {
            return "the source is a mirror itself, so it cannot stop the writes";
        }
        for (SourceFence other : state.fences.values()) {
            boolean isRival = !other.successor().equals(request.successor())
                    && !other.successor().equals(SourceFence.OPERATOR);
            if (isRival
                    && other.state() != SourceFence.State.OPEN
                    && other.filter().includes().stream().anyMatch(request.filter()::selects)) {
                return other.awaitedMirror() != null
                        ? "the source waits for the mirror " + other.awaitedMirror()
                                + " after its recovery or restore: see synod mirror status there"
                        : "the source has the successor " + other.successor() + " already: follow that one";
            }
        }
        return null;
    }

    private @Nullable String unfence(Turn turn, long coin) {
        if (state.whole() != null) {
            return "this ensemble is a mirror: promote or remove it";
        }
        state.fences.replaceAll((successor, fence) -> fence.opened());
        if (state.isFrozen()) {
            recorder.takeOver(coin, turn);
        }
        return null;
    }
}
