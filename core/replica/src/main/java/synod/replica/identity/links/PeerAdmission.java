package synod.replica.identity.links;

import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.LogLine;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerHello;

/**
 * The rules of the handshake: what this server says, and why it refuses a peer. A process counts as a member only at the address of that
 * member, see {@link MemberAddress}. A server that is no member can connect too: it waits to be added, or has to learn that it was removed.
 *
 * <p>The refusal of a second process with one number keeps an empty server with a wrong {@code myid} from recovering, which would stop the right one.
 */
final class PeerAdmission {
    private static final int MAX_NON_MEMBERS = 64;

    /** A connected process keeps its server number until it is silent for this time. */
    private static final long SILENT_NANOS = 3_000_000_000L;

    private static final String TWO_PROCESSES =
            "stop one of the two, or correct its myid. If one belongs to another ensemble, correct its server lines or its data directory";

    final StartHistory starts;

    private final NodeId self;
    private final Membership configured;
    private final @Nullable HostPort ownLine;
    private final SortedMap<NodeId, PeerLink> links;
    private final List<NodeId> listed;
    private final LinkOwner owner;
    private final LinkHost host;
    private final Scheduler loop;
    private final long incarnation;
    private long knownEnsembleId;

    PeerAdmission(
            LinkTable.Setup setup, SortedMap<NodeId, PeerLink> links, LinkOwner owner, LinkHost host, Scheduler loop) {
        this.self = setup.self();
        this.configured = setup.configured();
        this.starts = setup.starts();
        this.links = links;
        this.owner = owner;
        this.host = host;
        this.loop = loop;
        this.incarnation = loop.coin() | 1;
        this.listed = List.copyOf(setup.listed().keySet());
        this.ownLine = setup.listed().get(self);
    }

    /** Returns the id of this server's ensemble, also while it reloads its data; 0 if it has none yet. */
    long ensembleId() {
        if (knownEnsembleId == 0) {
            knownEnsembleId = owner.ensembleId();
        }
        return knownEnsembleId;
    }

    /** Returns the hello of this server to a peer. */
    PeerHello hello(NodeId to, PeerChannel connection, boolean isDoubted) {
        boolean isMuted = connection.isMuted();
        return new PeerHello(
                FeatureLevel.SUPPORTED,
                owner.featureLevel(),
                ensembleId(),
                self,
                to,
                configuredVoters(),
                PeerHello.checksum(configured.quorums()),
                incarnation,
                linkedIncarnation(to),
                isMuted ? PeerHello.Start.NONE : starts.own(),
                // Without an ensemble, this server cannot tell whether it has met that peer or a copy of it.
                isDoubted || ensembleId() == 0 ? PeerHello.Start.NONE : starts.of(to),
                new PeerHello.Place(listenerIn(connection, links.get(to)), MemberAddress.nameOf(ownLine), isDoubted),
                ensembleId() == 0 || isMuted
                        ? PeerHello.Standing.UNKNOWN
                        : standingFor(to, !isDoubted && !connection.isUnverified()));
    }

    /**
     * Returns the checksum of the address at which this server listens. If that is everywhere and the peer has doubts, every other hello
     * names the address of its connection instead, provided that this machine resolves the own name to it.
     */
    private int listenerIn(PeerChannel connection, @Nullable PeerLink link) {
        Endpoint bound = host.listener();
        HostPort own = ownLine;
        if (bound == null) {
            return 0;
        }
        boolean namesSource = link != null
                && link.namesSource
                && connection.isDialled()
                && bound.host().equals(IpAddress.WILDCARD)
                && own != null
                && host.addressesOf(own.host()).contains(connection.wire().localHost());
        return (namesSource ? bound.at(connection.wire().localHost()) : bound).checksum();
    }

    /** The address of a removed server may have any owner, so only a second quorum of this log gets a link there. */
    boolean wantsLink(NodeId dialled, PeerHello said) {
        PeerLink link = links.get(dialled);
        return link != null && (!link.dialsRemoved || hasQuorumOfThisLog(said));
    }

    /** Returns true if a process names the number of a member, and has not shown that it is at the address of that member. */
    boolean doubts(PeerHello said, PeerChannel connection) {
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
        // A new server that lists itself with a wildcard has no proof until its name resolves.
        return !(link.isJoining && link.place.isUnresolved() && MemberAddress.namesWildcard(said, link.address.port()))
                && !link.place.isMember(
                        said, connection.wire().remoteHost(), connection.wire().localHost());
    }

