package synod.server.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.kernel.NodeId;
import synod.replica.identity.links.StartHistory;
import synod.replica.identity.links.StartHistory.Verdict;
import synod.replica.wire.peer.PeerHello.Start;

final class StartHistoryTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId PEER = NodeId.of(2);

    @TempDir
    private Path folder;

    private final List<String> stops = new ArrayList<>();
    private long wallMillis = 1_800_000_000_000L;
    private boolean isMatched;
    private boolean isExcluded;

    private Path file() {
        return folder.resolve("starts");
    }

    private StartHistory start() {
        wallMillis += 10_000;
        return TestStarts.in(file(), wallMillis, () -> isMatched, () -> isExcluded, stops::add);
    }

    @Test
    void oldCopyIsFoundAfterSeveralStartsAndStaysMarkedUntilItHasRecovered() throws IOException {
        start();
        byte[] copy = Files.readAllBytes(file());
        Start later = start().own();
        Files.write(file(), copy);
        start();
        start();

        assertThat(start().check(SELF, PEER, later)).isEqualTo(Verdict.OLD_COPY);

        assertThat(stops).singleElement().asString().contains("old copy: server 2");
        assertThat(start().isOldCopy()).isTrue();
        start().onRecovered();
        assertThat(start().isOldCopy()).isFalse();
    }

    private StartHistory startAndServe() {
        StartHistory history = start();
        isMatched = true;
        history.review();
        isMatched = false;
        return history;
    }

    /** Rolls the list back, and returns a start that it has forgotten. */
    private Start rollBack() throws IOException {
        startAndServe();
        byte[] copy = Files.readAllBytes(file());
        for (int i = 0; i < 10; i++) {
            start();
        }
        Start forgotten = startAndServe().own();
        Files.write(file(), copy);
        return forgotten;
    }

    @Test
    void restoredServerThatHasServedIsNotStoppedEvenAfterARestart() throws IOException {
        Start forgotten = rollBack();
        assertThat(startAndServe().check(SELF, PEER, forgotten)).isEqualTo(Verdict.AGREES);
        assertThat(start().check(SELF, PEER, forgotten)).isEqualTo(Verdict.AGREES);
    }

    @Test
    void greetingNeedNotWaitForTheNextReview() throws IOException {
        Start forgotten = rollBack();
        StartHistory restored = start();
        isMatched = true;
        assertThat(restored.check(SELF, PEER, forgotten)).isEqualTo(Verdict.AGREES);
    }

    @Test
    void restoredServerThatHasNotServedIsAnOldCopy() throws IOException {
        Start forgotten = rollBack();
        start().review();
        assertThat(start().check(SELF, PEER, forgotten)).isEqualTo(Verdict.OLD_COPY);
    }

    @Test
    void numbersGrowWithAnyClock() {
        Start last = startAndServe().own();
        for (long millis : new long[] {0, Long.MAX_VALUE / 2, -50_000}) {
            wallMillis = millis;
            StartHistory next = startAndServe();
            assertThat(next.own().number()).isGreaterThan(last.number());
            assertThat(next.check(SELF, PEER, last)).isEqualTo(Verdict.AGREES);
            last = next.own();
        }
    }

    @Test
    void peerMayKnowEarlierStartOrOtherFolder() throws IOException {
        Start ofLostDisk = start().own();
        Files.delete(file());
        Start first = start().own();
        StartHistory present = start();
        for (Start known : List.of(Start.NONE, ofLostDisk, first, present.own())) {
            assertThat(present.check(SELF, PEER, known)).isEqualTo(Verdict.AGREES);
        }
    }

    @Test
    @Tag("full")
    void peerMayKnowStartThatIsNoLongerListed() throws IOException {
        Start first = start().own();
        for (int i = 0; i < StartHistory.MAX_STARTS; i++) {
            start();
        }
        assertThat(start().check(SELF, PEER, first)).isEqualTo(Verdict.AGREES);
        assertThat(Files.size(file())).isEqualTo((StartHistory.MAX_STARTS + 2L) * Long.BYTES);
    }

    @Test
    void startsOfPeersSurviveRestart() {
        start().remember(PEER, new Start(5, 6));
        assertThat(start().of(PEER)).isEqualTo(new Start(5, 6));
    }

    @Test
    void questionWithoutAStartLeavesBothMemoriesAlone() {
        StartHistory history = start();
        history.remember(PEER, new Start(5, 6));
        history.remember(PEER, Start.NONE);
        StartHistory visitor = new StartHistory();
        assertThat(visitor.own()).isEqualTo(Start.NONE);
        assertThat(visitor.of(PEER)).isEqualTo(Start.NONE);

        visitor.remember(PEER, new Start(7, 8));

        assertThat(start().of(PEER)).isEqualTo(new Start(5, 6));
    }

    @Test
    void revealedCopyContinuesAboveTheForgottenStart() throws IOException {
        Start forgotten = rollBack();
        StartHistory history = start();
        history.check(SELF, PEER, forgotten);

        assertThat(history.own().folder()).isEqualTo(forgotten.folder());
        assertThat(history.own().number()).isGreaterThan(forgotten.number());
        assertThat(history.check(SELF, PEER, forgotten)).isEqualTo(Verdict.AGREES);
    }

    @Test
    void damagedListDoesNotStopServer() throws IOException {
        Start first = start().own();
        byte[] bytes = Files.readAllBytes(file());
        bytes[bytes.length - Long.BYTES - 1] ^= 1;
        Files.write(file(), bytes);
        assertThat(start().check(SELF, PEER, first)).isEqualTo(Verdict.AGREES);
    }

    @Test
    void peersLearnNoStartThatCannotBeWritten() throws IOException {
        Start first = start().own();
        Files.createDirectory(folder.resolve("starts.new"));
        assertThat(start().own()).isEqualTo(first);
    }

    @Test
    void peerFromACopyOfTheClusterStopsNoServerThatHasAQuorum() {
        StartHistory history = start();
        isMatched = true;
        assertThat(history.check(SELF, PEER, new Start(history.own().folder(), Long.MAX_VALUE)))
                .isEqualTo(Verdict.MET_COPY);
        assertThat(history.check(SELF, NodeId.of(3), history.own())).isEqualTo(Verdict.AGREES);
        assertThat(stops).isEmpty();
    }

    @Test
    void restartKeepsTheVerdictOnACopyUntilTheServerIsExcluded() {
        StartHistory history = start();
        isMatched = true;
        Start own = history.own();
        Start ofCopy = new Start(own.folder(), own.number() + 1);
        assertThat(history.check(SELF, PEER, ofCopy)).isEqualTo(Verdict.MET_COPY);
        isMatched = false;

        StartHistory restarted = start();
        assertThat(restarted.check(SELF, PEER, ofCopy)).isEqualTo(Verdict.MET_COPY);
        assertThat(restarted.check(SELF, NodeId.of(3), own)).isEqualTo(Verdict.AGREES);
        assertThat(stops).isEmpty();

        isExcluded = true;
        assertThat(restarted.check(SELF, PEER, ofCopy)).isEqualTo(Verdict.OLD_COPY);
        assertThat(stops).hasSize(1);
    }
}
