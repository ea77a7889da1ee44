package synod.transactions.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.paxos.PaxosCommitSettings;
import synod.commit.pruning.Message;
import synod.commit.pruning.PruningSettings;
import synod.commit.pruning.Record;
import synod.commit.threephase.ThreePhaseSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Message.Decided;
import synod.commit.twophase.Presumption;
import synod.commit.twophase.Record.Decision;
import synod.commit.twophase.TwoPhaseSettings;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;

/** Formats of messages and records. Each sequence of bytes is refused, or decoded to a value with exactly these bytes. */
class ProtocolFormatTest {
    private static final int DRAWS = 60_000;
    private static final int MAX_BYTES = 60;

    static Stream<CommitProtocol<?, ?>> protocols() {
        return Stream.of(
                new TwoPhaseProtocol(new TwoPhaseSettings(Presumption.ABORT, 1, 1)),
                new ThreePhaseProtocol(new ThreePhaseSettings(ThreePhaseVariant.E3PC, 1)),
                new PaxosCommitProtocol(new PaxosCommitSettings(List.of(NodeId.of(1)), false, 1, 1)),
                new PruningProtocol<>(
                        new TwoPhaseProtocol(new TwoPhaseSettings(Presumption.ABORT, 1, 1)),
                        PruningSettings.of(List.of(NodeId.of(1)))));
    }

    @ParameterizedTest
    @MethodSource("protocols")
    @Tag("full")
    void decodesOnlyMessagesThatItEncodes(CommitProtocol<?, ?> protocol) {
        messages(protocol);
    }

    private static <M, R> void messages(CommitProtocol<M, R> protocol) {
        assertThat(countDecoded(protocol::decodeMessage, protocol::encodeMessage))
                .isGreaterThan(50);
    }

    @ParameterizedTest
    @MethodSource("protocols")
    @Tag("full")
    void decodesOnlyRecordsThatItEncodes(CommitProtocol<?, ?> protocol) {
        records(protocol);
    }

    private static <M, R> void records(CommitProtocol<M, R> protocol) {
        assertThat(countDecoded(protocol::decodeRecord, protocol::encodeRecord)).isGreaterThan(50);
    }

    /**
     * Decodes a message or a record.
     *
     * @param <T> the message or record
     */
    private interface Decoder<T> {
        T decode(Bytes bytes) throws MalformedBytesException;
    }

    private static <T> int countDecoded(Decoder<T> decoder, Function<T, Bytes> encode) {
        SplittableRandom random = new SplittableRandom(7);
        int good = 0;
        for (int i = 0; i < DRAWS; i++) {
            byte[] drawn = new byte[random.nextInt(MAX_BYTES)];
            for (int at = 0; at < drawn.length; at++) {
                // Mostly small numbers: random bytes are hardly ever a valid message.
                drawn[at] =
                        (byte) (random.nextInt(10) == 0 ? random.nextInt(256) : at == 0 ? random.nextInt(16) : at % 2);
            }
            Bytes bytes = Bytes.wrap(drawn);
            try {
                assertThat(encode.apply(decoder.decode(bytes))).isEqualTo(bytes);
                good++;
            } catch (MalformedBytesException | InvariantViolationException refused) {
                assertThat(refused).hasMessageMatching("(?s).+");
            }
        }
        return good;
    }

    @Test
    void formatIsUnchanged() {
        TwoPhaseProtocol protocol = new TwoPhaseProtocol(new TwoPhaseSettings(Presumption.ABORT, 1, 1));
        TransactionId id = new TransactionId(NodeId.of(4), 2, 3);
        assertThat(protocol.encodeMessage(new Decided(id, Outcome.COMMITTED)))
                .hasToString("04" + "04" + "0000000000000002" + "0000000000000003" + "00");
        assertThat(protocol.encodeRecord(new Decision(id, Outcome.ABORTED, List.of(NodeId.of(1)))))
                .hasToString("01" + "04" + "0000000000000002" + "0000000000000003" + "01" + "00000001" + "01");
        var pruning = new PruningProtocol<>(protocol, PruningSettings.of(List.of(NodeId.of(4))));
        assertThat(pruning.encodeMessage(new Message.Inner<>(new Decided(id, Outcome.COMMITTED))))
                .hasToString("00" + protocol.encodeMessage(new Decided(id, Outcome.COMMITTED)));
        assertThat(pruning.encodeMessage(new Message.PrunePromise<>(id)))
                .hasToString("02" + "04" + "0000000000000002" + "0000000000000003");
        assertThat(pruning.encodeRecord(new Record.Promised<>(id)))
                .hasToString("01" + "04" + "0000000000000002" + "0000000000000003");
    }
}
