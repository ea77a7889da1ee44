package synod.server.peers;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.LevelRange;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.peer.SubstituteMessages;
import synod.server.net.Sockets;
import synod.server.process.RateLimitedLog;

/**
 * Connections of this server to the other servers, one for each pair. The server with the higher number dials. The other one
 * accepts, and dials only at its start, or if there is no connection for a second. A new connection replaces the old one of the pair,
 * which is then broken. But a second process with the number of a running one is refused.
 *
 * <p>A process counts as a member only at the address of that member, see {@link MemberPlace}.
 *
 * <p>A server that is no member can connect too: it waits to be added, or has to learn that it was removed.
 *
 * <p>A message to a peer without a connection is dropped. The protocol repeats important messages. If a peer does not
 * read its messages, this server closes the connection, and the peer starts again with a new one.
 *
 * <p>Only the event loop may call these methods, except {@link #start}, {@link #port} and {@link #stop}.
 *
 * <p>The refusal of a second process keeps an empty server with a wrong {@code myid} from recovering, which would stop the right one.
 */
// Ignore these futures: a failed write or close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
public final class PeerLinks implements ServerLinks {
    private static final Logger log = LoggerFactory.getLogger("peers");
    private static final long LOG_INTERVAL_NANOS = 10_000_000_000L;
    private static final int CONNECT_MILLIS = 1_000;
    private static final int MAX_UNIDENTIFIED = 64;
    private static final int MAX_GUESTS = 64;
    private static final int LOWER_DIALS_MILLIS = 1_000;
    private static final int LOWER_STARTS_MILLIS = 50;

    /** Behind NAT, the first connections of a process are refused until it has answered. That is no mistake. */
    private static final int QUIET_DOUBTS = 5;

    /** A connected process keeps its server number until it is silent for this time. */
    private static final long SILENT_NANOS = 3_000_000_000L;

    private static final String TWO_PROCESSES =
            "stop one of the two, or correct its myid. If one belongs to another ensemble, correct its server lines";

    private final Sockets sockets;
    private final PeerSettings settings;
    private final Membership configured;
    private final LongSupplier ensembleId;
    private final IntSupplier featureLevel;
    private final PeerEvents events;
    private final Executor background;
    private final PeerNames names;
    private final PeerListener listener;
    private final StartHistory starts;
    private final PeerBuffers buffers;
    private final PeerGuard guard;
    private final SortedMap<NodeId, PeerLink> links = new TreeMap<>();
    private final RateLimitedLog lineLimit = new RateLimitedLog(LOG_INTERVAL_NANOS);
    private final long incarnation = ThreadLocalRandom.current().nextLong() | 1;
    private final MessageEncoder encoder = new MessageEncoder();
    private List<PeerConnection> unflushed = new ArrayList<>();
    private List<PeerConnection> flushing = new ArrayList<>();
    private SortedMap<NodeId, HostPort> memberAddresses;
    private SortedMap<NodeId, HostPort> newAddresses = new TreeMap<>();
    private int unidentified;
    private long knownEnsembleId;
    private boolean isStopped;
    private Supplier<@Nullable String> serverLines = () -> null;

    /**
     * @param configured the members of the configuration; until an ensemble is formed, a peer with other voters is refused
     * @param ensembleId supplies the id of this server's ensemble, or 0 if it is unknown
     * @param featureLevel supplies the feature level of this server's state, or 0 if it has none yet
     * @param background runs work that may block, such as reading the configuration
     */
    public PeerLinks(
            Sockets sockets,
            PeerSettings settings,
            Membership configured,
            LongSupplier ensembleId,
            IntSupplier featureLevel,
            PeerEvents events,
            Executor background,
            PeerNames names,
            StartHistory starts) {
        this.starts = starts;
        this.sockets = sockets;
        this.settings = settings;
        this.buffers = new PeerBuffers(settings.maxQueuedBytes(), this::onBuffersFull);
        this.guard = new PeerGuard(settings.security(), this::memberHosts);
        this.configured = configured;
        this.ensembleId = ensembleId;
        this.featureLevel = featureLevel;
        this.events = events;
        this.background = background;
        this.names = names;
        this.listener = new PeerListener(sockets, names, settings.listen(), new Acceptor(), this::memberHosts);
        this.memberAddresses = new TreeMap<>(settings.peers());
        settings.peers().forEach((peer, address) -> links.put(peer, new PeerLink(address)));
        links.values().forEach(link -> link.listed = link.address);
    }

