package synod.cli.sessions;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.FailureHandler;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.Client;
import synod.server.json.Json;

/** Implements {@code session}, which describes this session, or asks each server about another one. */
@Command(
        name = "session",
        description = {
            "Prints the id, the timeout and the server of this session.",
            "With an ID, asks all members about another session: if it is active, why it ended, and why its connections"
                    + " were closed."
        },
        footer = {
            "",
            "A server remembers the last 1024 ended sessions and the last 1024 closed",
            "connections until it restarts.",
            "",
            "Examples:",
            "  session",
            "  session 0x100004e2a1b0003"
        })
public final class SessionVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(arity = "0..1", paramLabel = "ID", description = "Session id, as in the logs.")
    private @Nullable String id;

    @Option(names = "--json", description = "Prints one JSON object; with an ID, one for each server.")
    private boolean isJson;

    public SessionVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (id == null) {
            return printOwn();
        }
        // The id of a ZooKeeper session contains a time, so it is longer.
        if (id.matches("[0-9]{1,9}")) {
            context.warn("this covers only ZooKeeper sessions, and reads " + id + " as 0x" + id
                    + ". For the lock service, run synod sessions or synod sessions --ended");
        }
        return printOther(parse(id));
    }

    private int printOwn() throws InterruptedException {
        Client client = context.client();
        Object server = client.server();
        if (isJson) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            object.put("session", JsonText.hex(client.sessionId()));
            object.put("timeout", client.sessionTimeout().toMillis());
            object.put("server", server == null ? null : server.toString());
            context.out().line(Json.compact(object));
        } else {
            context.out().line("session  " + JsonText.hex(client.sessionId()));
            context.out()
                    .line("timeout  "
                            + HumanText.duration(client.sessionTimeout().toMillis()));
            context.out().line("server   " + (server == null ? "not connected" : server));
        }
        return 0;
    }

    static long parse(String text) {
        String digits = text.startsWith("0x") || text.startsWith("0X") ? text.substring(2) : text;
        try {
            return Long.parseUnsignedLong(digits, 16);
        } catch (NumberFormatException e) {
            throw new UsageException("\"" + text + "\" is not a session id, for example 0x100004e2a1b0003");
        }
    }

    private int printOther(long session) throws InterruptedException {
        List<SessionAnswers.Answer> answers = SessionAnswers.of(context, session);
        if (isJson) {
            for (SessionAnswers.Answer answer : answers) {
                Map<String, @Nullable Object> object = new LinkedHashMap<>();
                object.put("server", answer.server());
                object.put(
                        answer.error() == null ? "lines" : "error",
                        answer.error() == null ? answer.lines() : answer.error());
                context.out().line(Json.compact(object));
            }
        } else {
            SessionStory.lines(answers).forEach(context.out()::line);
        }
        return answers.stream().anyMatch(answer -> answer.error() == null) ? 0 : FailureHandler.NOT_CONNECTED;
    }
}
