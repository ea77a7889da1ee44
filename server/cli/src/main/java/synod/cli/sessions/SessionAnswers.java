package synod.cli.sessions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.admin.Members;
import synod.cli.client.ServerPorts;
import synod.cli.client.VerbContext;
import synod.cli.output.JsonText;
import synod.client.Servers;
import synod.client.internal.text.FourLetterCommand;

/** Asks the named servers about a session, and then the other members. With a token, a named server asks those that refuse or are out of reach. */
final class SessionAnswers {
    /**
     * The answer of one server.
     *
     * @param lines the state of the session and its events, or a refusal; none without a reply
     * @param error the reason why there is no reply; null if there is one
     */
    record Answer(
            String server, List<String> lines, @Nullable String error) {
        /** Returns true if the lines are about the session. */
        boolean isReport() {
            return !lines.isEmpty() && lines.get(0).startsWith("0x");
        }
    }

    private final VerbContext context;
    private final long session;
    private final List<Answer> answers = new ArrayList<>();

    private SessionAnswers(VerbContext context, long session) {
        this.context = context;
        this.session = session;
    }

    static List<Answer> of(VerbContext context, long session) throws InterruptedException {
        return new SessionAnswers(context, session).collect();
    }

    private List<Answer> collect() throws InterruptedException {
        List<Servers.Address> named = context.servers().all();
        Map<Servers.Address, @Nullable Integer> ids = new HashMap<>();
        Servers.Address source = null;
        for (Servers.Address server : named) {
            Answer answer = ask(server);
            boolean isUp = answer.error == null;
            ids.put(server, isUp ? idOf(server) : null);
            answers.add(isUp && !answer.isReport() ? viaAdminPort(server, null, answer) : answer);
            source = source == null && isUp ? server : source;
        }
        if (source == null) {
            return answers;
        }
        try {
            Members members = Members.find(context.options(), source);
            for (Members.Member member : members.all()) {
                Servers.Address address = members.clientAddress(
                        member, source.port(), context.options().usesTls());
                if (!members.isNamed(member, address, ids)) {
                    answers.add(ofMember(source, member.id(), address));
                }
            }
        } catch (AdminException e) {
            if (named.size() == 1) {
                answers.add(new Answer("the other members", List.of(), e.getMessage()));
            }
        }
        return answers;
    }

    private Answer ofMember(Servers.Address source, int id, Servers.@Nullable Address address)
            throws InterruptedException {
        Answer answer = new Answer("server " + id, List.of(), "its client port is unknown");
        if (address != null) {
            Answer direct = ask(address);
            Integer found = direct.error == null ? idOf(address) : null;
            answer = found == null || found == id ? direct : answer;
        }
        return answer.isReport() ? answer : viaAdminPort(source, id, answer);
    }

    private Answer ask(Servers.Address server) {
        try {
            String reply =
                    FourLetterCommand.send(server, context.transport(), "sess", session, context.replyTimeoutMillis());
            return new Answer(server.toString(), reply.strip().lines().toList(), null);
        } catch (IOException e) {
            return new Answer(server.toString(), List.of(), String.valueOf(e.getMessage()));
        }
    }

    private @Nullable Integer idOf(Servers.Address server) {
        try {
            ServerPorts ports = ServerPorts.ask(server, context.transport(), context.replyTimeoutMillis());
            return ports == null ? null : ports.serverId();
        } catch (IOException e) {
            // The address then identifies the server.
            return null;
        }
    }

    /** Returns the earlier answer with a further reason if the admin port fails too. */
    private Answer viaAdminPort(Servers.Address server, @Nullable Integer member, Answer earlier)
            throws InterruptedException {
        try {
            List<String> lines = AdminLogin.clientAt(context.options(), server)
                    .api(
                            "sessions/" + JsonText.hex(session),
                            member == null ? Map.of() : Map.of("member", member.toString()))
                    .at("lines")
                    .texts();
            return new Answer(earlier.server, lines, null);
        } catch (AdminException | IOException e) {
            String reason = "at the admin port, " + e.getMessage();
            if (earlier.error != null) {
                return new Answer(earlier.server, List.of(), earlier.error + "; " + reason);
            }
            List<String> lines = new ArrayList<>(earlier.lines);
            lines.add(reason);
            return new Answer(earlier.server, lines, null);
        }
    }
}