    /** Returns true if a doubted process may serve without a vote. A copy of the member's data has the folder of the member. */
    boolean admitsUnverified(PeerHello said, PeerChannel connection) {
        PeerLink link = links.get(said.from());
        if (link == null || link.connection != null || connection.isDialled() || !owner.admitsNonMembers()) {
            return false;
        }
        return ensembleId() != 0
                && link.place.admitsUnverified(said.incarnation())
                && said.start().folder() != 0
                && said.start().folder() != starts.of(said.from()).folder();
    }

    static boolean isAheadOfItsName(PeerLink link, PeerHello said, PeerChannel connection) {
        return !connection.isDialled()
                && link.place.isAheadOfItsName(
                        said, connection.wire().remoteHost(), connection.wire().localHost());
    }

    /** Returns true if a certificate or principal is of another host, such as a client's. A joining server has no line yet. */
    boolean isStranger(PeerHello said, PeerChannel connection) {
        String objection = connection.isDialled() ? null : connection.wire().objectionToHost();
        if (objection == null || owner.isJoining(said.from())) {
            return false;
        }
        loop.log(LogLine.warn("exchanging no messages with the server at {}: {}", connection.wire(), objection)
                .limitedPer(objection));
        return true;
    }

    /** Returns true if a server with this number takes part in the ensemble, or is being added. */
    boolean isExpected(NodeId peer) {
        PeerLink link = links.get(peer);
        return (link != null && link.address != null) || owner.isJoining(peer);
    }

    /** Returns true if a connection must end, because it could only use the place that another one has left among the learners. */
    boolean isLeftover(PeerHello said) {
        PeerLink link = links.get(said.from());
        return link != null && link.isUnplaced && link.address == null && wouldInheritPlace(said);
    }

    /** A listed server with a quorum of this log has the data already. It may be the other side of a split brain, which must not wait. */
    private boolean wouldInheritPlace(PeerHello said) {
        return owner.isLeftover(said.from()) && !(listed.contains(said.from()) && hasQuorumOfThisLog(said));
    }

    /** A diverged non-member has no use for its connection. It must not keep the other side of a split brain from learning of this one. */
    void makeRoomFor(PeerHello said) {
        PeerLink link = links.get(said.from());
        PeerChannel holder = link == null || link.address != null ? null : link.connection;
        PeerHello held = holder == null ? null : holder.admitted();
        if (holder != null
                && held != null
                && held.incarnation() != said.incarnation()
                && hasQuorumOfThisLog(said)
                && owner.isStranded(said.from())) {
            holder.drop();
        }
    }

    private boolean hasQuorumOfThisLog(PeerHello said) {
        return said.ensembleId() == ensembleId() && said.standing().hasQuorum();
    }

    /** Returns the reason to refuse a peer, as the end of a log line, or null. */
    @Nullable
    String objection(PeerHello said, PeerChannel connection) {
        String tooOld = FeatureLevel.SUPPORTED.objectionTo(said.supported());
        if (tooOld != null) {
            return tooOld;
        }
        NodeId expected = connection.peer();
        int level = owner.featureLevel();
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
        PeerLink link = links.get(said.from());
        if (linked != 0 && linked != said.incarnation() && link != null && link.connection != null) {
            return "has the number " + said.from().value() + " of a server that is connected already, at "
                    + link.connection.wire() + ": " + TWO_PROCESSES;
        }
        if (said.linked() != 0 && said.linked() != incarnation) {
            return "is connected to another server with the number " + self.value() + ": " + TWO_PROCESSES;
        }
        return objectionToEnsemble(said);
    }

