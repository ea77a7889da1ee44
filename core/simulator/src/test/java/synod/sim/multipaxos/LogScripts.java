package synod.sim.multipaxos;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.multipaxos.Event;
import synod.multipaxos.MultiPaxos;

/** Rare situations of the log. Each script returns the first error, or null. */
public final class LogScripts {
    private LogScripts() {}

    /** A deposed leader wakes up, and reaches only a follower of its successor. That follower must not renew its lease. */
    public static @Nullable String deposedLeaderReturns(long seed) {
        return ScriptedLog.run(3, seed, log -> {
            log.isolate(1);
            log.node(1).pause();
            // Leaders with odd numbers ask for a lease even without reads.
            log.elect(3);
            log.connect(1, 2);
            log.node(1).resume();
            log.settle();
        });
    }

    /** A voter has missed a change, and elects the leader before it has stored that. The next change is requested at once (MC3). */
    public static @Nullable String changeRightAfterChange(long seed) {
        return ScriptedLog.run(3, seed, log -> {
            MultiPaxos leader = log.node(1).core();
            log.isolate(2);
            log.input(1, log.changeTo(1, 2));
            log.await("the change is chosen", () -> !leader.status().isLeading());
            log.heal();
            log.await(
                    "the new voters have elected the leader",
                    () -> leader.status().isLeading());
            log.input(1, log.changeTo(1));
        });
    }

    /** A voter has missed its replacement, and learns of it in the middle of its own election (MC5). */
    public static @Nullable String replacedVoterCampaigns(long seed) {
        return ScriptedLog.run(4, seed, log -> {
            log.isolate(3);
            log.changeVoters(1, 2, 4);
            log.isolateAll();
            log.settle();
            log.connect(2, 3);
            log.settle();
        });
    }

    /** Voters are added while one recovers from a lost disk. The two that know its new generation are then too few (MC9). */
    public static @Nullable String votersGrowDuringRecovery(long seed) {
        return ScriptedLog.run(5, seed, log -> {
            LogNode emptied = log.node(3);
            long before = emptied.core().status().identity().generations().of(emptied.id);
            emptied.end(false);
            emptied.loseDisk();
            emptied.start();
            log.await(
                    "a new generation",
                    () -> emptied.core().status().identity().generations().of(emptied.id) > before);
            log.input(1, new Event.Propose(Bytes.wrap(new byte[] {1})));
            log.await(
                    "both other voters know the new generation",
                    () -> Stream.of(log.node(1), log.node(2))
                            .allMatch(other -> other.core()
                                            .status()
                                            .identity()
                                            .generations()
                                            .of(emptied.id)
                                    > before));
            // Their answers arrive, but it cannot ask for that command, which would complete its recovery.
            log.mute(3);
            log.changeVoters(1, 2, 3, 4, 5);
        });
    }

    /** The membership that an isolated leader has proposed is chosen after another one has taken effect (MC12). */
    public static @Nullable String lateMembership(long seed) {
        return ScriptedLog.run(4, seed, log -> {
            log.isolate(1);
            // These commands put the proposal above all slots that the others use meanwhile.
            for (int i = 0; i < 10; i++) {
                log.input(1, new Event.Propose(Bytes.wrap(new byte[] {(byte) i})));
            }
            log.input(1, log.changeTo(1, 2));
            log.changeVoters(1, 2, 3, 4);
            log.heal();
            log.elect(1);
        });
    }

    /** An observer becomes the only voter under a ballot whose leader it has never heard (MC14). */
    public static @Nullable String newVoterMissesTheBallot(long seed) {
        return ScriptedLog.run(3, seed, log -> {
            // Node 1 has the lowest ballot of each round.
            log.changeVoters(2, 3);
            log.elect(2);
            log.isolateAll();
            log.input(2, log.changeTo(1));
            log.settle();
            // The next leader inherits the proposal.
            log.connect(2, 3);
            log.settle();
        });
    }
}
