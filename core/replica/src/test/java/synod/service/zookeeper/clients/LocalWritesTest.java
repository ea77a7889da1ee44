package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.service.zookeeper.commands.RequestWriter;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.session.RefusedSessions;

/** The writes of a local session are withdrawn with their connection. */
final class LocalWritesTest extends SessionFixture {
    private static final PasswordHash PASSWORD = new PasswordHash(3, 4);

    private final ClientState client = connectLocal();
    private final LocalWrites writes = new LocalWrites(client, PASSWORD);

    @Test
    void withdrawalIsWantedOnceTheConnectionHasEnded() {
        assertThat(writes.isWanted()).isFalse();
        connections.clients().onGone(client.id);
        assertThat(writes.isWanted()).isTrue();
    }

    @Test
    void replacementIsAnImpossibleMoveOfTheTaggedSession() {
        ByteWriter expected = new ByteWriter(64);
        RequestWriter.moveSession(expected, client.session, TIMEOUT_MILLIS, PASSWORD, -1);
        ByteWriter out = new ByteWriter(64);
        writes.writeReplacement(out);
        assertThat(out.toBytes()).isEqualTo(expected.toBytes());
        assertThat(writes.tag()).isEqualTo(RefusedSessions.tagOf(client.session, PASSWORD));
    }
}
