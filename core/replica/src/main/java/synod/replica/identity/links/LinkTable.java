package synod.replica.identity.links;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.LevelRange;
import synod.kernel.LogLine;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;

/**
 * The connections of this server to the others, one for each pair. The server with the higher number dials. The other one accepts, and
 * dials only at its start, after it has given up a connection, or if there is none for a second. A new connection replaces the old one of the pair.
 *
 * <p>A message to a peer without a connection is dropped. The protocol repeats important messages.
 */
public final class LinkTable {
    /** A shorter exclusion may be a slow link or a busy leader. No advice discards data before this time. */
    public static final long EXCLUDED_NANOS = 180_000_000_000L;

    private static final int LOWER_DIALS_MILLIS = 1_000;
    private static final int LOWER_STARTS_MILLIS = 50;
    private static final int LOG_SECONDS = 10;

    /** Behind NAT, the first connections of a process are refused until it has answered. That is no mistake. */
    private static final int QUIET_DOUBTS = 5;

    /**
     * The facts of one start.
     *
     * @param listed the addresses in the configuration file. The own one counts, not that in the data, which may be a copy
     * @param configured until an ensemble is formed, a peer with other voters than these is refused
     */
    public record Setup(NodeId self, SortedMap<NodeId, HostPort> listed, Membership configured, StartHistory starts) {}

    final PeerAdmission admission;
    final LinkOwner owner;
    final Scheduler loop;

    private final NodeId self;
    private final SortedMap<NodeId, HostPort> listed;
    private final LinkHost host;
    private final SortedMap<NodeId, PeerLink> links = new TreeMap<>();
    private SortedMap<NodeId, HostPort> memberAddresses;
    private SortedMap<NodeId, HostPort> newAddresses = new TreeMap<>();
    private boolean isStopped;
    private long portsVersion;

    public LinkTable(Setup setup, LinkOwner owner, LinkHost host, Scheduler loop) {
        this.self = setup.self;
        this.listed = new TreeMap<>(setup.listed);
        listed.remove(self);
        this.owner = owner;
        this.host = host;
        this.loop = loop;
        this.admission = new PeerAdmission(setup, links, owner, host, loop);
        this.memberAddresses = new TreeMap<>(listed);
        listed.forEach((peer, address) -> links.put(peer, new PeerLink(address)));
        links.values().forEach(link -> link.listed = link.address);
    }

    /** Looks up the peers, so that their first connections are recognized. Call it before the server listens. */
    public void prepare() {
        links.forEach((peer, link) -> {
            if (link.place.beginLookup()) {
                lookUp(link, listed.get(peer), () -> {});
            }
        });
    }

    /** Begins to dial. Call it when the server listens. */
    public void start() {
        links.forEach((peer, link) -> dialAfter(firstPauseMillis(peer), peer, link));
    }

    /** Closes all connections for good. */
    public void stop() {
        isStopped = true;
        closeAll();
    }

    /** Closes all connections. They are opened again. */
    public void closeAll() {
        List.copyOf(links.keySet()).forEach(this::close);
    }

    /** Replaces a connection that does not work. The peer may never see its end, so the lower server does not wait long for it to dial. */
    public void renew(NodeId peer) {
        PeerLink link = links.get(peer);
        if (link != null && link.isOpen() && !isDialledByUs(peer)) {
            dialAfter(LOWER_STARTS_MILLIS, peer, link);
        }
        close(peer);
    }

    /** Closes the connection to a peer. It is opened again. */
    public void close(NodeId peer) {
        PeerLink link = links.get(peer);
        PeerChannel connection = link == null ? null : link.connection;
        if (connection != null) {
            connection.wire().close();
        }
    }

    /** Adds a message to the next flush of the host. */
    public void send(NodeId to, PeerMessage message) {
        PeerLink link = links.get(to);
        if (link != null && link.connection != null) {
            link.connection.send(message);
        }
    }

    /** Sends a message outside a turn of the node. */
    public void sendNow(NodeId to, PeerMessage message) {
        send(to, message);
        PeerLink link = links.get(to);
        if (link != null && link.connection != null) {
            link.connection.wire().flush();
        }
    }

    @Nullable
    PeerLink find(NodeId peer) {
        return links.get(peer);
    }

    public boolean isConnected(NodeId peer) {
        PeerLink link = links.get(peer);
        return link != null && link.isTaken();
    }

    /** Returns true if a peer is connected, and this server refuses its certificate or principal. */
    public boolean isMuted(NodeId peer) {
        PeerLink link = links.get(peer);
        return link != null && link.connection != null && link.connection.isMuted();
    }

    /** Returns true if a peer is connected, and has lately sent something. */
    public boolean isHeard(NodeId peer) {
        return admission.linkedIncarnation(peer) != 0;
    }