    /**
     * Sets the source of the present server lines, so that a member is accepted at a new address without a restart. Call it before {@link
     * #start}.
     *
     * @param source runs in the background; returns null if the file cannot be read
     */
    public void readServerLinesFrom(Supplier<@Nullable String> source) {
        serverLines = source;
    }

    /**
     * Starts to listen and to dial. Not for the event loop.
     *
     * @return the port on which this server listens
     * @throws IOException if the address is in use or does not belong to this machine
     */
    public int start() throws IOException {
        sockets.loop().execute(() -> links.forEach((peer, link) -> lookUp(peer, link, () -> null, () -> {})));
        listener.start("peers");
        sockets.loop().execute(() -> links.forEach((peer, link) -> dialAfter(firstPauseMillis(peer), peer, link)));
        return port();
    }

    /** Returns the port on which this server listens; -1 before {@link #start}. */
    public int port() {
        InetSocketAddress address = listener.address();
        return address == null ? -1 : address.getPort();
    }

    /** Closes the listener and all connections. Not for the event loop. */
    public void stop() {
        listener.stop();
        sockets.loop()
                .submit(() -> {
                    isStopped = true;
                    closeAll();
                })
                .awaitUninterruptibly();
    }

    /** Closes all connections. They are opened again unless {@link #stop} was called. */
    @Override
    public void closeAll() {
        for (PeerLink link : links.values()) {
            PeerConnection connection = link.connection;
            if (connection != null) {
                connection.channel().close();
            }
        }
    }

    /** Closes the connection to a peer. It is opened again. */
    public void close(NodeId peer) {
        PeerLink link = links.get(peer);
        PeerConnection connection = link == null ? null : link.connection;
        if (connection != null) {
            connection.channel().close();
        }
    }

    /**
     * Sets the addresses of the other members. Connections to other servers stay, until these close them.
     *
     * @param members the addresses of all other servers, voters and observers
     */
    public void setMembers(SortedMap<NodeId, HostPort> members) {
        memberAddresses = new TreeMap<>(members);
        applyAddresses();
    }

    /** Sets the addresses of the servers that this one is adding. They must be found there, like members. */
    public void expect(SortedMap<NodeId, HostPort> newcomers) {
        newAddresses = new TreeMap<>(newcomers);
        applyAddresses();
    }

    /** Returns true if a peer is connected, and is not known to be elsewhere than at its address. */
    public boolean isPlaced(NodeId peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isTaken() && !link.isUnplaced;
    }

    private void applyAddresses() {
        SortedMap<NodeId, HostPort> members = new TreeMap<>(newAddresses);
        members.putAll(memberAddresses);
        links.forEach((peer, link) -> link.moveTo(members.get(peer)));
        links.values().removeIf(PeerLink::isUnused);
        links.forEach(this::place);
        members.forEach((peer, address) -> {
            if (!links.containsKey(peer)) {
                PeerLink link = new PeerLink(address);
                links.put(peer, link);
                begin(peer, link);
            }
            if (names.lastOf(address.host()).isEmpty()) {
                // A member that always dials must have a last address too.
                names.lookUp(address.host(), answer -> {});
            }
        });
    }

