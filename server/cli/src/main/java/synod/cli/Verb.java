package synod.cli;

import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import synod.cli.client.VerbContext;
import synod.cli.shell.ClientCommands;
import synod.cli.shell.ShellVerb;

/**
 * An entry of {@link Verbs}. It creates its command only on demand, because Picocli needs some milliseconds for each one.
 *
 * @param summary returns the line for {@code synod --help}, without creating the command
 * @param command creates the command for {@code synod NAME}; null if only the shell has the verb
 * @param inShell creates the command for a shell; null if the shell does not have the verb
 */
public record Verb(
        String name,
        Group group,
        Kind kind,
        Supplier<String> summary,
        @Nullable Function<ClientCommands, CommandLine> command,
        @Nullable Function<VerbContext, Object> inShell) {
    /** The sections of {@code synod --help}, in their order. */
    public enum Group {
        RUN("Run servers"),
        DIAGNOSE("Diagnose"),
        RECOVER("Back up and recover"),
        CHANGE("Change the ensemble"),
        ZNODES("Znodes and sessions (also in synod shell)"),
        LOCKS("Locks"),
        PROTOCOLS("Protocols and measurements"),
        COMMAND_LINE("Command line");

        private final String title;

        Group(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }
    }

    /** The needs of a verb. */
    public enum Kind {
        /** It needs nothing. */
        PLAIN,
        /** It sends its arguments to a server in a session, and reports its failures itself. */
        CLIENT,
        /** It describes all other verbs, so the command line must have them. */
        ABOUT_OTHERS
    }

    /** Returns a verb whose class has Picocli's annotations and a constructor without arguments. */
    public static Verb of(String name, Group group, Class<?> type) {
        return new Verb(name, group, Kind.PLAIN, () -> summaryOf(type), commands -> new CommandLine(type), null);
    }

    static Verb of(String name, Group group, String summary, Supplier<CommandLine> command) {
        return new Verb(name, group, Kind.PLAIN, () -> summary, commands -> command.get(), null);
    }

    /** Returns a verb that works in a session: in one of its own, or in that of a shell. */
    public static Verb inSession(String name, Group group, Function<VerbContext, Object> verb) {
        return new Verb(
                name,
                group,
                Kind.CLIENT,
                () -> summaryOf(ClientCommands.typeOf(verb)),
                commands -> commands.single(verb),
                verb);
    }

    static Verb inShellOnly(String name, Function<VerbContext, Object> verb) {
        return new Verb(name, Group.ZNODES, Kind.CLIENT, () -> "", null, verb);
    }

    static Verb shell(String name) {
        return new Verb(
                name, Group.COMMAND_LINE, Kind.CLIENT, () -> summaryOf(ShellVerb.class), ClientCommands::shell, null);
    }

    static Verb aboutOthers(String name, Class<?> type) {
        return new Verb(
                name,
                Group.COMMAND_LINE,
                Kind.ABOUT_OTHERS,
                () -> summaryOf(type),
                commands -> new CommandLine(type),
                null);
    }

    private static String summaryOf(Class<?> type) {
        Command command = type.getAnnotation(Command.class);
        return (command.header().length == 0 ? command.description() : command.header())[0];
    }
}
