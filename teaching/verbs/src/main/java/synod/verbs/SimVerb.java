package synod.verbs;

import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.TeachingVerbs;
import synod.cli.UserErrorException;
import synod.sim.commit.CommitCampaign;
import synod.sim.run.SimMain;
import synod.sim.run.SimMain.Options;
import synod.sim.run.SimMain.Subject;

/** Implements {@code synod sim}, which simulates ensembles with faults. A seed determines each run. */
@Command(
        name = "sim",
        description = TeachingVerbs.SIM,
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Subjects:",
            "  all          complete servers with the workloads that each seed chooses:",
            "               keys, watches, locks, XA, members, upgrade, mirror and more",
            "  paxos        single-decree Paxos: all states of two proposers and three",
            "               acceptors",
            "  log          the replicated log",
            "  members      the replicated log while its members change",
            "  replica      complete servers with disks, sessions and clients",
            "  multipaxos   log and replica",
            "  zab          ZAB, the protocol between ZooKeeper servers",
            "  switch       complete servers that switch between ZAB and Multi-Paxos",
            "  locks        holders of locks that pause, fenced resources and caches",
            "  mirror       ensembles that ship their logs to each other, with promotions",
            "  xa           transaction managers, faulty databases and the outcome registry",
            "  registry     complete servers with clients of the outcome registry",
            "  memory       complete servers with little memory and greedy clients",
            "  commit       two-phase commit, three-phase commit and Paxos Commit, with 60",
            "               small runs per seed and protocol",
            "",
            "Exit code 0 if no rule was broken, 1 otherwise.",
            "",
            "Examples:",
            "  synod sim all --seeds 1000 --from 5001",
            "  synod sim paxos",
            "  synod sim multipaxos --seeds 1000",
            "  synod sim replica --seed 42 --trace",
            "  synod sim commit --seeds 1700             100,000 runs of each protocol"
        })
final class SimVerb implements Callable<Integer> {
    @Parameters(
            paramLabel = "SUBJECT",
            description =
                    "all, paxos, log, members, replica, multipaxos, zab, switch, locks, mirror, xa, registry, memory or commit.")
    private String subject = "";

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "Number of seeds (${DEFAULT-VALUE}).",
            defaultValue = "100")
    private int seeds = 100;

    @Option(names = "--from", paramLabel = "S", description = "First seed (${DEFAULT-VALUE}).", defaultValue = "1")
    private long from = 1;

    @Option(names = "--seed", paramLabel = "S", description = "Replays one seed, with its trace.")
    private @Nullable Long seed;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes; 0 lets each seed decide (${DEFAULT-VALUE}).",
            defaultValue = "0")
    private int nodes = 0;

    @Option(names = "--trace", negatable = true, description = "Prints all events. Enabled for a single seed.")
    private @Nullable Boolean isTraced;

    @Override
    public Integer call() {
        Long single = seed;
        Boolean traced = isTraced;
        boolean isTracing = traced == null ? single != null : traced;
        Options options;
        try {
            options = new Options(
                    subjectOf(subject), single == null ? from : single, single == null ? seeds : 1, nodes, isTracing);
        } catch (IllegalArgumentException e) {
            throw new UserErrorException(String.valueOf(e.getMessage()));
        }
        return options.subject() == Subject.COMMIT
                ? CommitCampaign.run(options, System.out)
                : SimMain.run(options, System.out);
    }

    private static Subject subjectOf(String word) {
        for (Subject each : Subject.values()) {
            if (each.word().equals(word.toLowerCase(Locale.ROOT))) {
                return each;
            }
        }
        throw new UserErrorException(
                "\"" + word
                        + "\" cannot be simulated: choose all, paxos, log, members, replica, multipaxos, zab, switch, locks, mirror, xa, registry, memory or commit");
    }
}
