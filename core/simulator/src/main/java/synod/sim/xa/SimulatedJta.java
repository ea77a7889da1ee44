package synod.sim.xa;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.transactions.xa.BranchXid;
import synod.transactions.xa.XaBranch;
import synod.transactions.xa.XaCommit;
import synod.transactions.xa.XaEvent;
import synod.transactions.xa.XaHost;
import synod.transactions.xa.XaRecovery;
import synod.transactions.xa.XaResult;
import synod.transactions.xa.XaSource;

/** One process with a transaction manager. It has the same duties as the classes of {@code synod.jta}. */
final class SimulatedJta implements XaHost, XaCommit.Timers {
    /** Ends the calls of a process that has crashed. It is an error, so that no handler of the manager catches it. */
    private static final class ProcessGoneError extends Error {
        private static final long serialVersionUID = 1L;

        ProcessGoneError() {
            super(null, null, false, false);
        }
    }

    private final XaWorld world;
    private final String instance;
    private final List<FaultyResource> resources;
    private final Set<GlobalId> running = new TreeSet<>();
    private final List<RegistryCommand.Progress> unsent = new ArrayList<>();
    private EpochId epoch = EpochId.NONE;
    private boolean isEpochOver = true;
    private long session;
    private long lastSequence;
    private boolean isRecovering;
    private boolean isCrashed;

    /** @param resources those of its deployment */
    SimulatedJta(XaWorld world, String instance, List<FaultyResource> resources) {
        this.world = world;
        this.instance = instance;
        this.resources = resources;
    }

    /** Returns a new process of the same deployment. */
    SimulatedJta successor(String name) {
        return new SimulatedJta(world, name, resources);
    }

    long session() {
        return session;
    }

    void crash() {
        isCrashed = true;
    }

    boolean isCrashed() {
        return isCrashed;
    }

    /** Lets the others work, and ends this activity if the process has crashed meanwhile. */
    void pause() {
        world.interleave();
        if (isCrashed) {
            throw new ProcessGoneError();
        }
    }

    private void renewEpoch() {
        if (!world.isOpen(session)) {
            session = world.openSession();
            isEpochOver = true;
        }
        RegistryReply reply = isEpochOver ? call(new RegistryCommand.Open(instance, 7)) : null;
        if (reply != null && !reply.epochs().isEmpty()) {
            epoch = reply.epochs().get(0).id();
            isEpochOver = false;
        }
    }

    void transact() {
        try {
            renewEpoch();
            if (!epoch.equals(EpochId.NONE)) {
                transact(new GlobalId(epoch, ++lastSequence));
            }
        } catch (ProcessGoneError e) {
            world.note("transaction interrupted", this);
        }
    }

    private void transact(GlobalId id) {
        running.add(id);
        List<XaBranch> branches = new ArrayList<>();
        List<FaultyResource.Link> links = new ArrayList<>();
        boolean hasLocalBranch = false;
        for (int count = 1 + world.choose(3); branches.size() < count; ) {
            FaultyResource resource = resources.get(world.choose(resources.size()));
            if (hasLocalBranch && !resource.hasXa()) {
                continue;
            }
            hasLocalBranch |= !resource.hasXa();
            FaultyResource.Link link = resource.new Link(this);
            XaBranch branch = new XaBranch(
                    BranchXid.of(realm(), id, resource.name(), branches.size()), resource.source(this), link);
            branch.mark(link.begin(branch.xid()));
            branches.add(branch);
            links.add(link);
        }
        XaCommit commit = new XaCommit(this, id, branches);
        XaResult result = world.choose(20) == 0 ? commit.rollBack("", null) : commit.commit(this);
        world.note("application told " + result.kind(), id);
        world.checker.onTold(id, result.kind());
        links.forEach(FaultyResource.Link::close);
        running.remove(id);
    }

    void recover() {
        if (isRecovering) {
            return;
        }
        isRecovering = true;
        try {
            renewEpoch();
            EpochId own = epoch;
            Set<GlobalId> now = new TreeSet<>(running);
            long last = lastSequence;
            List<RegistryCommand.Progress> reports = List.copyOf(unsent);
            unsent.clear();
            if (!reports.isEmpty() && call(new RegistryCommand.Report(own, reports)) == null) {
                unsent.addAll(reports);
            }
            // Sometimes a resource is missing in the configuration.
            List<XaSource> sources = resources.stream()
                    .filter(each -> !world.isFault())
                    .map(each -> each.source(this))
                    .toList();
            XaRecovery.Summary summary = new XaRecovery(
                            this,
                            own,
                            id -> now.contains(id) || (id.epoch().equals(own) && id.sequence() > last),
                            sources)
                    .run();
            isEpochOver |= !summary.isEpochOpen() && own.equals(epoch);
        } catch (ProcessGoneError e) {
            world.note("recovery interrupted", this);
        } finally {
            isRecovering = false;
        }
    }

    @Override
    public String realm() {
        return XaWorld.REALM;
    }

    @Override
    public boolean isConnected() {
        return !world.isFault() || world.choose(3) > 0;
    }

    @Override
    public @Nullable RegistryReply call(RegistryCommand command) {
        pause();
        RegistryReply reply = world.send(command, session);
        pause();
        return reply;
    }

    @Override
    public void reportLater(RegistryCommand.Progress progress) {
        unsent.add(progress);
    }

    @Override
    public void forEach(List<XaBranch> branches, Consumer<XaBranch> action) {
        List<XaBranch> left = new ArrayList<>(branches);
        while (!left.isEmpty()) {
            action.accept(left.remove(world.choose(left.size())));
        }
    }

    @Override
    public void note(XaEvent event, String detail) {
        world.note(event.name().toLowerCase(Locale.ROOT).replace('_', ' '), detail);
    }

    @Override
    public boolean isExpired() {
        return world.isFault() && world.choose(3) == 0;
    }

    @Override
    public boolean mayAwaitConnection() {
        pause();
        return world.choose(2) > 0;
    }

    @Override
    public boolean mayAskAgain() {
        pause();
        pause();
        return world.choose(4) > 0;
    }

    @Override
    public String toString() {
        return instance + " in epoch " + epoch;
    }
}