    /**
     * Compares a process with the address that its number has got since it connected. If they differ, the connection ends, and the next one
     * is judged like that of any member. A name that does not resolve yet proves nothing.
     */
    private void place(NodeId peer, PeerLink link) {
        PeerConnection connection = link.connection;
        HostPort address = link.address;
        PeerHello said = connection == null ? null : connection.said();
        if (connection == null || said == null || address == null || !link.isUnplaced) {
            return;
        }
        lookUp(address, (outcome, found) -> {
            if (link.connection != connection || !address.equals(link.address)) {
                return;
            }
            link.place.onFound(found);
            if (found.isEmpty() || link.place.isMember(said, connection.remoteHost(), connection.localHost())) {
                link.isUnplaced = false;
                link.placedAt = address;
                link.place.onProved(said.incarnation());
            } else {
                // Not during this call: the node may be running, and must not hear of the end meanwhile.
                sockets.loop().execute(connection::drop);
            }
        });
    }

    /** Returns true if a connection must end, because it could only use the place that another one has left among the learners. */
    boolean isLeftover(NodeId peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isUnplaced && link.address == null && events.isLeftover(peer);
    }

    /** Sets the servers that this one dials although they are no members, to learn their ensembles. */
    public void seek(SortedMap<NodeId, HostPort> servers) {
        servers.keySet().forEach(peer -> links.computeIfAbsent(peer, absent -> new PeerLink(null)));
        links.forEach((peer, link) -> {
            link.sought = servers.get(peer);
            if (link.sought != null && link.connection == null && listener.address() != null) {
                dialAfter(firstPauseMillis(peer), peer, link);
            }
        });
        links.values().removeIf(PeerLink::isUnused);
    }

    /** Dials a peer, or gives it time to dial. */
    private void begin(NodeId peer, PeerLink link) {
        dialAfter(isDialledByUs(peer) ? 0 : LOWER_DIALS_MILLIS, peer, link);
    }

    /** A higher server that has missed this one for long pauses up to a second between its attempts, so a start does not wait for it. */
    private long firstPauseMillis(NodeId peer) {
        return isDialledByUs(peer) ? 0 : LOWER_STARTS_MILLIS;
    }

    private void dialAfter(long millis, NodeId peer, PeerLink link) {
        if (!isStopped && !link.isDialling) {
            link.isDialling = true;
            link.pause = sockets.loop().schedule(() -> dial(peer, link), millis, TimeUnit.MILLISECONDS);
        }
    }

    private boolean isDialledByUs(NodeId peer) {
        return settings.self().compareTo(peer) > 0;
    }

    /** Returns true if the lower server of a pair has dialled although there is a connection. */
    boolean isSurplus(NodeId peer, PeerConnection connection) {
        PeerLink link = links.get(peer);
        return link != null && link.isTaken() && connection.isDialled() != isDialledByUs(peer);
    }

    /** Adds a message to the next flush. Drops it if there is no connection. */
    public void send(NodeId to, PeerMessage message) {
        PeerLink link = links.get(to);
        PeerConnection connection = link == null ? null : link.connection;
        if (connection == null) {
            return;
        }
        encoder.send(message, connection);
    }

    private void onBuffersFull(PeerConnection connection, String reaction) {
        String limit = ". The buffers for all servers hold {} MB; a larger -Xmx raises this limit";
        warn(reaction + connection.peer(), reaction + limit, connection, settings.maxQueuedBytes() / 1_000_000);
    }

    /** Sends the messages of this turn, with one system call for each peer. */
    @Override
    public void flush() {
        if (unflushed.isEmpty()) {
            return;
        }
        List<PeerConnection> now = unflushed;
        unflushed = flushing;
        flushing = now;
        for (PeerConnection connection : now) {
            connection.flush();
        }
        now.clear();
        encoder.release();
    }

    /** Calls {@code visitor} with every connected peer and the feature levels it supports, in order of their numbers. */
    public void forEachLinked(BiConsumer<NodeId, LevelRange> visitor) {
        links.forEach((peer, link) -> {
            if (link.connection != null) {
                visitor.accept(peer, link.supported);
            }
        });
    }

