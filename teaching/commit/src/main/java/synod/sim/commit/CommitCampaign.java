package synod.sim.commit;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.pruning.PruningSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Presumption;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.sim.commit.CommitWorld.Settings;
import synod.sim.run.SimMain;

/** Runs simulations of the commit protocols, each with the faults that it must tolerate. */
public final class CommitCampaign {
    /**
     * Protocol with its settings.
     *
     * @param mayWait true if a connected majority may have to wait for the outcome
     */
    private record Subject(String name, Settings settings, Protocol<?, ?> protocol, boolean mayWait) {}

    private static final List<Subject> SUBJECTS = subjects();

    private final PrintStream out;
    private final boolean isTraced;
    private final List<String> failures = new ArrayList<>();
    private final Printer printer = new Printer();

    private CommitCampaign(PrintStream out, boolean isTraced) {
        this.out = out;
        this.isTraced = isTraced;
    }

    private static List<Subject> subjects() {
        List<Subject> subjects = new ArrayList<>();
        for (Presumption presumption : Presumption.values()) {
            subjects.add(new Subject(
                    "2PC, presumed " + presumption.name().toLowerCase(Locale.ROOT),
                    Settings.usual(),
                    Protocols.twoPhase(presumption),
                    false));
        }
        subjects.add(
                new Subject("3PC by Skeen", Settings.reliable(), Protocols.threePhase(ThreePhaseVariant.SKEEN), false));
        subjects.add(new Subject(
                "3PC with quorums", Settings.usual(), Protocols.threePhase(ThreePhaseVariant.QUORUM), true));
        subjects.add(new Subject("E3PC", Settings.usual(), Protocols.threePhase(ThreePhaseVariant.E3PC), false));
        for (int faults = 0; faults <= 1; faults++) {
            List<NodeId> acceptors = IntStream.rangeClosed(1, 2 * faults + 1)
                    .mapToObj(NodeId::of)
                    .toList();
            subjects.add(new Subject(
                    "Paxos Commit, F = " + faults, Settings.usual(), Protocols.paxosCommit(acceptors, false), false));
            subjects.add(new Subject(
                    "Paxos Commit, F = " + faults + ", acceptors inform participants",
                    Settings.usual(),
                    Protocols.paxosCommit(acceptors, true),
                    false));
        }
        PruningSettings pruning = new PruningSettings(
                IntStream.rangeClosed(1, 4).mapToObj(NodeId::of).toList(), 0, 1);
        subjects.add(new Subject(
                "2PC, presumed abort, finished transactions are forgotten",
                Settings.lasting(),
                Protocols.pruningTwoPhase(Presumption.ABORT, pruning),
                false));
        subjects.add(new Subject(
                "E3PC, finished transactions are forgotten",
                Settings.lasting(),
                Protocols.pruningThreePhase(ThreePhaseVariant.E3PC, pruning),
                false));
        subjects.add(new Subject(
                "Paxos Commit, F = 1, finished transactions are forgotten",
                Settings.lasting(),
                Protocols.pruningPaxosCommit(pruning.processes().subList(0, 3), false, pruning),
                false));
        return List.copyOf(subjects);
    }

    /** Runs the seeds, prints the results and returns the exit code. */
    public static int run(SimMain.Options options, PrintStream out) {
        long first = options.firstSeed();
        int seeds = options.seeds();
        boolean isTraced = options.trace();
        CommitCampaign campaign = new CommitCampaign(out, isTraced);
        long began = System.nanoTime();
        for (long seed = first; seed < first + seeds; seed++) {
            for (Subject subject : SUBJECTS) {
                campaign.run(subject, seed);
            }
            if (isTraced || (seed - first + 1) % 100 == 0) {
                out.printf(Locale.ROOT, "seed %d finished%n", seed);
            }
        }
        out.printf(
                Locale.ROOT,
                "%s in %.1f s, %s%n%,d runs of each of %d protocols; %,d messages, %,d crashes%n",
                SimMain.count(seeds, "seed"),
                (System.nanoTime() - began) / 1e9,
                SimMain.count(campaign.failures.size(), "failure"),
                (long) seeds * CommitWorld.RUNS,
                SUBJECTS.size(),
                campaign.printer.messages,
                campaign.printer.crashes);
        SimMain.printReplays(campaign.failures, out);
        return campaign.failures.isEmpty() ? 0 : 1;
    }

    private void run(Subject subject, long seed) {
        if (isTraced) {
            out.println("== " + subject.name);
        }
        String found = CommitWorld.run(subject.settings, subject.protocol, seed, printer);
        if (found != null && !(subject.mayWait && found.contains(CommitWorld.BLOCKED))) {
            out.println(subject.name + ": FAILED");
            out.println("  " + found);
            failures.add("bin/synod sim commit --seed " + seed);
        }
    }

    /** Counts messages and crashes, and prints all events if the run is traced. */
    private final class Printer implements ClusterListener {
        private long messages;
        private long crashes;

        private void print(@Nullable Object node, String event) {
            if (isTraced) {
                out.println((node == null ? "" : node + " ") + event);
            }
        }

        @Override
        public void sent(long number, NodeId from, NodeId to, String message) {
            messages++;
            print(from, "sends message " + number + " to " + to + ": " + message);
        }

        @Override
        public void arrived(long number) {
            print(null, "message " + number + " arrives");
        }

        @Override
        public void lost(long number, String why) {
            print(null, "message " + number + " is lost: " + why);
        }

        @Override
        public void persisted(NodeId node, String record) {
            print(node, "writes " + record);
        }

        @Override
        public void forced(NodeId node) {
            print(node, "completes an fsync");
        }

        @Override
        public void concluded(NodeId node, TransactionId transaction, Outcome outcome) {
            print(node, "finishes " + transaction + ": " + outcome);
        }

        @Override
        public void noted(NodeId node, Note note) {
            print(node, "reports " + note);
        }

        @Override
        public void crashed(NodeId node) {
            crashes++;
            print(node, "crashes");
        }

        @Override
        public void restarted(NodeId node, List<String> view) {
            print(node, "restarts: " + view);
        }
    }
}
