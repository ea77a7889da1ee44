package synod.cli.admin;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ConnectionOptions;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.kernel.HostPort;
import synod.kernel.JsonPart;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;

/**
 * The members of an ensemble, as one server lists them. With them, a command reaches all servers from one address. The addresses come
 * from a server, so a command must not send a login to them.
 *
 * @param all none for a standalone server
 * @param mayFail the number of voters that may fail now; null if it is unknown
 * @param failure the reason why the server has not reported the states of the members; null if it has
 */
public record Members(
        List<Member> all, @Nullable Long mayFail, @Nullable String failure) {
    private Members(List<Member> all, AdminException failure) {
        this(all, null, String.valueOf(failure.getMessage()));
    }

    private boolean needsSpareVoter() {
        return all.stream().filter(member -> !member.line().isObserver()).count() >= 3;
    }

    /** Returns the reason why {@link #isFragile} cannot tell, or null. */
    public @Nullable String whyUnchecked() {
        return needsSpareVoter() ? failure : null;
    }

    /** Returns true if the voters are enough to survive a failure, and would not survive one now. */
    public boolean isFragile() {
        return needsSpareVoter() && mayFail != null && mayFail == 0;
    }

    /**
     * One member.
     *
     * @param state its object in the answer of the command {@code members}; empty if the list has another source
     */
    public record Member(ServerLine line, JsonPart state) {
        public int id() {
            return line.id().value();
        }
    }

    /**
     * Asks the admin port of a server, and then the client port if that fails.
     *
     * @throws AdminException if both fail
     */
    public static Members find(ConnectionOptions options, Servers.Address server) throws InterruptedException {
        try {
            return withStates(admin(options, server), timeout(options));
        } catch (AdminException e) {
            return inSession(options, server, e);
        }
    }

    /**
     * Asks only the admin port of a server.
     *
     * @throws AdminException if that fails
     */
    public static Members findWithoutSession(ConnectionOptions options, Servers.Address server)
            throws InterruptedException {
        return of(admin(options, server), timeout(options));
    }

    /**
     * Asks an admin port. With ZAB, it lists only the voters.
     *
     * @throws AdminException if that fails
     */
    public static Members of(AdminClient admin, Duration timeout) throws InterruptedException {
        try {
            return withStates(admin, timeout);
        } catch (AdminException e) {
            if (e.exitCode() != AdminException.FAILED) {
                throw e;
            }
            JsonPart voters = admin.run("voting_view", Map.of(), timeout).at("current_config");
            return new Members(
                    voters.names().stream()
                            .map(id -> member(id, lineOf(voters.at(id)), new JsonPart(null)))
                            .toList(),
                    e);
        }
    }

    private static String lineOf(JsonPart voter) {
        String client = voter.at("client_address").text();
        return String.join("", voter.at("server_addresses").texts()) + ":1" + (client.isEmpty() ? "" : ";" + client);
    }

    private static Duration timeout(ConnectionOptions options) {
        return Duration.ofMillis(options.replyTimeoutMillis());
    }

    private static AdminClient admin(ConnectionOptions options, Servers.Address server) {
        try {
            return AdminLogin.clientAt(options, server);
        } catch (IOException e) {
            throw new AdminException(AdminException.USAGE, "cannot read the login: " + e.getMessage());
        }
    }

    private static Members withStates(AdminClient admin, Duration timeout) throws InterruptedException {
        JsonPart answer = admin.run("members", Map.of(), timeout);
        return new Members(
                answer.at("servers").list().stream()
                        .filter(server -> server.has("line"))
                        .map(server -> member(server.shown("id"), server.shown("line"), server))
                        .toList(),
                answer.numberOrNull("may_fail"),
                null);
    }

    private static Member member(String id, String line, JsonPart state) {
        try {
            return new Member(ServerLine.parse(NodeId.of(Integer.parseInt(id)), line), state);
        } catch (IllegalArgumentException e) {
            throw new AdminException(AdminException.FAILED, "cannot read the line of a member: " + e.getMessage(), e);
        }
    }

    private static Members inSession(ConnectionOptions options, Servers.Address server, AdminException ofAdminPort)
            throws InterruptedException {
        Client.Listener deaf = new Client.Listener() {
            @Override
            public void onEvent(Event event) {}

            @Override
            public void onState(Client.State state, String detail) {}
        };
        try (Client client = options.connect(server, deaf)) {
            byte[] text = client.call(Call.data("/zookeeper/config", false)).data();
            List<Member> members = new ArrayList<>();
            ServerList.parse(new String(Objects.requireNonNullElse(text, new byte[0]), StandardCharsets.UTF_8))
                    .servers()
                    .forEach(line -> members.add(new Member(line, new JsonPart(null))));
            return new Members(members, ofAdminPort);
        } catch (IOException
                | NotConnectedException
                | ServerErrorException
                | LoginFailedException
                | IllegalArgumentException e) {
            throw new AdminException(
                    AdminException.FAILED,
                    "cannot read /zookeeper/config: " + e.getMessage() + "; " + ofAdminPort.getMessage(),
                    e);
        }
    }

    /**
     * Returns the probable client port of a member; null if there is no guess.
     *
     * @param usualPort the port of a named server, for a line without one
     * @param isSecure true if the command uses TLS. The port in a line is one without it
     */
    public Servers.@Nullable Address clientAddress(Member member, int usualPort, boolean isSecure) {
        String host = member.line.peerAddress().host();
        HostPort listed = member.line.clientAddress();
        boolean hasOwnHost = all.stream()
                        .filter(other -> other.line.peerAddress().host().equals(host))
                        .count()
                == 1;
        if (listed != null && !ServerLine.isEverywhere(listed.host())) {
            return new Servers.Address(listed.host(), isSecure && hasOwnHost ? usualPort : listed.port());
        }
        if (ServerLine.isEverywhere(host) || (listed == null && !hasOwnHost)) {
            return null;
        }
        return new Servers.Address(host, listed == null || (isSecure && hasOwnHost) ? usualPort : listed.port());
    }

    /**
     * Returns true if the user has named a member.
     *
     * @param address the result of {@link #clientAddress}
     * @param named the named servers, each with the number that it has reported; null if it is down, or is Apache ZooKeeper
     */
    public boolean isNamed(
            Member member, Servers.@Nullable Address address, Map<Servers.Address, @Nullable Integer> named) {
        if (named.containsValue(member.id())) {
            return true;
        }
        List<Servers.Address> unknown = named.keySet().stream()
                .filter(server -> named.get(server) == null)
                .toList();
        if (address == null) {
            // Without an address, only the count shows that the list is complete.
            return named.values().stream().filter(Objects::nonNull).distinct().count() + unknown.size() >= all.size();
        }
        InetSocketAddress wanted = new InetSocketAddress(address.host(), address.port());
        return unknown.stream().anyMatch(server -> wanted.equals(new InetSocketAddress(server.host(), server.port())));
    }
}