    /** Returns the members without a connection, in order of their numbers. */
    public List<NodeId> missing() {
        List<NodeId> missing = new ArrayList<>();
        links.forEach((peer, link) -> {
            if (!link.isTaken() && link.address != null) {
                missing.add(peer);
            }
        });
        return missing;
    }

    private List<String> memberHosts() {
        return links.values().stream()
                .flatMap(link -> Stream.ofNullable(link.address))
                .map(HostPort::host)
                .toList();
    }

    private final class Acceptor extends ChannelInitializer<SocketChannel> {
        @Override
        protected void initChannel(SocketChannel channel) {
            if (unidentified >= MAX_UNIDENTIFIED) {
                warn(
                        "unidentified",
                        "refused a connection from {}: {} others have not identified themselves yet",
                        channel,
                        unidentified);
                channel.close();
                return;
            }
            unidentified++;
            PeerSocket.configure(channel, sockets, buffers.reads());
            guard.accept(channel, PeerGuard.Port.PEER);
            channel.pipeline().addLast(new PeerConnection(PeerLinks.this, channel, null));
        }
    }

    private void dial(NodeId peer, PeerLink link) {
        HostPort named = isStopped || link.isTaken() ? null : link.nextTarget();
        if (named == null) {
            link.isDialling = false;
            return;
        }
        names.lookUp(
                named.host(),
                answer -> dial(peer, link, named, AllAddresses.inOrder(answer.addresses(), named.port())));
    }