    private @Nullable String objectionToEnsemble(PeerHello said) {
        if (said.ensembleId() == 0 && said.voters().isEmpty()) {
            return "uses ZAB: set synod.protocol=zab here, and start with an empty data directory";
        }
        if (!owner.admitsPeers()) {
            return "cannot connect while this server is stopped. The line \"state foreign\" in this log has the remedy";
        }
        if (owner.isReplaced(said.ensembleId())) {
            return "has an earlier timeline, which synod recover has replaced on this server";
        }
        HostPort successor = owner.successorOf(said);
        if (successor != null) {
            // Only a quorum can take that address out of the members. Without one, a restart would lead there again.
            String remedy = said.standing().hasQuorum()
                    ? "restart this server"
                    : "keep the data of the refused server, and restore its quorum";
            return "has data that the ensemble at " + successor
                    + " has replaced. If that address belongs to another deployment, " + remedy
                    + ". Otherwise the refused one must quarantine its data, or be wiped";
        }
        if (said.standing().cluster().outranks(ensembleId())) {
            return "has a later timeline, from synod recover";
        }
        long own = ensembleId();
        if (own == 0 && said.ensembleId() == 0) {
            return objectionToForm(said);
        }
        if (own != 0 && said.ensembleId() != 0 && own != said.ensembleId()) {
            return "belongs to another ensemble (" + Long.toHexString(said.ensembleId()) + ", not "
                    + Long.toHexString(own) + "): correct the dataDir of one of the two";
        }
        if (!isExpected(said.from()) && wouldInheritPlace(said)) {
            return "is no member, and the number " + said.from().value()
                    + " was in use a moment ago. It can connect again in some seconds";
        }
        if (!links.containsKey(said.from()) && nonMembers() >= MAX_NON_MEMBERS) {
            return "is no member, and " + MAX_NON_MEMBERS + " other servers without membership are connected";
        }
        return null;
    }

    /**
     * Returns a reason if a peer has met another copy of this server's data. Only the word of a member takes its vote: any other
     * process may belong to a copy of the whole ensemble. So may one that is only known by a withdrawn name.
     */
    @Nullable
    String objectionToStart(PeerHello said, PeerChannel connection) {
        PeerLink link = links.get(said.from());
        String metCopy =
                "knows a start that is missing in the data directory of this server, so it may have met a copy of that directory";
        if (starts.contains(said.known())) {
            return null;
        } else if (link == null || link.address == null || link.isJoining) {
            return metCopy + ". It is no member. To add it, start it with an empty directory";
        } else if (isAheadOfItsName(link, said, connection)) {
            return metCopy;
        }
        link.contradictsSince = Math.min(link.contradictsSince, loop.now());
        if (starts.check(self, said.from(), said.known()) == StartHistory.Verdict.OLD_COPY) {
            return "knows a later start of this server, which connects again without its vote";
        }
        return loop.now() - link.contradictsSince < LinkTable.EXCLUDED_NANOS
                ? metCopy + ". Check its address. This server keeps its vote while it has a quorum"
                : metCopy + ". If only one of the two keeps serving clients, start the other with an empty directory."
                        + " If both follow the same leader, do that with either one, while all other voters are up";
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

    private long nonMembers() {
        return links.values().stream().filter(link -> link.address == null).count();
    }

    private static String numbers(List<NodeId> nodes) {
        return nodes.stream().map(node -> Integer.toString(node.value())).collect(Collectors.joining(", "));
    }

    /** Returns the incarnation of the process from which this server gets messages under a number; 0 for none. */
    long linkedIncarnation(NodeId peer) {
        PeerLink link = links.get(peer);
        if (link == null || link.connection == null || !link.isOpen()) {
            return 0;
        }
        return loop.now() - link.connection.heardAtNanos() < SILENT_NANOS ? link.incarnation : 0;
    }

    /** Lets the next hello to a peer with doubts use the present addresses of the own name. */
    void lookUpOwnName() {
        if (ownLine != null) {
            host.lookUp(ownLine.host(), outcome -> {});
        }
    }

    private PeerHello.Standing standingFor(NodeId peer, boolean isAtItsAddress) {
        PeerHello.Standing own = owner.standing();
        PeerLink link = links.get(peer);
        return new PeerHello.Standing(
                own.cluster(),
                own.holdsData(),
                own.hasQuorum(),
                MemberAddress.nameOf(owner.memberAddress()),
                isAtItsAddress && link != null && link.address != null,
                own.servedList(),
                owner.previewed(peer));
    }

    /** Reports the hello on a dialled connection to the owner, unless the peer has been dropped meanwhile. */
    void onAnswer(PeerHello said) {
        PeerLink link = links.get(said.from());
        HostPort dialled = link == null ? null : link.dialled;
        if (dialled != null) {
            owner.onAnswer(new LinkOwner.Answer(
                    said,
                    dialled,
                    !starts.of(said.from()).equals(PeerHello.Start.NONE),
                    said.standing().name() == MemberAddress.nameOf(dialled)
                            || said.standing().hasFoundReceiver(),
                    incarnation));
        }
    }
}
