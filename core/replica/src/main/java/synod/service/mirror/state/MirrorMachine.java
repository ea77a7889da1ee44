package synod.service.mirror.state;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.Turn;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/**
 * Applies one command that adds, changes, promotes or removes a mirror. Each method returns the reason for a refusal, or null.
 *
 * @param coin random bits of the command; not 0
 */
record MirrorMachine(ShippingState state, ShippingHost host, ChangeRecorder recorder, Turn turn, long coin) {
    /** The subscriber for which a promoted mirror writes its change log, so that the old source can follow without a copy. */
    static final String WAY_BACK = "way-back";

    private static final int ZNODES_OF_EMPTY_TREE = 5;

    @Nullable
    String configure(ShippingCommand.Configure command) {
        MirrorConfig config = command.config();
        MirrorState known = state.mirrors.get(config.name());
        MirrorState mirror = known == null || known.phase.isWritable() ? null : known;
        String refusal = mirror == null ? null : checkChange(mirror, config);
        if (refusal == null && command.replacesData()) {
            refusal = state.obstacleToReplace(config, turn.featureLevel());
        }
        for (Bytes root : config.roots()) {
            if (refusal == null && (mirror == null || !isWithin(mirror.config, root))) {
                refusal = checkRoot(command, root);
            }
        }
        if (refusal != null) {
            return refusal;
        }
        if (mirror == null) {
            add(config);
        } else {
            if (!mirror.config.filter().equals(config.filter())) {
                mirror.generation = coin;
                mirror.copy = new PendingCopy(mirror.position(), PathRange.of(Paths.ROOT));
            }
            mirror.config = config;
        }
        return null;
    }

    private static boolean isWithin(MirrorConfig config, Bytes path) {
        return config.roots().stream().anyMatch(root -> Paths.contains(root, path));
    }

    private static @Nullable String checkChange(MirrorState mirror, MirrorConfig config) {
        MirrorConfig old = mirror.config;
        if (mirror.phase != MirrorPhase.FOLLOWING) {
            return "a promotion is under way: wait for it, or cancel it";
        }
        boolean isSameKind = old.isApache() == config.isApache()
                && old.filter().isWhole() == config.filter().isWhole()
                && old.under().equals(config.under());
        return isSameKind && old.roots().stream().allMatch(root -> isWithin(config, root))
                ? null
                : "the mirror " + config.name()
                        + " exists. It cannot change its kind or its path, or give up an included subtree: remove it first";
    }

    /** Checks a subtree that the mirror does not have yet. */
    private @Nullable String checkRoot(ShippingCommand.Configure command, Bytes root) {
        for (MirrorState other : state.mirrorsOf(path -> Paths.contains(path, root) || Paths.contains(root, path))) {
            if (!other.config.name().equals(command.config().name())) {
                return "the mirror " + other.config.name() + " writes to " + Paths.text(root) + " already";
            }
        }
        if (state.mirrors.size() >= ShippingMachine.MAX_NAMES) {
            return "this ensemble has " + ShippingMachine.MAX_NAMES + " mirrors: remove one";
        }
        boolean isWhole = command.config().filter().isWhole();
        if (state.isReadOnly() && !(isWhole && state.isFrozen())) {
            if (!state.awaitedMirrors().isEmpty()) {
                return "this ensemble waits for its mirrors after its recovery or restore: see synod mirror status."
                        + " To make it a whole mirror of a site that took over, run synod mirror fence first";
            }
            return "this ensemble is paused or fenced. When it is fenced, it can become a whole mirror:"
                    + " if a switchover is running, wait for its end";
        }
        for (Bytes above = Paths.parent(root); above.length() > 1; above = Paths.parent(above)) {
            ZnodeRow ancestor = host.tree().rows().find(above);
            if (ancestor != null && ancestor.isEphemeral()) {
                return Paths.text(above) + " is ephemeral, so it cannot have children";
            }
        }
        boolean hasData = isWhole
                ? host.tree().nodeCount() > ZNODES_OF_EMPTY_TREE && !keepsPosition(command.config())
                : host.tree().rows().find(root) != null;
        return hasData && !command.replacesData() ? overwriteRefusal(root) : null;
    }

