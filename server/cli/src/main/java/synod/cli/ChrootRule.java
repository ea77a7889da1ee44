package synod.cli;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import synod.cli.client.ServerOption;

/**
 * Refuses a chroot for the commands that would ignore it. A user with a chroot expects to see and change one application, and not the
 * others. So a new command refuses it too, until it is listed here. Commands that work in a session get the chroot from their client.
 */
final class ChrootRule {
    /** These commands and their subcommands honour a chroot, or refuse it themselves. */
    private static final Set<String> AWARE = Set.of("lock", "locks", "expire");

    /** These only report on the servers, which are the same below any chroot. */
    private static final Set<String> OF_SERVERS =
            Set.of("doctor", "member list", "member wait", "upgrade check", "upgrade status", "migrate status");

    /** With one of these, {@code SYNOD_SERVER} does not name the subject of the command. */
    private static final List<String> OTHER_SUBJECTS = List.of("--admin", "--data-dir", "--file");

    private ChrootRule() {}

    /**
     * Returns the reason why a command must not run, or null.
     *
     * @param verb the command after {@code synod}
     */
    static @Nullable String refusal(ParseResult verb) {
        ParseResult last = verb;
        String name = verb.commandSpec().name();
        while (last.hasSubcommand() && !last.isUsageHelpRequested() && !last.isVersionHelpRequested()) {
            last = last.subcommand();
            name += " " + last.commandSpec().name();
        }
        OptionSpec option = last.commandSpec().findOption("--server");
        if (option == null
                || !option.paramLabel().equals(ServerOption.LABEL)
                || last.isUsageHelpRequested()
                || last.isVersionHelpRequested()
                || AWARE.contains(verb.commandSpec().name())
                || OF_SERVERS.contains(name)) {
            return null;
        }
        String given = option.getValue();
        if (given == null && OTHER_SUBJECTS.stream().anyMatch(last::hasMatchedOption)) {
            return null;
        }
        return ServerOption.of(given).chrootRefusal("synod " + name);
    }
}
