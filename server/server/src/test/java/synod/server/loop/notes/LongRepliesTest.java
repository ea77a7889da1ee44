package synod.server.loop.notes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ClientNote.LongReply;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

final class LongRepliesTest {
    private static final int TOO_LONG = LongReply.JAVA_MAX_BYTES + 1;

    private final LongReplies replies = new LongReplies();

    private void list(long session, int bytes) {
        replies.onNote(
                new LongReply(
                        session, Paths.of("10.0.0.7"), ClientRequest.GetChildren.class, Paths.of("/" + session), bytes),
                0);
    }

    @Test
    void onlyAQuickCloseByTheClientAfterTooManyBytesIsARefusal() {
        list(1, TOO_LONG);
        list(2, TOO_LONG - 1);
        list(3, TOO_LONG);
        list(4, TOO_LONG);
        replies.onNote(new ClientNote.ConnectionEnded(1, null), 1);
        replies.onNote(new ClientNote.ConnectionEnded(2, null), 1);
        replies.onNote(new ClientNote.ConnectionEnded(3, CloseReason.SESSION_CLOSED), 1);
        replies.onNote(new ClientNote.ConnectionEnded(4, null), TimeUnit.MINUTES.toNanos(1));
        assertThat(replies.recent(1))
                .filteredOn(entry -> entry.isRefused(1))
                .extracting(entry -> entry.text("/1"))
                .containsExactly(
                        "client at 10.0.0.7 (session 0x1) got the list of the children of /1, with 1048576 bytes");
        assertThat(replies.recent(TimeUnit.MINUTES.toNanos(11))).isEmpty();
    }

    @Test
    void clientsThatCopeDoNotDisplaceOneThatFails() {
        list(1, TOO_LONG);
        replies.onNote(new ClientNote.ConnectionEnded(1, null), 1);
        for (int session = 2; session < 100; session++) {
            list(session, TOO_LONG);
        }
        assertThat(replies.recent(1)).hasSize(LongReplies.KEPT).anyMatch(entry -> entry.isRefused(1));
    }
}