    /** An operator who reverses the replication too early would leave no site writable with {@code --replace}. */
    private String overwriteRefusal(Bytes root) {
        String effect = "the mirror would overwrite the znodes that this ensemble has at " + Paths.text(root);
        List<String> followers = state.isFrozen() ? List.of() : state.promotableMirrors();
        return followers.isEmpty()
                ? effect + ". If you want that, save them with synod backup save, and add --replace"
                : effect + ", and this ensemble is the source of " + String.join(", ", followers)
                        + ". To reverse the replication, run synod mirror switch at the mirror first."
                        + " To overwrite the znodes, save them with synod backup save, and add --replace";
    }

    /** A fenced source follows from its own position. Its successor refuses it if it has a branch. */
    private boolean keepsPosition(MirrorConfig config) {
        return state.isFrozen() && state.formation != 0 && !config.isApache();
    }

    private void add(MirrorConfig config) {
        MirrorState mirror = new MirrorState(config, coin);
        if (turn.featureLevel() >= FeatureLevel.FIFTH) {
            // A late request to promote an earlier mirror of this name must not fit.
            mirror.attempt = turn.slot();
        }
        if (keepsPosition(config)) {
            mirror.applied = state.position(host.zxid());
            mirror.appliedMillis = state.entryMillis;
        } else {
            mirror.copy = new PendingCopy(Position.NONE, PathRange.of(Paths.ROOT));
        }
        // An earlier promotion of these paths must not fence the new source.
        state.mirrors
                .values()
                .removeIf(old ->
                        old.phase.isWritable() && old.config.roots().stream().anyMatch(root -> isWithin(config, root)));
        state.mirrors.put(config.name(), mirror);
    }

    private String notFollowing(String name) {
        MirrorState mirror = state.mirrors.get(name);
        if (mirror == null) {
            return "there is no mirror " + name
                    + (state.mirrors.isEmpty()
                            ? ". This ensemble follows no source: run the command at the mirror, or run synod mirror add first"
                            : ". The mirrors are " + state.mirrors.keySet());
        }
        return "the mirror " + name
                + (mirror.phase.isWritable()
                        ? " was promoted already, and no longer follows its source"
                        : " is being promoted: wait for that, or cancel it");
    }

    @Nullable
    String control(ShippingCommand.Control command) {
        MirrorState mirror = state.mirrors.get(command.name());
        if (mirror == null || mirror.phase != MirrorPhase.FOLLOWING) {
            return notFollowing(command.name());
        }
        MirrorControl control = command.control();
        if (mirror.position().zxid() >= control.beforeZxid() || mirror.appliedMillis >= control.beforeMillis()) {
            mirror.control = mirror.control.withoutApply();
            return "the mirror has passed that point already. It has stopped at " + mirror.applied;
        }
        mirror.control = control;
        return null;
    }

    @Nullable
    String repair(ShippingCommand.Repair repair) {
        MirrorState mirror = state.mirrors.get(repair.name());
        if (mirror == null || mirror.phase != MirrorPhase.FOLLOWING) {
            return notFollowing(repair.name());
        }
        if (!mirror.config.filter().covers(repair.subtree())
                && !mirror.config.filter().leadsTo(repair.subtree())) {
            return "the mirror does not include " + Paths.text(repair.subtree())
                    + ": name the path that the source has";
        }
        // A running copy has entries that the tree lacks. Only a copy of everything can replace it.
        Bytes subtree = mirror.copy != null || repair.dropsPosition() ? Paths.ROOT : repair.subtree();
        mirror.copy =
                new PendingCopy(repair.dropsPosition() ? Position.NONE : mirror.position(), PathRange.of(subtree));
        mirror.generation = repair.dropsPosition() ? coin : mirror.generation;
        mirror.failure = "";
        return null;
    }

    @Nullable
    String remove(ShippingCommand.Remove remove) {
        MirrorState mirror = state.mirrors.get(remove.name());
        if (mirror == null) {
            return notFollowing(remove.name());
        }
        if (isFencedPart(mirror)) {
            return "this ensemble is fenced, so it cannot delete the mirrored ephemerals: end the fence first";
        }
        state.mirrors.remove(remove.name());
        state.refresh();
        if (!mirror.phase.isWritable() && !state.isFrozen()) {
            open(mirror);
        }
        return null;
    }

    private boolean isFencedPart(MirrorState mirror) {
        return state.isFrozen()
                && !mirror.phase.isWritable()
                && !mirror.config.filter().isWhole();
    }

