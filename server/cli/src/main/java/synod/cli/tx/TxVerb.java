package synod.cli.tx;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Command {@code synod tx}, the group of the transaction commands. */
@Command(
        name = "tx",
        description = TxVerb.SUMMARY,
        mixinStandardHelpOptions = true,
        subcommands = {
            OutcomeVerbs.ListOutcomes.class,
            OutcomeVerbs.ShowOutcome.class,
            OutcomeVerbs.ResolveOutcome.class,
            OutcomeVerbs.ForgetOutcome.class,
            OutcomeVerbs.RelocateResource.class
        },
        footer = {"", "Examples:", "  synod tx list bank", "  synod tx demo --help"})
public final class TxVerb implements Runnable {
    public static final String SUMMARY = "Inspects and resolves distributed transactions.";

    // Picocli sets it before run().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
