package synod.cli;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.cli.client.VerbContext;
import synod.cli.shell.ClientCommands;

/** The exit code and both outputs of a command that has run in this process. */
public record CommandRun(int code, String text) {
    public static CommandRun of(List<String> words) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        Map<String, Function<VerbContext, Object>> inSession = Verbs.ofShell(Verbs.ALL);
        Function<VerbContext, Object> verb = inSession.get(words.get(0));
        int code;
        try (ClientCommands commands = new ClientCommands(inSession);
                PrintWriter writer = new PrintWriter(printed, true, StandardCharsets.UTF_8)) {
            ConnectionOptions options = new ConnectionOptions();
            CommandLine command = verb == null
                    ? Main.line(Verbs.ALL.stream()
                            .filter(each -> each.name().equals(words.get(0)))
                            .toList())
                    : commands.single(
                            verb,
                            options,
                            new SingleCommand(options, InputStream.nullInputStream(), printed, printed, false));
            code = command.setOut(writer)
                    .setErr(writer)
                    .execute(words.stream().skip(verb == null ? 0 : 1).toArray(String[]::new));
        }
        return new CommandRun(code, printed.toString(StandardCharsets.UTF_8));
    }
}
