package synod.replica.identity.links;

import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.peer.UnverifiedMessages;

/**
 * One connection between two servers, from its handshake to its end. The server that dials sends its hello first, so that a stranger learns
 * nothing from connecting.
 */
public final class PeerChannel {
    static final int HELLO_MILLIS = 5_000;

    private final LinkTable links;
    private final PeerAdmission admission;
    private final LinkOwner owner;
    private final Scheduler loop;
    private final PeerWire wire;
    private final boolean isDialled;

    /** The server at the other end. On an accepted connection it is null until the peer is admitted. */
    private @Nullable NodeId peer;

    /** The hello of the peer; null until it is admitted. */
    private @Nullable PeerHello admitted;

    private boolean isOpen;

    /**
     * True if the certificate or principal of the peer names the host of no server line. The node sees the connection, because it adds only
     * connected servers, but no message passes in either direction.
     */
    private boolean isMuted;

    /**
     * True if the peer has the number of an absent member, and another address. It may be the replacement or a mistake. So it gets the data and
     * serves clients, but nothing that it says counts as a vote, as data, or as the beginning of a recovery, which would end the member.
     */
    private boolean isUnverified;

    /** True if this server had an ensemble at its hello, or has got one that allows this connection. */
    private boolean fitsEnsemble;

    private boolean isForeign;
    private boolean isStartStored;
    private boolean hasAnswered;
    private boolean hasReceivedMessages;
    private long heardAtNanos = Long.MIN_VALUE / 2;

    /** @param dialled the expected peer; null for an accepted connection */
    public PeerChannel(LinkTable links, PeerWire wire, @Nullable NodeId dialled) {
        this.links = links;
        this.admission = links.admission;
        this.owner = links.owner;
        this.loop = links.loop;
        this.wire = wire;
        this.peer = dialled;
        this.isDialled = dialled != null;
    }

    public @Nullable NodeId peer() {
        return peer;
    }

    public boolean isOpen() {
        return isOpen;
    }

    /** Returns the time at which the last bytes arrived, in monotonic nanoseconds. */
    public long heardAtNanos() {
        return heardAtNanos;
    }

    PeerWire wire() {
        return wire;
    }

    @Nullable
    PeerHello admitted() {
        return admitted;
    }

    boolean isDialled() {
        return isDialled;
    }

    boolean isMuted() {
        return isMuted;
    }

    boolean isUnverified() {
        return isUnverified;
    }

    boolean hasAnswered() {
        return hasAnswered;
    }

    /** Returns true if the peer has sent a message after its hello, which means that it admits this server. */
    boolean hasReceivedMessages() {
        return hasReceivedMessages;
    }

    /** The socket is connected, and has passed TLS and SASL. */
    public void onConnected() {
        if (peer != null) {
            sayHello(peer, false);
        }
        loop.after(HELLO_MILLIS, () -> {
            if (!isOpen) {
                wire.close();
            }
        });
    }

    private void sayHello(NodeId to, boolean isDoubted) {
        fitsEnsemble = admission.ensembleId() != 0;
        wire.send(admission.hello(to, this, isDoubted));
    }

