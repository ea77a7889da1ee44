package synod.cli.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminException;
import synod.cli.admin.Members;
import synod.cli.client.ConnectionOptions;
import synod.client.Servers;
import synod.kernel.JsonPart;

/** Finds the state of the members that the user has not named. A member that this machine cannot reach has that of a named server's list. */
final class OtherMembers {
    /** Servers report to each other every second. */
    private static final int SILENT_SECONDS = 3;

    /** Asks servers at their client ports. */
    interface Asker {
        List<ServerStatus> ask(List<Servers.Address> servers) throws InterruptedException;
    }

    /**
     * @param rows one for each member that is not named
     * @param isFragile see {@link Members#isFragile}
     * @param whyUnchecked see {@link Members#whyUnchecked}
     */
    record Found(
            List<StatusRow> rows,
            boolean isFragile,
            @Nullable String whyUnchecked) {
        static final Found NONE = new Found(List.of(), false, null);
    }

    private final ConnectionOptions options;
    private final List<ServerStatus> named;
    private final ServerStatus source;
    private final boolean mayOpenSession;

    private OtherMembers(
            ConnectionOptions options, List<ServerStatus> named, ServerStatus source, boolean mayOpenSession) {
        this.options = options;
        this.named = named;
        this.source = source;
        this.mayOpenSession = mayOpenSession && source.error() == null;
    }

    /**
     * Asks the further members.
     *
     * @throws AdminException if the members are unknown
     */
    static Found of(ConnectionOptions options, List<ServerStatus> named, boolean mayOpenSession, Asker asker)
            throws InterruptedException {
        // Only the leader has a link to each observer.
        ServerStatus source = named.stream()
                .filter(each -> each.id() != null || !each.figures().isEmpty())
                .min(Comparator.comparing((ServerStatus each) -> each.error() != null)
                        .thenComparing(each -> !"leader".equals(each.role())))
                .orElse(null);
        return source == null || "standalone".equals(source.role())
                ? Found.NONE
                : new OtherMembers(options, named, source, mayOpenSession).find(asker);
    }

    private Members members() throws InterruptedException {
        if (mayOpenSession) {
            return Members.find(options, source.server());
        }
        if (source.isApache()) {
            throw new AdminException(AdminException.FAILED, "Apache ZooKeeper lists them only in a session");
        }
        return Members.findWithoutSession(options, source.server());
    }

    private Found find(Asker asker) throws InterruptedException {
        Members members = members();
        Map<Servers.Address, @Nullable Integer> ids = new HashMap<>();
        named.forEach(each -> ids.put(each.server(), each.id()));
        List<Members.Member> others = new ArrayList<>();
        Map<Integer, Servers.Address> addresses = new LinkedHashMap<>();
        for (Members.Member member : members.all()) {
            Servers.Address address =
                    members.clientAddress(member, source.server().port(), options.usesTls());
            if (!members.isNamed(member, address, ids)) {
                others.add(member);
                if (address != null) {
                    addresses.put(member.id(), address);
                }
            }
        }
        Map<Servers.Address, ServerStatus> answers = new HashMap<>();
        asker.ask(List.copyOf(addresses.values())).forEach(answer -> answers.put(answer.server(), answer));
        // The wait for a frozen server has made the first list old.
        boolean hasStates = others.stream().anyMatch(member -> member.state().has("id"));
        Members present =
                hasStates && answers.values().stream().anyMatch(answer -> !answer.hasAnswered()) ? members() : members;
        List<StatusRow> rows = present.all().stream()
                .filter(member -> others.stream().anyMatch(other -> other.id() == member.id()))
                .map(member -> row(member, answers.get(addresses.get(member.id()))))
                .toList();
        return new Found(rows, present.isFragile(), present.whyUnchecked());
    }

    private StatusRow row(Members.Member member, @Nullable ServerStatus answer) {
        String number = "server " + member.id();
        String missing = missing(member.state());
        // Apache ZooKeeper does not report its number, so the guessed address can belong to another server.
        if (answer != null
                && answer.hasAnswered()
                && (answer.id() == null ? missing == null : answer.id() == member.id())) {
            return new StatusRow(answer.server().toString(), member.id(), answer, answer.remark());
        }
        String direct = "its client port is unknown";
        if (answer != null) {
            direct = answer.hasAnswered() ? "another server answers at " + answer.server() : answer.remark();
        }
        String name = answer == null || answer.hasAnswered()
                ? number
                : answer.server().toString();
        if (missing != null || !member.state().has("id")) {
            String error = number + (missing == null ? " is not checked" : missing) + ": " + direct;
            return new StatusRow(
                    name, member.id(), new ServerStatus(source.server(), error, Map.of(), null, false, null), error);
        }
        return new StatusRow(name, member.id(), reported(member), "as " + source.server() + " sees it; " + direct);
    }

    /** Returns the end of a sentence if the source misses a member, or finds it behind; otherwise null. */
    private @Nullable String missing(JsonPart state) {
        if (state.has("id") && !state.flag("is_connected")) {
            return " is not connected to " + source.server();
        }
        long silent = state.number("silent_seconds");
        if (silent >= SILENT_SECONDS) {
            return " has been silent for " + silent + " s";
        }
        return state.is("is_in_sync", "false")
                ? " is not in sync (" + state.shown("state").replace('_', ' ') + ")"
                : null;
    }

    private ServerStatus reported(Members.Member member) {
        JsonPart state = member.state();
        Map<String, String> figures = new HashMap<>();
        String role = member.line().isObserver() ? "observer" : "follower";
        figures.put("Mode", state.flag("is_leader") ? "leader" : role);
        figures.put("zk_synod_votes", state.flag("is_voting") && !member.line().isObserver() ? "1" : "0");
        if (state.has("release")) {
            figures.put("zk_version", "-synod-" + state.shown("release"));
        }
        return new ServerStatus(source.server(), null, figures, member.id(), false, null);
    }
}
