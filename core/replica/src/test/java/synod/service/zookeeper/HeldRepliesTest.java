package synod.service.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;

final class HeldRepliesTest {
    private final List<String> calls = new ArrayList<>();

    private final class Port implements ClientPort {
        @Override
        public void reply(long connection, byte[] buffer, int offset, int length) {
            calls.add("reply");
        }

        @Override
        public void close(long connection, CloseReason reason) {
            calls.add("close");
        }

        @Override
        public void logIn(long connection, Bytes token) {
            calls.add("login");
        }

        @Override
        public void setReading(long connection, boolean on) {
            calls.add("reading");
        }

        @Override
        public void note(Note note) {
            calls.add("note");
        }
    }

    @Test
    void releasedRepliesCountForTheLimitOfUnreadReplies() {
        HeldReplies held = new HeldReplies(new Port(), 1_000, () -> calls.add("limit checked"));
        held.release(1);
        held.onWrite(7, 2);
        held.reply(7, new byte[10], 0, 10);
        assertThat(calls).isEmpty();

        held.release(Long.MAX_VALUE);

        assertThat(calls).containsExactly("reply", "limit checked");
    }
}