    /** Admits or refuses the peer. */
    public void onHello(PeerHello said) {
        if (isDialled && peer != null && !admission.wantsLink(peer, said)) {
            owner.onRemovedAnswer(peer, said);
            wire.close();
            return;
        }
        hasAnswered = true;
        boolean isElsewhere = admission.doubts(said, this);
        isUnverified = isElsewhere && admission.admitsUnverified(said, this);
        isMuted = !isUnverified && admission.isStranger(said, this);
        if (isMuted && admission.isExpected(said.from())) {
            if (isElsewhere && owner.admitsNonMembers()) {
                links.onDoubted(said, this);
            }
            // No answer: the hello describes the ensemble.
            wire.close();
            return;
        }
        if (!isMuted) {
            admission.makeRoomFor(said);
        }
        boolean isDoubted = (isElsewhere && !isUnverified) || said.place().doubtsReceiver();
        String objection = admission.objection(said, this);
        if (isDialled && said.from().equals(peer)) {
            admission.onAnswer(said);
        }
        if (objection == null && !isDoubted && !isMuted && !isUnverified) {
            objection = admission.objectionToStart(said, this);
        }
        if (!isDialled) {
            // Answer a refused peer too, so that it can log the reason.
            sayHello(said.from(), isDoubted);
        }
        if (objection != null) {
            links.onRefused(this, said, objection);
        } else if (isDoubted) {
            links.onDoubted(said, this);
        } else if (!links.isSurplus(said, this)) {
            peer = said.from();
            admitted = said;
            isOpen = true;
            links.onOpen(this, said);
            return;
        }
        wire.closeAfterHello();
    }

    /** Bytes have arrived. Returns false if they must be ignored. */
    public boolean onBytes() {
        if (!isOpen || staysSilent()) {
            return false;
        }
        heardAtNanos = loop.now();
        return true;
    }

    /** A part of a long message has arrived. */
    public void onPart() {
        if (isOpen && peer != null) {
            owner.onPeerBytes(peer);
        }
    }

    /** Passes a message on, as far as its sender is admitted. */
    public void onMessage(PeerMessage message) {
        PeerHello said = admitted;
        if (!isOpen || said == null || isForeign(said)) {
            return;
        }
        if (message instanceof PeerMessage.Ports ports) {
            links.onPorts(this, said.from(), ports);
        } else if (admission.isLeftover(said)) {
            drop();
        } else if (isUnverified) {
            onUnverifiedMessage(said, message);
        } else {
            // Only now has the peer checked its directory. An old copy must not replace the start that reveals it.
            // A process without a checked address may be a clone, whose start would lock the real server out.
            if (!isStartStored && links.isPlaced(said.from())) {
                isStartStored = true;
                admission.starts.remember(said.from(), said.start());
            }
            hasReceivedMessages = true;
            owner.onPeerMessage(said.from(), message);
        }
    }

    private void onUnverifiedMessage(PeerHello said, PeerMessage message) {
        PeerLink link = links.find(said.from());
        PeerMessage harmless = UnverifiedMessages.admitted(message);
        if (link != null && UnverifiedMessages.showsVote(message)) {
            link.place.onCopyFound(said.incarnation());
            drop();
        } else if (harmless != null) {
            owner.onPeerMessage(said.from(), harmless);
        }
    }

    void send(PeerMessage message) {
        PeerHello said = admitted;
        if (isOpen && said != null && !staysSilent() && !isForeign(said)) {
            wire.send(message);
        }
    }

    /** Returns true if this connection is muted. If its server is added, it ends, and the next one is judged again. */
    private boolean staysSilent() {
        if (isMuted && peer != null && admission.isExpected(peer)) {
            dropLater();
        }
        return isMuted;
    }

    /**
     * Returns true if this server has joined an ensemble since its hello, and the peer may have another one. Messages do not name their
     * ensemble, so the connection ends, and the next one is judged again. Founders keep theirs: each waits for the voters that it reaches.
     */
    private boolean isForeign(PeerHello said) {
        if (!fitsEnsemble && !isForeign && admission.ensembleId() != 0) {
            fitsEnsemble = said.ensembleId() == 0 ? owner.votes() : said.ensembleId() == admission.ensembleId();
            isForeign = !fitsEnsemble;
            if (isForeign) {
                dropLater();
            }
        }
        return isForeign;
    }

    /** The node may be running, and must not hear of the end meanwhile. */
    void dropLater() {
        loop.after(0, this::drop);
    }

    /** Closes this connection at once: no further message is read or written. */
    public void drop() {
        isOpen = false;
        wire.close();
    }

    /** The socket is closed. */
    public void onClosed() {
        isOpen = false;
        links.onClosed(this);
    }
}