    private void dial(NodeId peer, PeerLink link, HostPort named, List<InetSocketAddress> addresses) {
        if (isStopped || link.isTaken()) {
            link.isDialling = false;
            return;
        }
        if (addresses.isEmpty()) {
            warn("name of " + peer, "cannot resolve the host name of server {}: {}. Trying again", peer.value(), named);
            onDialFailed(peer, link);
            return;
        }
        Bootstrap bootstrap = new Bootstrap()
                .group(sockets.loop())
                .channel(sockets.stream())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .handler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        PeerSocket.configure(channel, sockets, buffers.reads());
                        guard.dial(channel, named, Bytes.EMPTY);
                        channel.pipeline().addLast(new PeerConnection(PeerLinks.this, channel, peer));
                    }
                });
        AllAddresses.connect(bootstrap, addresses, failure -> {
            if (failure != null) {
                log.debug("cannot connect to server {} at {} yet", peer.value(), addresses, failure);
                onDialFailed(peer, link);
            }
        });
    }

    private void onDialFailed(NodeId peer, PeerLink link) {
        link.place.onDialFailed();
        link.isDialling = false;
        events.onDialFailed(peer);
        reviewSubstitute(peer, link);
        if (isDialledByUs(peer)) {
            dialLater(peer, link);
        } else {
            // That peer dials at its start. Two attempts that cross would cost one of the connections.
            begin(peer, link);
        }
    }

    private void dialLater(NodeId peer, PeerLink link) {
        dialAfter(link.delay.nextMillis(ThreadLocalRandom.current()), peer, link);
    }

    /** Returns true if a process names the number of a member, and has not shown that it is at the address of that member. */
    boolean doubts(PeerHello said, PeerConnection connection) {
        NodeId peer = said.from();
        PeerLink link = links.get(peer);
        if (link == null || link.address == null) {
            return false;
        }
        if (connection.isDialled()) {
            if (peer.equals(connection.peer())) {
                link.place.onProved(said.incarnation());
            }
            return false;
        }
        return !link.place.isMember(said, connection.remoteHost(), connection.localHost());
    }

    /** Returns true if a doubted process may serve without a vote. A copy of the member's data has the folder of the member. */
    boolean admitsSubstitute(PeerHello said, PeerConnection connection) {
        PeerLink link = links.get(said.from());
        if (link == null || link.connection != null || connection.isDialled() || !events.admitsGuests()) {
            return false;
        }
        return ensembleId() != 0
                && link.place.admitsSubstitute(said.incarnation())
                && said.start().folder() != 0
                && said.start().folder() != starts.of(said.from()).folder();
    }

    void onSubstituteMessage(PeerConnection connection, Substitute substitute, PeerMessage message) {
        PeerHello said = substitute.said();
        PeerLink link = links.get(said.from());
        PeerMessage admitted = SubstituteMessages.admitted(message);
        if (link != null && SubstituteMessages.showsVote(message)) {
            link.place.onCopyFound(said.incarnation());
            connection.drop();
        } else if (admitted != null) {
            events.onPeerMessage(said.from(), admitted);
        }
    }

    /** Ends the connection of a substitute whose address has become that of the member. The next one is judged again. */
    private void reviewSubstitute(NodeId peer, PeerLink link) {
        if (link.substitute() != null) {
            lookUp(peer, link, serverLines, () -> {
                Substitute other = link.substitute();
                if (other != null && link.place.isMember(other.said(), other.from(), other.to())) {
                    close(peer);
                }
            });
        }
    }

    /** The dialled server has answered. */
    void onAnswer(PeerHello said) {
        events.onAnswer(said.from(), said.ensembleId(), !starts.of(said.from()).equals(PeerHello.Start.NONE));
    }

    /** Looks for a member after its connection was refused: first by its names, then by dialling it. */
    void onDoubted(PeerHello said, PeerConnection connection) {
        NodeId peer = said.from();
        PeerLink link = links.get(peer);
        if (link == null) {
            return;
        }
        if (events.admitsGuests() && link.isTaken() && linkedIncarnation(peer) == 0) {
            // The connection to a dead machine can stay open for many minutes.
            close(peer);
        }
        int doubts = link.place.onDoubted(said.incarnation());
        if (doubts > QUIET_DOUBTS) {
            onRefused(
                    connection,
                    said,
                    connection.isDialled()
                            ? MemberPlace.doubtOfPeer(settings.self(), peer)
                            : MemberPlace.doubtAbout(peer, link.address));
        }
        if (connection.isDialled()) {
            link.namesSource = !link.namesSource;
            HostPort own = ownLine();
            if (own != null) {
                names.lookUp(own.host(), answer -> {});
            }
        } else {
            InetAddress from = connection.remoteHost();
            InetAddress to = connection.localHost();
            lookUp(peer, link, serverLines, () -> {
                if (doubts <= QUIET_DOUBTS
                        && !link.place.isMember(said, from, to)
                        && link.pause != null
                        && link.pause.cancel(false)) {
                    dial(peer, link);
                }
            });
        }
    }

    /** Finds the addresses that the members and the configuration have for a peer. */
    private void lookUp(NodeId peer, PeerLink link, Supplier<@Nullable String> lines, Runnable then) {
        HostPort ofMembers = link.address;
        if (isStopped || !link.place.beginLookup()) {
            return;
        }
        background.execute(() -> {
            ServerLine edited = ServerList.parse(Objects.requireNonNullElse(lines.get(), ""))
                    .find(peer);
            HostPort configured = edited == null ? settings.peers().get(peer) : edited.peerAddress();
            sockets.loop()
                    .execute(() -> lookUp(
                            ofMembers,
                            (outcome, first) -> lookUp(
                                    Objects.equals(configured, ofMembers) ? null : configured, (other, second) -> {
                                        link.place.onLookedUp(
                                                ofMembers,
                                                outcome,
                                                Stream.concat(first.stream(), second.stream())
                                                        .toList());
                                        then.run();
                                    })));
        });
    }

    private void lookUp(@Nullable HostPort named, BiConsumer<PeerNames.Outcome, List<InetSocketAddress>> then) {
        if (named == null) {
            then.accept(PeerNames.Outcome.UNKNOWN, List.of());
            return;
        }
        names.lookUp(
                named.host(),
                answer -> then.accept(answer.outcome(), AllAddresses.inOrder(answer.addresses(), named.port())));
    }

    private static boolean isAheadOfItsName(PeerLink link, PeerHello said, PeerConnection connection) {
        return !connection.isDialled()
                && link.place.isAheadOfItsName(said, connection.remoteHost(), connection.localHost());
    }

    /** Returns true if a certificate or principal is of another host, such as a client's. A joining server has no line yet. */
    boolean isStranger(PeerHello said, PeerConnection connection) {
        String objection = connection.isDialled() ? null : guard.objectionToHost(connection.channel());
        if (objection == null || events.isJoining(said.from())) {
            return false;
        }
        warn("host " + objection, "exchanging no messages with the server at {}: {}", connection, objection);
        return true;
    }

    /** Returns true if a server with this number takes part in the ensemble, or is being added. */
    boolean isExpected(NodeId peer) {
        PeerLink link = links.get(peer);
        return (link != null && link.address != null) || events.isJoining(peer);
    }

    /** Returns the reason to refuse a peer, as the end of a log line, or null. */
    @Nullable
    String objection(PeerHello said, PeerConnection connection) {
        NodeId self = settings.self();
        NodeId expected = connection.peer();
        int level = featureLevel.getAsInt();
        if (!said.supported().supports(level)) {
            return "supports feature level " + said.supported() + ", and the ensemble has level " + level
                    + ": install the release of this server there";
        }
        if (!FeatureLevel.SUPPORTED.supports(said.level())) {
            return "has feature level " + said.level() + ", and this server supports " + FeatureLevel.SUPPORTED
                    + ": install the release of that server here";
        }
        if (said.from().equals(self)) {
            return "has the number of this server, " + self.value() + ": correct the myid of one of the two";
        }
        if (!said.to().equals(self)) {
            return "expects server " + said.to().value() + ", but this is server " + self.value()
                    + ": correct the server lines or the myid of one of the two";
        }
        if (expected != null && !expected.equals(said.from())) {
            return "is server " + said.from().value() + ", but the line server." + expected.value()
                    + " has its address: correct this line or a myid";
        }
        long linked = linkedIncarnation(said.from());
        if (linked != 0 && linked != said.incarnation()) {
            return "has the number " + said.from().value() + " of a server that is connected already: " + TWO_PROCESSES;
        }
        if (said.linked() != 0 && said.linked() != incarnation) {
            return "is connected to another server with the number " + self.value() + ": " + TWO_PROCESSES;
        }
        long own = ensembleId();
        if (own == 0 && said.ensembleId() == 0) {
            return objectionToForm(said);
        }
        if (own != 0 && said.ensembleId() != 0 && own != said.ensembleId()) {
            return "belongs to another ensemble (" + Long.toHexString(said.ensembleId()) + ", not "
                    + Long.toHexString(own) + "): correct the dataDir of one of the two";
        }
        if (!isExpected(said.from()) && events.isLeftover(said.from())) {
            return "is no member, and the number " + said.from().value()
                    + " was in use a moment ago. It can connect again in some seconds";
        }
        if (!links.containsKey(said.from()) && guests() >= MAX_GUESTS) {
            return "is no member, and " + MAX_GUESTS + " other servers without membership are connected";
        }
        return null;
    }

    /**
     * Returns a reason if a peer has met another copy of this server's data. Only the word of a member stops this server: any other
     * process may belong to a copy of the whole ensemble. So may one that is only known by a withdrawn name.
     */
    @Nullable
    String objectionToStart(PeerHello said, PeerConnection connection) {
        PeerLink link = links.get(said.from());
        boolean agrees = starts.contains(said.known());
        if (link != null && link.address != null && (agrees || !isAheadOfItsName(link, said, connection))) {
            agrees = starts.check(said.from(), said.known());
        }
        return agrees ? null : "knows a start that is missing in the data directory of this server";
    }

    /** Two servers form an ensemble only with the same voters and quorums. */
    private @Nullable String objectionToForm(PeerHello said) {
        if (!links.containsKey(said.from())) {
            return "is server " + said.from().value()
                    + ", which has no server line here: use the same server lines on all servers";
        }
        if (!said.voters().equals(configuredVoters())) {
            return "has the voters " + numbers(said.voters()) + ", and this server has the voters "
                    + numbers(configuredVoters()) + ": use the same server lines on both";
        }
        return said.quorums() == PeerHello.checksum(configured.quorums())
                ? null
                : "has other group or weight lines: use the same lines on both servers";
    }

    private List<NodeId> configuredVoters() {
        return configured.voters().stream().map(Member::id).toList();
    }

    private long guests() {
        return links.values().stream().filter(link -> link.address == null).count();
    }

    private static String numbers(List<NodeId> nodes) {
        return nodes.stream().map(node -> Integer.toString(node.value())).collect(Collectors.joining(", "));
    }

    private @Nullable HostPort ownLine() {
        ServerLine line = ServerList.of(configured).find(settings.self());
        return line == null ? null : line.peerAddress();
    }

    /**
     * Returns the checksum of the address at which this server listens. If that is everywhere and the peer has doubts, every other greeting
     * names the address of its connection instead, provided that this machine resolves the own name to it.
     */
    private int listenerIn(PeerConnection connection, @Nullable PeerLink link) {
        InetSocketAddress bound = listener.address();
        HostPort own = ownLine();
        if (bound == null) {
            return 0;
        }
        boolean namesSource = link != null
                && link.namesSource
                && connection.isDialled()
                && bound.getAddress().isAnyLocalAddress()
                && own != null
                && names.lastOf(own.host()).contains(connection.localHost());
        return MemberPlace.checksum(
                namesSource ? new InetSocketAddress(connection.localHost(), bound.getPort()) : bound);
    }

    /** Returns the greeting of this server to a peer. */
    PeerHello hello(NodeId to, PeerConnection connection, boolean isDoubted) {
        boolean isMuted = connection.isMuted();
        return new PeerHello(
                FeatureLevel.SUPPORTED,
                featureLevel.getAsInt(),
                ensembleId(),
                settings.self(),
                to,
                configuredVoters(),
                PeerHello.checksum(configured.quorums()),
                incarnation,
                linkedIncarnation(to),
                isMuted ? PeerHello.Start.NONE : starts.own(),
                isDoubted ? PeerHello.Start.NONE : starts.of(to),
                new PeerHello.Place(listenerIn(connection, links.get(to)), MemberPlace.nameOf(ownLine()), isDoubted));
    }

    void onRefused(PeerConnection connection, PeerHello said, String objection) {
        if (said.ensembleId() != 0 && events.hasInventedEnsemble()) {
            return;
        }
        warn("refused " + said.from(), "refused a connection from the server at {}: it {}", connection, objection);
    }

    void onOpen(PeerConnection connection, PeerHello said) {
        if (isStopped) {
            connection.channel().close();
        }
        NodeId peer = said.from();
        PeerLink link = links.computeIfAbsent(peer, guest -> new PeerLink(null));
        if (connection.isDialled()) {
            link.isDialling = false;
        } else {
            unidentified--;
        }
        PeerConnection older = link.connection;
        if (older != null) {
            older.drop();
            events.onLinkDown(peer);
        }
        if (connection.substitute() != null) {
            log.warn(
                    "server {} connects from {}, and its line has {}: it serves without a vote. Correct server.{} on all servers, or stop it",
                    peer.value(),
                    connection.remoteHost().getHostAddress(),
                    link.address,
                    peer.value());
        } else if (link.address != null && isAheadOfItsName(link, said, connection)) {
            log.info(
                    "accepted server {} from {}: the name {} does not exist, and the server has left its last address",
                    peer.value(),
                    connection.remoteHost().getHostAddress(),
                    link.address.host());
            names.onMoved(link.address.host(), connection.remoteHost());
        }
        link.connection = connection;
        link.supported = said.supported();
        link.incarnation = said.incarnation();
        link.isUnplaced = link.address == null;
        link.placedAt = link.address;
        if (link.isTaken()) {
            link.listed = null;
            if (!link.isUnplaced) {
                link.place.onProved(said.incarnation());
            }
        }
        link.openSince = System.nanoTime();
        log.debug("connected to server {} at {}", peer.value(), connection);
        events.onLinkUp(peer, said.supported());
    }

    /** Returns the incarnation of the process from which this server gets messages under a number; 0 for none. */
    private long linkedIncarnation(NodeId peer) {
        PeerLink link = links.get(peer);
        if (link == null || link.connection == null || !link.isTaken()) {
            return 0;
        }
        return System.nanoTime() - link.connection.heardAtNanos() < SILENT_NANOS ? link.incarnation : 0;
    }

    void onClosed(PeerConnection connection) {
        NodeId peer = connection.peer();
        if (peer == null) {
            unidentified--;
            return;
        }
        PeerLink link = links.get(peer);
        if (link == null) {
            return;
        }
        if (connection.isDialled() && !connection.wasOpen()) {
            link.place.onDialFailed();
            link.isDialling = false;
            events.onDialFailed(peer);
            reviewSubstitute(peer, link);
        }
        if (link.connection == connection) {
            link.connection = null;
            link.delay.onLinkClosed(System.nanoTime() - link.openSince, connection.hasReceivedMessages());
            events.onLinkDown(peer);
        }
        if (link.isTaken()) {
            return;
        }
        if (link.isUnused()) {
            links.remove(peer);
        } else if (connection.isDialled()) {
            dialLater(peer, link);
        } else {
            begin(peer, link);
        }
    }

    void onTlsFailure(PeerConnection connection, String reason) {
        NodeId peer = connection.peer();
        warn(
                "tls " + (peer == null ? reason : peer),
                "TLS handshake with the server at {} failed: {}. Check the ssl.quorum keys of both servers",
                connection,
                reason);
    }

    /** Logs that a peer uses TLS and this server does not. */
    void onUnexpectedTls(PeerConnection connection) {
        warn(
                "unexpected tls",
                "closed a connection from {} to the peer port: it uses TLS, and server {} does not. Set sslQuorum to"
                        + " the same value on all servers, or portUnification=true during the change",
                connection,
                settings.self().value());
    }

    void onMalformed(PeerConnection connection, String reason) {
        warn("malformed", "closed a connection from {} to the peer port: {}", connection, reason);
    }

    void onFailure(PeerConnection connection, Throwable cause) {
        log.warn("closed the connection to the server at {} after an unexpected error", connection, cause);
    }

    private void warn(String subject, String line, Object first, Object second) {
        long omitted = lineLimit.allows(subject, System.nanoTime());
        if (omitted >= 0) {
            log.warn(line + (omitted > 0 ? " (" + omitted + " similar lines omitted)" : ""), first, second);
        }
    }

    void flushLater(PeerConnection connection) {
        unflushed.add(connection);
    }

    /** Returns the id of this server's ensemble, also while it reloads its data; 0 if it has none yet. */
    long ensembleId() {
        if (knownEnsembleId == 0) {
            knownEnsembleId = ensembleId.getAsLong();
        }
        return knownEnsembleId;
    }

    PeerSettings settings() {
        return settings;
    }

    public PeerBuffers buffers() {
        return buffers;
    }

    StartHistory starts() {
        return starts;
    }

    PeerEvents events() {
        return events;
    }
}
