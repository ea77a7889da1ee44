package synod.service.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

final class RefusedSessionsTest {
    @ParameterizedTest
    @ValueSource(ints = {2, RefusedSessions.KEPT, RefusedSessions.KEPT + 1, 3 * RefusedSessions.KEPT - 1})
    void loadedTableJudgesOnlyTheRefusalsThatAServerDidNotKnow(int count) throws MalformedBytesException {
        RefusedSessions saved = new RefusedSessions();
        LongStream.rangeClosed(1, count).forEach(saved::add);
        ByteWriter out = new ByteWriter(64);
        saved.write(out);
        RefusedSessions loaded = new RefusedSessions();
        loaded.read(new ByteReader(out.toBytes()));

        assertThat(loaded.count()).isEqualTo(count);
        assertThat(loaded.mayContain(count - 1, count - 2)).isTrue();
        assertThat(loaded.mayContain(count - 1, count - 1)).isFalse();
        assertThat(loaded.mayContain(-1, 0))
                .as("a forgotten refusal can be any")
                .isEqualTo(count > RefusedSessions.KEPT);
    }
}
