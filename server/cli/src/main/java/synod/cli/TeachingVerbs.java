package synod.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import synod.cli.tx.TxVerb;

/**
 * Finds the commands of the module {@code verbs} at run time, so that a server is built without the simulator, the lab and the
 * benchmarks. Their summaries are here, because the help lists them in every build.
 */
public final class TeachingVerbs {
    public static final String SIM = "Simulates ensembles with faults, and checks the rules of the protocols.";
    public static final String LAB = "Runs a protocol scenario and draws it as a web page.";
    public static final String BENCH =
            "Runs benchmarks: a comparison with Apache ZooKeeper, load on running servers, or overloaded servers.";
    public static final String DEMO =
            "Transfers money between three processes with a commit protocol, and checks the total.";

    private TeachingVerbs() {}

    static CommandLine sim() {
        return find("synod.verbs.SimVerb", SIM);
    }

    static CommandLine lab() {
        return find("synod.verbs.LabVerb", LAB);
    }

    static CommandLine bench() {
        return find("synod.verbs.BenchVerb", BENCH);
    }

    static CommandLine txWithDemo() {
        return new CommandLine(TxVerb.class).addSubcommand("demo", find("synod.verbs.demo.DemoVerb", DEMO));
    }

    private static CommandLine find(String className, String summary) {
        try {
            return new CommandLine(Class.forName(className));
        } catch (ClassNotFoundException e) {
            return absent(summary);
        }
    }

    private static CommandLine absent(String summary) {
        Callable<Integer> refusal = () -> {
            throw new UserErrorException("this command needs the jars of teaching/verbs: start it with bin/synod");
        };
        CommandSpec spec = CommandSpec.wrapWithoutInspection(refusal);
        spec.usageMessage().description(summary);
        return new CommandLine(spec).setUnmatchedArgumentsAllowed(true);
    }
}
