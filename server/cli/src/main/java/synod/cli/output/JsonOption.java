package synod.cli.output;

import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.server.api.JsonObject;
import synod.server.json.Json;

/** The option {@code --json} of a command outside the shell. With it, the standard output has nothing but one object per line. */
public final class JsonOption {
    // Picocli sets it before the command is called.
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init")
    private CommandSpec command;

    @Option(names = "--json", description = "Prints the result as JSON, one object per line.")
    private boolean isGiven;

    public boolean isGiven() {
        return isGiven;
    }

    /** Returns the writer for previews and progress, which is the standard error with the option. */
    public PrintWriter text() {
        return isGiven ? command.commandLine().getErr() : command.commandLine().getOut();
    }

    /** Prints an object if the option is given, and otherwise the lines. */
    public void print(JsonObject object, List<String> lines) {
        (isGiven ? List.of(Json.compact(object)) : lines)
                .forEach(command.commandLine().getOut()::println);
    }

    /** Prints an object if the option is given, and otherwise the lines. */
    public void print(JsonObject object, String... lines) {
        print(object, List.of(lines));
    }
}
