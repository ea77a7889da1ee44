package synod.server.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.LevelRange;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.WeightedQuorums;
import synod.multipaxos.VoterList;
import synod.replica.identity.links.LinkOwner;
import synod.replica.identity.links.LinkTable;
import synod.replica.identity.links.StartHistory;
import synod.replica.wire.peer.PeerCodec;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;
import synod.server.net.Sockets;
import synod.server.process.Background;
import synod.server.process.ExitCode;
import synod.testkit.Await;
import synod.testkit.Ports;
import synod.testkit.Relay;

@Timeout(120)
@Tag("full")
final class PeerLinksTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);
    private static final NodeId THREE = NodeId.of(3);
    private static final Membership MEMBERS = Membership.ofVoters(1, 2, 3);
    private static final VoterList VOTERS = VoterList.of(MEMBERS);
    private static final PeerHello.Start NONE = PeerHello.Start.NONE;
    private static final long ENSEMBLE = 0xabcL;
    private static final int MAX_FRAME_BYTES = 1 << 20;

    @TempDir
    private Path folder;

    private final List<Side> sides = new ArrayList<>();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private static final int LEVEL = FeatureLevel.FIRST;

    private final Logger logger = (Logger) LoggerFactory.getLogger("peers");

    /** Connections of one server, with a record of their events. */
    private static final class Side implements LinkOwner {
        final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        final Sockets sockets = Sockets.open(Sockets.Kind.AUTO);
        final Background background = new Background();
        final PeerLinks links;
        final StartHistory history;
        volatile long ensemble;
        volatile boolean votes;
        private boolean isFlushAsked;

        Side(Path starts, NodeId self, int port, long ensemble, SortedMap<NodeId, HostPort> peers, long maxQueued) {
            this.ensemble = ensemble;
            history = TestStarts.in(starts, line -> events.add(ExitCode.DATA_FOLDER));
            links = new PeerLinks(
                    sockets,
                    new PeerSettings(
                            self,
                            new HostPort("127.0.0.1", port),
                            peers,
                            MAX_FRAME_BYTES,
                            maxQueued,
                            PeerSecurity.none()),
                    background,
                    new PeerNames(sockets.loop()),
                    (host, loop) ->
                            new LinkTable(new LinkTable.Setup(self, peers, MEMBERS, history), this, host, loop));
        }

        /** Starts, and waits for the addresses of the peers. A real peer would dial again instead. */
        void start() throws IOException {
            links.start();
            CompletableFuture.runAsync(() -> {}, sockets.loop())
                    .thenRunAsync(() -> {}, background)
                    .thenRunAsync(() -> {}, sockets.loop())
                    .join();
            sockets.loop().submit(() -> {}).awaitUninterruptibly();
        }

        void send(NodeId to, PeerMessage message) {
            sockets.loop()
                    .submit(() -> {
                        links.table().send(to, message);
                        if (!isFlushAsked) {
                            isFlushAsked = true;
                            sockets.loop().executeAfterEventLoopIteration(() -> {
                                isFlushAsked = false;
                                links.flush();
                            });
                        }
                    })
                    .awaitUninterruptibly();
        }

        void setMembers(SortedMap<NodeId, HostPort> members) {
            sockets.loop().submit(() -> links.table().setMembers(members)).awaitUninterruptibly();
        }

        void seek(SortedMap<NodeId, HostPort> servers) {
            sockets.loop().submit(() -> links.table().seek(servers, false)).awaitUninterruptibly();
        }

        List<NodeId> missing() {
            return sockets.loop()
                    .submit(links.table()::missing)
                    .syncUninterruptibly()
                    .getNow();
        }

        Object next() throws InterruptedException {
            Object event = events.poll(30, TimeUnit.SECONDS);
            assertThat(event).as("an event").isNotNull();
            return event;
        }

        void stop() {
            links.stop();
            sockets.close();
            background.close();
        }

        @Override
        public void onLinkUp(NodeId peer, LevelRange supported) {
            events.add("up " + peer);
        }

        @Override
        public long ensembleId() {
            return ensemble;
        }

        @Override
        public int featureLevel() {
            return LEVEL;
        }

        @Override
        public boolean votes() {
            return votes;
        }

        @Override
        public void onPeerBytes(NodeId from) {}

        @Override
        public void onLinkDown(NodeId peer) {
            events.add("down " + peer);
        }

        @Override
        public void onPeerMessage(NodeId from, PeerMessage message) {
            events.add(message);
        }
    }

    @BeforeEach
    void listen() {
        lines.start();
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        logger.addAppender(lines);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(lines);
        logger.setAdditive(true);
        logger.setLevel(null);
        for (Side side : sides) {
            side.stop();
        }
    }

    private Path starts(NodeId server) {
        return folder.resolve(server.toString());
    }

    private static SortedMap<NodeId, HostPort> peers(NodeId peer, int port) {
        SortedMap<NodeId, HostPort> peers = new TreeMap<>();
        peers.put(peer, new HostPort("127.0.0.1", port));
        return peers;
    }

    private Side side(NodeId self, int port, long ensemble, NodeId peer, int peerPort) throws IOException {
        Side side = new Side(starts(self), self, port, ensemble, peers(peer, peerPort), 64 << 20);
        sides.add(side);
        side.start();
        return side;
    }

    private void awaitLogLine(String part) {
        Await.text(() -> String.join("\n", logged()), part);
    }

    private List<String> logged() {
        List<String> all = new ArrayList<>();
        for (ILoggingEvent event : lines.list.toArray(new ILoggingEvent[0])) {
            all.add(event.getFormattedMessage());
        }
        return all;
    }

    private static PeerMessage submit(int bytes, long seed) {
        byte[] requestBatch = new byte[bytes];
        new SplittableRandom(seed).nextBytes(requestBatch);
        return new PeerMessage.Submit(Bytes.wrap(requestBatch));
    }

    @Test
    void linksTwoServersAndCarriesMessagesInOrder() throws Exception {
        List<Side> pair = linkedPair(ENSEMBLE, 0);
        Side one = pair.get(0);
        Side two = pair.get(1);
        for (int i = 0; i < 200; i++) {
            one.send(TWO, submit(i * 500, i));
            two.send(ONE, new PeerMessage.Barrier(i));
        }
        for (int i = 0; i < 200; i++) {
            assertThat(two.next()).isEqualTo(submit(i * 500, i));
            assertThat(one.next()).isEqualTo(new PeerMessage.Barrier(i));
        }
        assertThat(logged()).isEmpty();
    }

    /**
     * Returns two members with a link that stays. If both dialled, the connection of the second one could replace that of the first one at
     * any later moment. So the first one learns the address only when it has the link.
     */
    private List<Side> linkedPair(long ensembleOfFirst, long ensembleOfSecond) throws Exception {
        int first = Ports.free();
        int second = Ports.free();
        Side one = new Side(starts(ONE), ONE, first, ensembleOfFirst, new TreeMap<>(), 64 << 20);
        sides.add(one);
        one.start();
        // A server without an ensemble accepts only numbers that it knows.
        one.seek(peers(TWO, Ports.free()));
        Side two = side(TWO, second, ensembleOfSecond, ONE, first);
        assertThat(one.next()).isEqualTo("up n2");
        assertThat(two.next()).isEqualTo("up n1");
        one.setMembers(peers(TWO, second));
        one.seek(new TreeMap<>());
        return List.of(one, two);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aLinkFromBeforeTheJoinCarriesNoMessageBetweenTwoEnsembles(boolean hadFirstOne, boolean sendsFirst)
            throws Exception {
        List<Side> pair = linkedPair(hadFirstOne ? ENSEMBLE : 0, 0);
        pair.get(0).votes = true;
        pair.get(0).ensemble = ENSEMBLE;
        pair.get(1).ensemble = ENSEMBLE + 1;
        pair.get(sendsFirst ? 0 : 1).send(sendsFirst ? TWO : ONE, new PeerMessage.Barrier(1));
        assertThat(pair.get(sendsFirst ? 1 : 0).next()).isEqualTo(sendsFirst ? "down n1" : "down n2");
        awaitLogLine("belongs to another ensemble");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLinksOfFoundersAndTheLinkToTheJoinedEnsembleStay(boolean isFounding) throws Exception {
        List<Side> pair = linkedPair(isFounding ? 0 : ENSEMBLE, 0);
        for (Side side : pair) {
            side.votes = isFounding;
            side.ensemble = ENSEMBLE;
        }
        pair.get(0).send(TWO, new PeerMessage.Barrier(1));
        assertThat(pair.get(1).next()).isEqualTo(new PeerMessage.Barrier(1));
    }

    @Test
    void aServerThatReloadsItsDataStillRefusesAnotherEnsemble() throws Exception {
        List<Side> pair = linkedPair(ENSEMBLE, ENSEMBLE);
        Side one = pair.get(0);
        Side two = pair.get(1);
        int second = two.links.port();
        one.ensemble = 0;
        sides.remove(two);
        two.stop();
        side(TWO, second, ENSEMBLE + 1, ONE, one.links.port());
        assertThat(one.next()).isEqualTo("down n2");
        Await.until(() -> !one.events.isEmpty() || logged().toString().contains("belongs to another ensemble"));
        assertThat(one.events).isEmpty();
    }

    @Test
    void reconnectsAfterPeerRestart() throws Exception {
        List<Side> pair = linkedPair(0, 0);
        Side one = pair.get(0);
        Side two = pair.get(1);
        int first = one.links.port();
        int second = two.links.port();
        sides.remove(one);
        one.stop();
        assertThat(two.next()).isEqualTo("down n1");
        Side again = side(ONE, first, 0, TWO, second);
        assertThat(again.next()).isEqualTo("up n2");
        assertThat(two.next()).isEqualTo("up n1");
    }

    @Test
    void closesConnectionOfPeerThatDoesNotRead() throws Exception {
        int first = Ports.free();
        int second = Ports.free();
        Side one = new Side(starts(ONE), ONE, first, 0, peers(TWO, second), 2 << 20);
        sides.add(one);
        one.start();
        try (Socket peer = hello(first, said(0, TWO, ONE))) {
            assertThat(one.next()).isEqualTo("up n2");
            PeerMessage message = submit(500_000, 1);
            while (one.events.isEmpty()) {
                one.send(TWO, message);
            }
            assertThat(one.next()).isEqualTo("down n2");
            awaitLogLine("does not read its messages");
            assertThat(peer.isConnected()).isTrue();
        }
    }

    @Test
    void closesTheStalestConnectionIfUnfinishedMessagesFillTheMemory() throws Exception {
        int port = Ports.free();
        Side one = new Side(starts(ONE), ONE, port, ENSEMBLE, peers(TWO, Ports.free()), MAX_FRAME_BYTES);
        sides.add(one);
        one.start();
        try (Socket two = hello(port, said(ENSEMBLE, TWO, ONE));
                Socket three = hello(port, said(ENSEMBLE, THREE, ONE))) {
            assertThat(List.of(one.next(), one.next())).containsExactlyInAnyOrder("up n2", "up n3");
            for (Socket peer : List.of(two, three)) {
                DataOutputStream out = new DataOutputStream(peer.getOutputStream());
                out.writeLong((long) MAX_FRAME_BYTES << 32);
                out.write(new byte[MAX_FRAME_BYTES / 3]);
            }
            assertThat(one.next()).isIn("down n2", "down n3");
            awaitLogLine("does not finish its message");
        }
    }

    /** Returns the place of a server that listens at the address that the first side has for it. */
    private PeerHello.Place placeOf(NodeId server) {
        HostPort address =
                sides.isEmpty() ? null : sides.get(0).links.settings().peers().get(server);
        return address == null
                ? PeerHello.Place.UNKNOWN
                : new PeerHello.Place(
                        PeerLinks.endpointOf(Sockets.resolve(address)).checksum(), 0, false);
    }

    private PeerHello said(long ensembleId, NodeId from, NodeId to) {
        return new PeerHello(
                FeatureLevel.SUPPORTED,
                LEVEL,
                ensembleId,
                from,
                to,
                VOTERS.voters(),
                PeerHello.checksum(VOTERS.quorums()),
                1,
                0,
                NONE,
                NONE,
                placeOf(from));
    }

    private static Socket hello(int port, PeerHello hello) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        ByteWriter out = new ByteWriter(64);
        hello.encode(out);
        socket.getOutputStream().write(out.array(), 0, out.length());
        return socket;
    }

    private static boolean isClosed(Socket socket) throws IOException {
        try {
            return socket.getInputStream().readAllBytes() != null;
        } catch (java.net.SocketException e) {
            // A reset connection is closed too.
            return true;
        }
    }

    private void assertRefused(PeerHello hello, String part) throws Exception {
        assertRefused(ENSEMBLE, hello, part);
    }

    private void assertRefused(long ensemble, PeerHello hello, String part) throws Exception {
        int port = Ports.free();
        side(ONE, port, ensemble, TWO, Ports.free());
        try (Socket peer = hello(port, hello)) {
            assertThat(isClosed(peer)).isTrue();
        }
        awaitLogLine(part);
    }

    private PeerHello ofRelease(LevelRange supported, int level) {
        return new PeerHello(
                supported,
                level,
                ENSEMBLE,
                TWO,
                ONE,
                VOTERS.voters(),
                PeerHello.checksum(VOTERS.quorums()),
                1,
                0,
                NONE,
                NONE,
                placeOf(TWO));
    }

    @Test
    void refusesReleaseWithoutLevelOfEnsemble() throws Exception {
        assertRefused(
                ofRelease(new LevelRange(8, 9), 0),
                "supports feature level 8 to 9, and the ensemble has level 1: install the release of this server there");
    }

    @Test
    void refusesAnOldReleaseAlthoughItSupportsTheLevelOfTheData() throws Exception {
        assertRefused(
                ofRelease(new LevelRange(1, 5), LEVEL),
                "supports only feature level 1 to 5, so its release is older than 0.4.0: upgrade it to 0.4.0 first, or"
                        + " stop all servers and start this release on all of them");
    }

    @Test
    void refusesEnsembleWithUnsupportedLevel() throws Exception {
        assertRefused(
                ofRelease(new LevelRange(1, 9), 9),
                "has feature level 9, and this server supports 1 to " + FeatureLevel.SUPPORTED.highest()
                        + ": install the release of that server here");
    }

    @Test
    void refusesOtherEnsemble() throws Exception {
        assertRefused(said(0xdef, TWO, ONE), "belongs to another ensemble (def, not abc)");
    }

    @Test
    void refusesPeerWithOwnNumber() throws Exception {
        assertRefused(said(ENSEMBLE, ONE, ONE), "has the number of this server, 1");
    }

    @Test
    void acceptsServerThatWaitsToBeAdded() throws Exception {
        int port = Ports.free();
        Side one = side(ONE, port, ENSEMBLE, TWO, Ports.free());
        for (long itsEnsemble : new long[] {0, ENSEMBLE}) {
            try (Socket newcomer = hello(port, said(itsEnsemble, THREE, ONE))) {
                assertThat(one.next()).isEqualTo("up n3");
                assertThat(newcomer.isConnected()).isTrue();
            }
            assertThat(one.next()).isEqualTo("down n3");
        }
    }

    @Test
    void refusesPeerWithoutServerLineBeforeTheEnsembleIsFormed() throws Exception {
        assertRefused(0, said(0, THREE, ONE), "no server line here");
    }

    @Test
    void lowerServerDialsIfTheHigherOneDoesNotKnowIt() throws Exception {
        int first = Ports.free();
        int second = Ports.free();
        Side two = new Side(starts(TWO), TWO, second, ENSEMBLE, new TreeMap<>(), 64 << 20);
        sides.add(two);
        two.start();
        Side one = side(ONE, first, 0, TWO, second);
        assertThat(two.next()).isEqualTo("up n1");
        assertThat(one.next()).isEqualTo("up n2");
    }

    @Test
    void connectionOfTheHigherServerReplacesOneThatHasCrossedIt() throws Exception {
        try (ServerSocket two = Ports.listen()) {
            int port = Ports.free();
            Side one = side(ONE, port, ENSEMBLE, TWO, two.getLocalPort());
            try (Socket ofOne = two.accept()) {
                assertThat(ofOne.getInputStream().readNBytes(PeerHello.LENGTH)).hasSize(PeerHello.LENGTH);
                ByteWriter answer = new ByteWriter(PeerHello.LENGTH);
                said(ENSEMBLE, TWO, ONE).encode(answer);
                ofOne.getOutputStream().write(answer.array(), 0, answer.length());
                assertThat(one.next()).isEqualTo("up n2");
                try (Socket ofTwo = hello(port, said(ENSEMBLE, TWO, ONE))) {
                    assertThat(List.of(one.next(), one.next())).as("%s", ofTwo).containsExactly("down n2", "up n2");
                    assertThat(isClosed(ofOne)).isTrue();
                }
            }
        }
    }

    /** A proxy keeps the end of the higher server open while it delivers a backlog. */
    @Test
    void lowerServerReplacesAConnectionThatOnlyItHasClosed() throws Exception {
        try (ServerSocket one = Ports.listen()) {
            int port = Ports.free();
            Side two = side(TWO, port, ENSEMBLE, ONE, one.getLocalPort());
            try (Socket old = one.accept()) {
                ByteWriter answer = new ByteWriter(PeerHello.LENGTH);
                said(ENSEMBLE, ONE, TWO).encode(answer);
                old.getOutputStream().write(answer.array(), 0, answer.length());
                assertThat(two.next()).isEqualTo("up n1");
                try (Socket mute = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    mute.setSoTimeout(30_000);
                    assertThat(isClosed(mute))
                            .as("the time for a hello is over")
                            .isTrue();
                }
                try (Socket next = hello(port, said(ENSEMBLE, ONE, TWO))) {
                    assertThat(List.of(two.next(), two.next())).as("%s", next).containsExactly("down n1", "up n1");
                    assertThat(isClosed(old)).isTrue();
                }
            }
        }
    }

    @Test
    void endOfAnAcceptedConnectionBeginsNoSecondAttempt() throws Exception {
        try (ServerSocket silent = Ports.listen()) {
            int port = Ports.free();
            Side two = side(TWO, port, 0, ONE, silent.getLocalPort());
            try (Socket attempt = silent.accept()) {
                assertThat(attempt.getInputStream().readNBytes(PeerHello.LENGTH))
                        .hasSize(PeerHello.LENGTH);
                for (int i = 0; i < 5; i++) {
                    try (Socket peer = hello(port, said(0, ONE, TWO))) {
                        assertThat(two.next()).as("%s", peer).isEqualTo("up n1");
                    }
                    assertThat(two.next()).isEqualTo("down n1");
                }
                silent.setSoTimeout(1);
                attempt.setSoTimeout(1_000);
                Throwable noSecond = catchThrowable(() -> silent.accept().close());
                // On a slow machine the first attempt can have ended by its timeout.
                assertThat(noSecond instanceof SocketTimeoutException
                                || attempt.getInputStream().read() == -1)
                        .isTrue();
            }
        }
    }

    @Test
    void dialsNewMembersAndForgetsFormerOnes() throws Exception {
        List<Side> pair = linkedPair(ENSEMBLE, ENSEMBLE);
        Side one = pair.get(0);
        Side two = pair.get(1);
        int third = Ports.free();
        Side three = new Side(starts(THREE), THREE, third, ENSEMBLE, new TreeMap<>(), 64 << 20);
        sides.add(three);
        three.start();
        three.setMembers(peers(ONE, one.links.port()));
        assertThat(three.next()).isEqualTo("up n1");
        assertThat(one.next()).isEqualTo("up n3");
        one.setMembers(peers(THREE, third));
        two.stop();
        sides.remove(two);
        assertThat(one.next()).isEqualTo("down n2");
        assertThat(one.missing()).isEmpty();
    }

    @Test
    void refusesPeerThatExpectsAnotherServer() throws Exception {
        assertRefused(said(ENSEMBLE, TWO, THREE), "expects server 3, but this is server 1");
    }

    @Test
    void refusesPeerWithOtherVoters() throws Exception {
        int port = Ports.free();
        side(ONE, port, 0, TWO, Ports.free());
        VoterList five = VoterList.of(Membership.ofVoters(1, 2, 3, 4, 5));
        VoterList weighted = new VoterList(VOTERS.voters(), new WeightedQuorums(List.of(1, 1, 5)));
        for (VoterList other : List.of(five, weighted)) {
            PeerHello hello = new PeerHello(
                    FeatureLevel.SUPPORTED,
                    LEVEL,
                    0,
                    TWO,
                    ONE,
                    other.voters(),
                    PeerHello.checksum(other.quorums()),
                    1,
                    0,
                    NONE,
                    NONE,
                    placeOf(TWO));
            try (Socket peer = hello(port, hello)) {
                assertThat(isClosed(peer)).isTrue();
            }
        }
        awaitLogLine("has the voters 1, 2, 3, 4, 5, and this server has the voters 1, 2, 3");
    }

    /** The pauses are at least 5, 10, 20, 40, 80, 160 and 320 ms long. They may be longer, but never shorter. */
    @Test
    void waitsLongerAfterEachRefusal() throws Exception {
        try (ServerSocket refusing = Ports.listen()) {
            side(TWO, Ports.free(), ENSEMBLE, ONE, refusing.getLocalPort());
            long begun = System.nanoTime();
            for (int dials = 0; dials < 8; dials++) {
                try (Socket dialled = refusing.accept()) {
                    new DataInputStream(dialled.getInputStream()).readFully(new byte[PeerHello.LENGTH]);
                    ByteWriter out = new ByteWriter(64);
                    said(ENSEMBLE, ONE, TWO).encode(out);
                    dialled.getOutputStream().write(out.array(), 0, out.length());
                }
            }
            assertThat(System.nanoTime() - begun).isGreaterThan(600_000_000);
        }
    }

    @Test
    void refusesSecondProcessWithTheNumberOfARunningServer() throws Exception {
        List<Side> pair = linkedPair(ENSEMBLE, ENSEMBLE);
        Side one = pair.get(0);
        Side two = pair.get(1);
        int port = one.links.port();

        int moved = Ports.free();
        one.setMembers(peers(TWO, moved));
        Side duplicate = side(TWO, moved, 0, ONE, port);
        while (logged().size() < 2) {
            two.send(ONE, new PeerMessage.Barrier(1));
            assertThat(one.next()).isEqualTo(new PeerMessage.Barrier(1));
        }

        awaitLogLine("has the number 2 of a server that is connected already");
        awaitLogLine("is connected to another server with the number 2");
        assertThat(duplicate.events).isEmpty();
        assertThat(duplicate.next())
                .as("after the first process has become silent")
                .isEqualTo("up n1");
    }

    @Test
    void logsMalformedBytesOnce() throws Exception {
        int port = Ports.free();
        Side one = side(ONE, port, ENSEMBLE, TWO, Ports.free());
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 50; i++) {
            byte[] bytes = new byte[24 + random.nextInt(2000)];
            random.nextBytes(bytes);
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(30_000);
                socket.getOutputStream().write(bytes);
                assertThat(isClosed(socket)).isTrue();
            } catch (java.net.SocketException e) {
                // The server closed the connection while the test was still writing.
                assertThat(e).isNotNull();
            }
        }
        awaitLogLine("to the peer port: ");
        assertThat(logged()).hasSize(1);
        assertThat(one.events).isEmpty();
    }

    @Test
    void closesConnectionAfterAlteredMessage() throws Exception {
        int port = Ports.free();
        Side one = side(ONE, port, ENSEMBLE, TWO, Ports.free());
        try (Socket peer = hello(port, said(ENSEMBLE, TWO, ONE))) {
            assertThat(one.next()).isEqualTo("up n2");
            new DataInputStream(peer.getInputStream()).readFully(new byte[PeerHello.LENGTH]);
            ByteWriter body = new ByteWriter(64);
            PeerCodec.encode(new PeerMessage.Barrier(5), body);
            CRC32C crc = new CRC32C();
            crc.update(body.array(), 0, body.length());
            DataOutputStream out = new DataOutputStream(peer.getOutputStream());
            for (int flip = 0; flip < 2; flip++) {
                out.writeInt(body.length());
                out.writeInt((int) crc.getValue() ^ flip);
                out.write(body.array(), 0, body.length());
                out.flush();
            }
            assertThat(one.next()).isEqualTo(new PeerMessage.Barrier(5));
            assertThat(one.next()).isEqualTo("down n2");
            awaitLogLine("altered on its way");
        }
    }

    @Test
    void closesConnectionAfterOversizedFrame() throws Exception {
        int port = Ports.free();
        Side one = side(ONE, port, ENSEMBLE, TWO, Ports.free());
        try (Socket peer = hello(port, said(ENSEMBLE, TWO, ONE))) {
            assertThat(one.next()).isEqualTo("up n2");
            new DataOutputStream(peer.getOutputStream()).writeLong((long) Integer.MAX_VALUE << 32);
            assertThat(one.next()).isEqualTo("down n2");
            awaitLogLine("a frame of 2147483647 bytes");
        }
    }

    /** The old copy dials as server 2, and accepts as server 1. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void oldCopyOfFolderIsRevealedBeforeItGetsALink(int number) throws Exception {
        NodeId copied = NodeId.of(number);
        NodeId other = NodeId.of(3 - number);
        int port = Ports.free();
        int otherPort = Ports.free();
        TestStarts.in(starts(copied), line -> {});
        Path copy = Files.copy(starts(copied), folder.resolve("copy"));
        Side witness = side(other, otherPort, ENSEMBLE, copied, port);
        Side later = side(copied, port, ENSEMBLE, other, otherPort);
        assertThat(later.next()).isEqualTo("up " + other);
        later.send(other, submit(1, 1));
        assertThat(witness.next()).isEqualTo("up " + copied);
        assertThat(witness.next()).isEqualTo(submit(1, 1));
        sides.remove(later);
        later.stop();
        assertThat(witness.next()).isEqualTo("down " + copied);

        Files.copy(copy, starts(copied), StandardCopyOption.REPLACE_EXISTING);
        Side old = side(copied, port, ENSEMBLE, other, otherPort);

        assertThat(old.next()).isEqualTo(ExitCode.DATA_FOLDER);
        assertThat(old.next()).isEqualTo("up " + other);
    }

    @Test
    void acceptsMembersBehindProxiesOnceTheyHaveAnswered() throws Exception {
        int first = Ports.free();
        int second = Ports.free();
        try (Relay toFirst = new Relay(first);
                Relay toSecond = new Relay(second)) {
            Side one = side(ONE, first, ENSEMBLE, TWO, toSecond.port());
            Side two = side(TWO, second, ENSEMBLE, ONE, toFirst.port());
            assertThat(one.next()).isEqualTo("up n2");
            assertThat(two.next()).isEqualTo("up n1");
        }
    }

    @Test
    void acceptsAMemberAtANewAddressAsSoonAsTheFileNamesIt() throws Exception {
        int first = Ports.free();
        int moved = Ports.free();
        Side one = side(ONE, first, ENSEMBLE, TWO, Ports.free());
        Side two = side(TWO, moved, ENSEMBLE, ONE, first);
        awaitLogLine("names itself server 2, but does not answer at");
        awaitLogLine("does not find this server at its address for server.2. Use the same line server.2 on both");
        assertThat(one.events).isEmpty();
        assertThat(two.events).isEmpty();

        one.sockets.loop().execute(() -> one.links.readServerLinesFrom(() -> "server.2=127.0.0.1:" + moved + ":1"));
        assertThat(one.next()).isEqualTo("up n2");
    }

    @Test
    void serverWithoutMembershipCannotCallThisOneAnOldCopy() throws Exception {
        int port = Ports.free();
        Side one = side(ONE, port, ENSEMBLE, TWO, Ports.free());
        PeerHello.Start own = one.history.own();
        PeerHello.Start later = new PeerHello.Start(own.folder(), own.number() + 1);
        try (Socket guest = hello(
                port,
                new PeerHello(
                        FeatureLevel.SUPPORTED,
                        LEVEL,
                        ENSEMBLE,
                        THREE,
                        ONE,
                        VOTERS.voters(),
                        0,
                        1,
                        0,
                        NONE,
                        later,
                        PeerHello.Place.UNKNOWN))) {
            assertThat(isClosed(guest)).isTrue();
        }
        assertThat(one.events).isEmpty();
    }
}