    @Nullable
    String advance(ShippingCommand.Advance step) {
        MirrorState mirror = state.mirrors.get(step.name());
        if (mirror == null) {
            return notFollowing(step.name());
        }
        if (mirror.attempt != step.attempt() || mirror.phase != step.from()) {
            return ShippingMachine.OUTDATED;
        }
        String refusal = checkStep(mirror, step);
        if (refusal != null) {
            return refusal;
        }
        if (step.from() == MirrorPhase.FOLLOWING
                || step.to() == MirrorPhase.DRAINING
                || step.to() == MirrorPhase.PROMOTED) {
            mirror.attempt = Math.max(mirror.attempt + 1, turn.slot());
            mirror.promotionZxid = step.zxid();
            mirror.drained = List.of();
            mirror.compared = Position.NONE;
            mirror.uncompared = PathRange.of(Paths.ROOT);
        }
        mirror.cancellation = step.reason();
        mirror.phase = step.to();
        if (step.to().isWritable() && !step.from().isWritable()) {
            state.fences.replaceAll((successor, fence) ->
                    fence.filter().includes().stream().allMatch(path -> isWithin(mirror.config, path))
                            ? fence.opened()
                            : fence);
            if (mirror.config.filter().isWhole()) {
                state.subscribers.put(WAY_BACK, new Subscriber(WAY_BACK, Long.MAX_VALUE, false));
                recorder.startLog(coin, turn.timeMillis());
            }
            open(mirror);
            mirror.promotionZxid = state.leapZxid;
        } else if (isBelowSource(mirror, step)) {
            recorder.leapAbove(step.zxid(), turn.timeMillis());
        }
        return null;
    }

    /** Returns true if the fenced source has leapt above the promotion, in a recovery. Its clients and its tokens must not be ahead. */
    private boolean isBelowSource(MirrorState mirror, ShippingCommand.Advance step) {
        return turn.featureLevel() >= FeatureLevel.SIXTH
                && step.from() == MirrorPhase.PROMOTED
                && mirror.config.filter().isWhole()
                && !state.isFrozen()
                && step.zxid() >= state.leapZxid;
    }

    private @Nullable String checkStep(MirrorState mirror, ShippingCommand.Advance step) {
        if (step.from().isWritable()) {
            return step.to() == MirrorPhase.FINISHED ? null : notFollowing(step.name());
        }
        if (step.to() == MirrorPhase.FOLLOWING) {
            return null;
        }
        if (mirror.applied.isNone()) {
            return "the mirror has no complete copy yet";
        }
        if (isFencedPart(mirror)) {
            return "this ensemble is fenced";
        }
        if (step.to() == MirrorPhase.PROMOTED && step.from() != MirrorPhase.DRAINING) {
            return mirror.applied.zxid() == step.zxid()
                    ? null
                    : "the mirror has moved to " + mirror.applied + ": stop it, and look at the plan again";
        }
        if (!mirror.isApplying() || mirror.control.hasLimit() || mirror.copy != null) {
            return "the apply task is stopped, has failed or is copying: start or repair it, or promote the mirror as it is";
        }
        return step.to().isWritable() && mirror.applied.zxid() < step.zxid()
                ? "the mirror has reached only " + mirror.applied
                : null;
    }

    /** Makes the mirrored paths writable, with zxids above all of the source. */
    private void open(MirrorState mirror) {
        mirror.copy = null;
        if (mirror.config.isApache()) {
            state.apachePasswordsEndMillis = turn.timeMillis() + MirrorConfig.APACHE_SESSION_MILLIS;
        }
        if (mirror.config.filter().isWhole()) {
            recorder.takeOver(coin, turn);
        } else if (!mirror.applied.isNone()) {
            recorder.write(
                    recorder.leap(mirror.applied.zxid()),
                    turn.timeMillis(),
                    0,
                    new MirroredTree(host.tree(), mirror.config)::removeEphemerals);
        }
    }

    @Nullable
    String drained(ShippingCommand.Drained report) {
        MirrorState mirror = state.mirrors.get(report.name());
        if (mirror == null || mirror.attempt != report.attempt()) {
            return ShippingMachine.OUTDATED;
        }
        mirror.drained = Stream.concat(mirror.drained.stream(), Stream.of(report.server()))
                .distinct()
                .toList();
        return null;
    }
}
