package synod.sim.xa;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.Ruling;
import synod.sim.xa.FaultyResource.Habit;
import synod.transactions.xa.BranchXid;
import synod.transactions.xa.XaBranch;
import synod.transactions.xa.XaCommit;
import synod.transactions.xa.XaEvent;
import synod.transactions.xa.XaHost;

/** Rare situations of a transaction manager. Each script returns the first error, or null. */
public final class XaScripts {
    /** Resources draw their votes, so not every transaction reaches its decision. */
    private static final int TRANSACTIONS = 8;

    private XaScripts() {}

    /** The answer to a decision is lost. Another manager finishes the transaction and removes its entry before the owner asks again. */
    public static @Nullable String takeoverAfterLostAnswer(long seed) {
        return run(seed, List.of(Habit.POSTGRES, Habit.H2), XaScripts::takeOverAfterDecision);
    }

    /** A manager takes over more prepared branches than two pages of a scan hold. */
    public static @Nullable String takeoverOfManyBranches(long seed) {
        return run(seed, Collections.nCopies(10, Habit.STANDARD), XaScripts::takeOverAfterDecision);
    }

    /** A slow recovery looks for a commit marker after its deletion, and reports an abort while a branch is still prepared. */
    public static @Nullable String lateSettlement(long seed) {
        return run(seed, List.of(Habit.POSTGRES, Habit.WITHOUT_XA), (world, command, reply) -> {
            if (command instanceof RegistryCommand.Settle settle) {
                world.send(new RegistryCommand.Settle(settle.id(), false), 0);
            }
            return reply;
        });
    }

    private static @Nullable RegistryReply takeOverAfterDecision(
            XaWorld world, RegistryCommand command, RegistryReply reply) {
        if (command instanceof RegistryCommand.Decide decide && reply.rulings().contains(Ruling.COMMITTED)) {
            world.send(new RegistryCommand.Close(decide.id().epoch()), 0);
            new SimulatedJta(world, "successor", world.resources).recover();
            return null;
        }
        return reply;
    }

    private static @Nullable String run(long seed, List<Habit> resources, Interference interference) {
        return XaWorld.runScript(seed, world -> {
                    for (int i = 0; i < TRANSACTIONS; i++) {
                        new Owner(world, interference).commit(resources);
                    }
                })
                .failure();
    }

    /** Acts after the registry has executed a command of the owner. */
    private interface Interference {
        /** Returns the reply, or null to lose it. */
        @Nullable
        RegistryReply after(XaWorld world, RegistryCommand command, RegistryReply reply);
    }

    /** A manager that commits one transaction in an epoch of its own, and leaves the rest to recovery. */
    private record Owner(XaWorld world, Interference interference) implements XaHost {
        void commit(List<Habit> resources) {
            SimulatedJta process = new SimulatedJta(world, "owner", world.resources);
            RegistryReply opened =
                    Objects.requireNonNull(world.send(new RegistryCommand.Open("owner", 7), world.openSession()));
            GlobalId id = new GlobalId(opened.epochs().get(0).id(), 1);
            List<XaBranch> branches = new ArrayList<>();
            for (Habit habit : resources) {
                FaultyResource resource = world.resources.stream()
                        .filter(each -> each.name().equals(habit.name()))
                        .findFirst()
                        .orElseThrow();
                FaultyResource.Link link = resource.new Link(process);
                XaBranch branch = new XaBranch(
                        BranchXid.of(realm(), id, resource.name(), branches.size()), resource.source(process), link);
                branch.mark(link.begin(branch.xid()));
                branches.add(branch);
            }
            world.checker.onTold(
                    id, new XaCommit(this, id, branches).commit(process).kind());
            world.send(new RegistryCommand.Close(id.epoch()), 0);
        }

        @Override
        public @Nullable RegistryReply call(RegistryCommand command) {
            return interference.after(world, command, Objects.requireNonNull(world.send(command, 0)));
        }

        @Override
        public String realm() {
            return XaWorld.REALM;
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public void forEach(List<XaBranch> branches, Consumer<XaBranch> action) {
            branches.forEach(action);
        }

        @Override
        public void reportLater(RegistryCommand.Progress progress) {}

        @Override
        public void note(XaEvent event, String detail) {}
    }
}
