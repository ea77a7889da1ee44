package synod.replica.wire.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.tree.StoredZnode;
import synod.tree.Acl;
import synod.tree.Paths;

/** Tests the state that a leader sends, in pieces of any size. */
class SnapshotStreamTest {
    private static final class Received implements SnapshotStreamReader.Sink {
        private final List<Object> parts = new ArrayList<>();

        @Override
        public void onSession(long id, int timeoutMillis) {
            parts.add(id + " " + timeoutMillis);
        }

        @Override
        public void onZnode(StoredZnode node) {
            parts.add(node);
        }
    }

    private static void text(ByteWriter out, String text) {
        out.writeInt(text.length());
        text.chars().forEach(out::writeByte);
    }

    private static void znode(ByteWriter out, String path, long acl) {
        text(out, path);
        text(out, "data");
        out.writeLong(acl);
        for (long i = 1; i <= 4; i++) {
            out.writeLong(i);
        }
        for (int i = 5; i <= 7; i++) {
            out.writeInt(i);
        }
        out.writeLong(8);
        out.writeLong(9);
    }

    private static Bytes state() {
        ByteWriter out = new ByteWriter(256);
        out.writeInt(1);
        out.writeLong(77);
        out.writeInt(4_000);
        out.writeInt(1);
        out.writeLong(3);
        out.writeInt(1);
        out.writeInt(Acl.READ);
        text(out, "world");
        text(out, "anyone");
        znode(out, "", -1);
        znode(out, "/a", 3);
        text(out, "/");
        text(out, "BenWasHere");
        return out.toBytes();
    }

    @Test
    void stateArrivesInAnyPieces() throws Exception {
        Bytes state = state();
        Bytes data = Paths.of("data");
        for (int piece = 1; piece < state.length() + 10; piece++) {
            Received received = new Received();
            SnapshotStreamReader reader = new SnapshotStreamReader(received, 1_000);
            byte[] more = java.util.Arrays.copyOf(state.toArray(), state.length() + 5);
            int at = 0;
            while (!reader.isComplete()) {
                at += reader.accept(Bytes.wrap(more, at, Math.min(piece, more.length - at)));
            }
            assertThat(at).isEqualTo(state.length());
            assertThat(received.parts)
                    .containsExactly(
                            "77 4000",
                            new StoredZnode(Bytes.EMPTY, data, Acl.OPEN, 1, 2, 3, 4, 5, 6, 7, 8, 9),
                            new StoredZnode(Paths.of("/a"), data, Acl.READ_ONLY, 1, 2, 3, 4, 5, 6, 7, 8, 9));
        }
    }

    @Test
    void damagedStateIsRefusedOrRead() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 50_000; i++) {
            byte[] bytes = state().toArray();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                int used = new SnapshotStreamReader(new Received(), 1_000).accept(Bytes.wrap(bytes));
                assertThat(used).isLessThanOrEqualTo(bytes.length);
            } catch (MalformedBytesException expected) {
                assertThat(expected.getMessage()).isNotEmpty();
            }
        }
    }
}