    /** Returns true if a member has named a start that this server lacks, and has not connected since. */
    public boolean contradicts(NodeId peer) {
        PeerLink link = links.get(peer);
        return link != null && link.contradictsSince != Long.MAX_VALUE;
    }

    /** Returns the hello of a connected peer, or null. */
    public @Nullable PeerHello helloOf(NodeId peer) {
        PeerLink link = links.get(peer);
        return link == null || link.connection == null ? null : link.connection.admitted();
    }

    /** Returns the ports that a peer has announced on its last connection, which may have ended; null if it has not. */
    public PeerMessage.@Nullable Ports portsOf(NodeId peer) {
        PeerLink link = links.get(peer);
        return link == null ? null : link.ports;
    }

    /** Returns a number that grows whenever {@link #portsOf} may have changed. */
    public long portsVersion() {
        return portsVersion;
    }

    /** Returns the reason why the process at the address of a peer is not its link, as the rest of a sentence about it; otherwise null. */
    public @Nullable String refusalOf(NodeId peer) {
        PeerLink link = links.get(peer);
        return link == null || link.isTaken() ? null : link.refusal;
    }

    /** Returns true if the process at the address of a peer runs, but has a release that this one refuses. */
    public boolean hasOldRelease(NodeId peer) {
        return refusalOf(peer) != null && Objects.requireNonNull(links.get(peer)).isTooOld;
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

    public List<String> memberHosts() {
        return links.values().stream()
                .flatMap(link -> Stream.ofNullable(link.address))
                .map(HostPort::host)
                .toList();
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
    public void expect(SortedMap<NodeId, HostPort> joining) {
        newAddresses = new TreeMap<>(joining);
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
        links.forEach((peer, link) -> {
            link.moveTo(members.get(peer));
            reviewListed(link);
            if (link.address == null && link.connection != null && link.connection.isUnverified()) {
                // Without an address nothing could verify it, so it connects again as any server that is no member.
                link.connection.dropLater();
            }
        });
        links.values().removeIf(PeerLink::isUnused);
        links.forEach(this::place);
        members.forEach((peer, address) -> {
            if (!links.containsKey(peer)) {
                PeerLink link = new PeerLink(address);
                links.put(peer, link);
                begin(peer, link);
            }
            if (host.addressesOf(address.host()).isEmpty()) {
                // A member that always dials must have a last address too.
                host.lookUp(address.host(), answer -> {});
            }
        });
        links.forEach((peer, link) -> link.isJoining = link.address != null && !memberAddresses.containsKey(peer));
    }

    /**
     * Forgets the second address of a connected peer once the members have it, or have removed the peer. A later change could otherwise not
     * take that address away. An empty server knows only its file, and may join members that have not adopted a move yet.
     */
    private void reviewListed(PeerLink link) {
        HostPort address = link.address;
        if (link.isTaken() && (address == null || (address.equals(link.listed) && admission.ensembleId() != 0))) {
            link.listed = null;
        }
    }

    /**
     * Compares a process with the address that its number has got since it connected. If they differ, the connection ends, and the next one
     * is judged like that of any member. A name that does not resolve yet proves nothing.
     */
    private void place(NodeId peer, PeerLink link) {
        PeerChannel connection = link.connection;
        HostPort address = link.address;
        PeerHello said = connection == null ? null : connection.admitted();
        if (connection == null || said == null || address == null || !link.isUnplaced) {
            return;
        }
        lookUp(address, (outcome, found) -> {
            if (link.connection != connection || !address.equals(link.address)) {
                return;
            }
            link.place.onFound(found);
            if (found.isEmpty()
                    || link.place.isMember(
                            said,
                            connection.wire().remoteHost(),
                            connection.wire().localHost())) {
                link.isUnplaced = false;
                link.placedAt = address;
                link.place.onProved(said.incarnation());
            } else {
                connection.dropLater();
            }
        });
    }

    /**
     * Sets the servers that this one dials although they are no members, to learn their histories.
     *
     * @param areRemoved true if commands have removed them, so that their addresses may be unused or have other owners
     */
    public void seek(SortedMap<NodeId, HostPort> servers, boolean areRemoved) {
        servers.keySet().forEach(peer -> links.computeIfAbsent(peer, absent -> new PeerLink(null)));
        links.forEach((peer, link) -> {
            link.sought = servers.get(peer);
            link.isSoughtRemoved = areRemoved;
            if (link.sought != null && link.connection == null && host.listener() != null) {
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

    private boolean isDialledByUs(NodeId peer) {
        return self.compareTo(peer) > 0;
    }

    /** Returns true if the lower server of a pair has dialled although there is a connection. */
    boolean isSurplus(PeerHello said, PeerChannel connection) {
        PeerLink link = links.get(said.from());
        if (link == null || !link.isOpen() || connection.isDialled() == isDialledByUs(said.from())) {
            return false;
        }
        // Two attempts cross only within the time of a hello. A later one shows that the peer has closed its end,
        // although a proxy may still deliver its old messages.
        return connection.isDialled()
                || said.linked() != 0
                || loop.now() - link.openSince < PeerChannel.HELLO_MILLIS * 1_000_000L;
    }

    private void dialAfter(long millis, NodeId peer, PeerLink link) {
        if (isStopped || link.isDialling) {
            return;
        }
        Runnable attempt = () -> dial(peer, link);
        link.isDialling = true;
        link.planned = attempt;
        loop.after(millis, () -> {
            if (attempt.equals(link.planned)) {
                attempt.run();
            }
        });
    }

    private void dialLater(NodeId peer, PeerLink link) {
        dialAfter(link.delay.nextMillis(loop.coin()), peer, link);
    }

    private void dial(NodeId peer, PeerLink link) {
        link.planned = null;
        HostPort named = isStopped || link.isTaken() ? null : link.nextTarget();
        if (named == null) {
            link.isDialling = false;
            return;
        }
        link.dialled = named;
        link.dialsRemoved = link.address == null && link.isSoughtRemoved;
        host.lookUp(named.host(), outcome -> {
            if (isStopped || link.isTaken()) {
                link.isDialling = false;
            } else if (host.addressesOf(named.host()).isEmpty()) {
                if (!link.dialsRemoved) {
                    warn(
                            "name of " + peer,
                            "cannot resolve the host name of server {}: {}. Trying again",
                            peer.value(),
                            named);
                }
                onUnreachable(peer, link);
            } else {
                host.connect(peer, named, () -> onUnreachable(peer, link));
            }
        });
    }

    private void onUnreachable(NodeId peer, PeerLink link) {
        onDialFailed(peer, link, false);
        if (isDialledByUs(peer)) {
            dialLater(peer, link);
        } else {
            // That peer dials at its start. Two attempts that cross would cost one of the connections.
            begin(peer, link);
        }
    }

    private void onDialFailed(NodeId peer, PeerLink link, boolean hasAnswered) {
        link.refusal = hasAnswered ? link.refusal : null;
        link.place.onDialFailed();
        link.isDialling = false;
        owner.onDialFailed(peer);
        PeerChannel other = link.connection;
        PeerHello said = other == null ? null : other.admitted();
        if (other != null && said != null && other.isUnverified()) {
            // Its address may have become that of the member. The next connection is then judged again.
            refresh(peer, link, () -> {
                if (other.isOpen()
                        && link.place.isMember(
                                said, other.wire().remoteHost(), other.wire().localHost())) {
                    other.drop();
                }
            });
        }
    }

    /** Looks for a member after its connection was refused: first by its names, then by dialling it. */
    void onDoubted(PeerHello said, PeerChannel connection) {
        NodeId peer = said.from();
        PeerLink link = links.get(peer);
        if (link == null) {
            return;
        }
        if (owner.admitsNonMembers() && link.isTaken() && admission.linkedIncarnation(peer) == 0) {
            // The connection to a dead machine can stay open for many minutes.
            close(peer);
        }
        int doubts = link.place.onDoubted(said.incarnation());
        if (doubts > QUIET_DOUBTS) {
            onRefused(
                    connection,
                    said,
                    connection.isDialled()
                            ? MemberAddress.doubtOfPeer(self, peer)
                            : MemberAddress.doubtAbout(peer, link.address));
        }
        if (connection.isDialled()) {
            link.namesSource = !link.namesSource;
            admission.lookUpOwnName();
        } else {
            IpAddress from = connection.wire().remoteHost();
            IpAddress to = connection.wire().localHost();
            refresh(peer, link, () -> {
                if (doubts <= QUIET_DOUBTS && !link.place.isMember(said, from, to) && link.planned != null) {
                    dial(peer, link);
                }
            });
        }
    }

    /** Finds the addresses that the members and the present configuration have for a peer. */
    private void refresh(NodeId peer, PeerLink link, Runnable then) {
        if (!isStopped && link.place.beginLookup()) {
            host.readServerLines(lines -> {
                ServerLine edited =
                        lines == null ? null : ServerList.parse(lines).find(peer);
                lookUp(link, edited == null ? listed.get(peer) : edited.peerAddress(), then);
            });
        }
    }

    private void lookUp(PeerLink link, @Nullable HostPort configured, Runnable then) {
        HostPort ofMembers = link.address;
        HostPort other = Objects.equals(configured, ofMembers) ? null : configured;
        lookUp(
                ofMembers,
                (outcome, first) -> lookUp(other, (ignored, second) -> {
                    link.place.onLookedUp(
                            ofMembers,
                            outcome,
                            Stream.concat(first.stream(), second.stream()).toList());
                    then.run();
                }));
    }

    private void lookUp(@Nullable HostPort named, BiConsumer<LinkHost.Lookup, List<Endpoint>> then) {
        if (named == null) {
            then.accept(LinkHost.Lookup.UNKNOWN, List.of());
            return;
        }
        host.lookUp(
                named.host(),
                outcome -> then.accept(
                        outcome,
                        host.addressesOf(named.host()).stream()
                                .map(address -> new Endpoint(address, named.port()))
                                .toList()));
    }

    void onRefused(PeerChannel connection, PeerHello said, String objection) {
        if (said.ensembleId() != 0 && owner.hasInventedEnsemble()) {
            return;
        }
        warn(
                "refused " + said.from(),
                "refused a connection from the server at {}: it {}",
                connection.wire(),
                objection);
        NodeId dialled = connection.peer();
        PeerLink link = dialled == null ? null : links.get(dialled);
        if (link != null) {
            link.refusal = objection;
            link.isTooOld = FeatureLevel.SUPPORTED.objectionTo(said.supported()) != null;
        }
    }

    void onOpen(PeerChannel connection, PeerHello said) {
        if (isStopped) {
            connection.wire().close();
        }
        NodeId peer = said.from();
        PeerLink link = links.computeIfAbsent(peer, absent -> new PeerLink(null));
        if (connection.isDialled()) {
            link.isDialling = false;
        }
        PeerChannel older = link.connection;
        if (older != null) {
            older.drop();
            owner.onLinkDown(peer);
        }
        if (connection.isUnverified()) {
            loop.log(LogLine.warn(
                    "server {} connects from {}, and its line has {}: it serves without a vote. Correct server.{} on all servers, or stop it",
                    peer.value(),
                    connection.wire().remoteHost().text(),
                    String.valueOf(link.address),
                    peer.value()));
        } else if (link.address != null && PeerAdmission.isAheadOfItsName(link, said, connection)) {
            loop.log(LogLine.info(
                    "accepted server {} from {}: the name {} does not exist, and the server has left its last address",
                    peer.value(),
                    connection.wire().remoteHost().text(),
                    link.address.host()));
            host.onMoved(link.address.host(), connection.wire().remoteHost());
        }
        link.connection = connection;
        // The absent member may have an older release, so an unverified process must not finish an upgrade.
        int lowest = said.supported().lowest();
        link.supported = connection.isUnverified()
                ? new LevelRange(lowest, Math.max(lowest, owner.featureLevel()))
                : said.supported();
        link.refusal = null;
        link.contradictsSince = Long.MAX_VALUE;
        link.incarnation = said.incarnation();
        link.isUnplaced = link.address == null;
        link.placedAt = link.address;
        if (link.isTaken()) {
            link.listed = connection.isDialled() ? link.dialled : null;
            reviewListed(link);
            if (!link.isUnplaced) {
                link.place.onProved(said.incarnation());
            }
        }
        link.openSince = loop.now();
        loop.log(LogLine.debug("connected to server {} at {}", peer.value(), connection.wire()));
        exchangePorts(link, connection, said);
        owner.onLinkUp(peer, link.supported);
    }

    private void exchangePorts(PeerLink link, PeerChannel connection, PeerHello said) {
        if (link.isTaken()) {
            link.ports = null;
            portsVersion++;
        }
        PeerMessage.Ports own = host.ports();
        if (own != null && said.supported().supports(FeatureLevel.SEVENTH)) {
            connection.send(own);
            connection.wire().flush();
        }
    }

    void onPorts(PeerChannel connection, NodeId peer, PeerMessage.Ports ports) {
        PeerLink link = links.get(peer);
        if (link != null && link.connection == connection && link.isTaken()) {
            link.ports = ports;
            portsVersion++;
        }
    }

    void onClosed(PeerChannel connection) {
        NodeId peer = connection.peer();
        if (peer == null) {
            return;
        }
        PeerLink link = links.get(peer);
        if (link == null) {
            return;
        }
        if (connection.isDialled() && connection.admitted() == null) {
            onDialFailed(peer, link, connection.hasAnswered());
        }
        if (link.connection == connection) {
            link.connection = null;
            link.delay.onLinkClosed(loop.now() - link.openSince, connection.hasReceivedMessages());
            owner.onLinkDown(peer);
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

    private void warn(String subject, String line, Object first, Object second) {
        loop.log(LogLine.warn(line, first, second).limitedBy(new LogLine.Limit(subject, LOG_SECONDS, true)));
    }
}
