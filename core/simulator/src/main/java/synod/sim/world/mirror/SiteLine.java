package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.MILLISECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;
import synod.sim.host.SimSocket;
import synod.sim.host.ViolationException;

/** The network between ensembles. A connection delivers encoded messages in order, or it breaks. */
final class SiteLine {
    /** Sees each message when it is sent. */
    interface Tap {
        /** Returns the bytes that arrive; null to leave the message out. */
        @Nullable
        Bytes carry(SiteServer from, SiteServer to, MirrorMessage message);
    }

    /** Changes nothing. */
    static final Tap FAITHFUL = (from, to, message) -> message.encode();

    Tap tap = FAITHFUL;

    /** The time that a message needs. */
    long delayNanos = MILLISECOND;

    /** The length of all messages so far. */
    long bytes;

    private final Sites sites;
    private final SplittableRandom random;
    private final List<End> ends = new ArrayList<>();
    private Predicate<SiteServer> isCut = server -> false;
    private @Nullable Site lost;
    private UnaryOperator<SiteServer> atAddress = UnaryOperator.identity();
    private Predicate<SiteServer> takesTokens = server -> true;

    SiteLine(Sites sites, SplittableRandom random) {
        this.sites = sites;
        this.random = random;
    }

    MirrorLink dial(SiteServer mirror, SiteServer dialled, MirrorLink receiver) {
        SiteServer source = atAddress.apply(dialled);
        ends.removeIf(end -> end.isClosed);
        SimSocket.Path path = new SimSocket.Path() {
            @Override
            public long delayNanos() {
                return delayNanos + random.nextLong(MILLISECOND / 10);
            }

            @Override
            public boolean isCut() {
                return isCut.test(mirror) || isCut.test(source) || source.site == lost;
            }
        };
        SimSocket socket = SimSocket.pair(sites.timeline, path, path);
        End near = new End(mirror, socket);
        End far = new End(source, socket.other());
        near.other = far;
        far.other = near;
        near.receiver = receiver;
        ends.add(near);
        ends.add(far);
        if (source.hasTasks()) {
            near.carry(() -> far.receiver = takesTokens.test(source)
                    ? source.tasks().accept(far)
                    : source.tasks().acceptForFencing(far));
        } else {
            far.close("connection refused");
        }
        return near;
    }

    /** Loses all messages from and to some servers, without notice. Their connections never work again. */
    void cut(Predicate<SiteServer> servers) {
        isCut = servers;
    }

    /** Keeps all mirrors from a source until {@link #regain}. The source still serves its own clients. */
    void lose(Site source) {
        lost = source;
    }

    /** Gives the address of a lost source to the server that was restored from its backup. The mirrors have only their old tokens. */
    void replace(Site source, SiteServer restored) {
        atAddress = server -> server.site == source ? restored : server;
        takesTokens = server -> server != restored;
        heal();
        reset();
    }

    void issueTokens() {
        takesTokens = server -> true;
    }

    void regain() {
        lost = null;
    }

    void heal() {
        cut(server -> false);
    }

    /** Closes all connections, and notifies both ends. */
    void reset() {
        for (End end : List.copyOf(ends)) {
            end.deliver(() -> end.onClosed("connection reset"));
        }
    }

    /** Closes the connections of a process. After a power loss, the other ends get no notice. */
    void onEnded(SiteServer server, boolean isSilent) {
        for (End end : List.copyOf(ends)) {
            if (end.server == server) {
                if (isSilent) {
                    end.socket.vanish();
                }
                end.close("connection reset");
            }
        }
    }

    /** The end of a connection at one server. */
    private final class End implements MirrorLink {
        final SiteServer server;
        final SimSocket socket;
        final int incarnation;
        End other = this;

        @Nullable
        MirrorLink receiver;

        /** The bytes that were sent and have not arrived, and the longest message so far. */
        long waitingBytes;

        int longestBytes;

        boolean isClosed;

        End(SiteServer server, SimSocket socket) {
            this.socket = socket;
            this.server = server;
            this.incarnation = server.incarnation;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // FAITHFUL is a marker.
        public void send(MirrorMessage message) {
            server.node.effect();
            if (isClosed) {
                return;
            }
            sites.checker.onSend(server, message);
            server.site.world.trace(
                    server.node.id, "sends " + message.getClass().getSimpleName() + " to " + other.server);
            Bytes encoded = tap.carry(server, other.server, message);
            if (encoded != null) {
                bytes += encoded.length();
                server.site.world.mix(other.server.node.id.value(), encoded.length());
                onWritten(encoded.length());
                boolean isChanged = tap != FAITHFUL && !encoded.equals(message.encode());
                carry(() -> {
                    waitingBytes -= encoded.length();
                    other.receive(encoded, isChanged);
                });
            }
        }

        /** A window counts only batches, and the last one may exceed it. As much again is left for the other messages. */
        private void onWritten(int length) {
            waitingBytes += length;
            longestBytes = Math.max(longestBytes, length);
            if (waitingBytes > 2L * (server.site.limits.windowBytes() + longestBytes)) {
                throw new ViolationException(
                        waitingBytes + " bytes wait for the connection from " + server + " to " + other.server);
            }
        }

        @Override
        public void close(String reason) {
            if (!isClosed) {
                isClosed = true;
                carry(() -> other.onClosed(reason));
            }
        }

        void carry(Runnable arrival) {
            socket.carry(() -> other.deliver(arrival));
        }

        void deliver(Runnable arrival) {
            if (incarnation == server.incarnation && !isClosed) {
                server.node.input(replica -> arrival.run());
            }
        }

        void receive(Bytes encoded, boolean isChanged) {
            try {
                if (receiver != null && !isClosed) {
                    receiver.send(MirrorMessage.decode(encoded));
                }
            } catch (MalformedBytesException e) {
                if (!isChanged) {
                    throw new ViolationException(server + " cannot decode a message: " + e.getMessage());
                }
                onClosed(String.valueOf(e.getMessage()));
            }
        }

        void onClosed(String reason) {
            if (!isClosed && receiver != null) {
                receiver.close(reason);
            }
            close(reason);
        }
    }
}
