package synod.service.zookeeper.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the passwords with those of ZooKeeper, which uses Java's generator. */
class ZooKeeperPasswordTest {
    @Test
    void passwordsAreThoseOfZooKeeper() {
        for (long id : new long[] {1, -1, Long.MAX_VALUE, 0x100_0000_0000_0007L, 0x7f00_1234_5678_9abcL}) {
            byte[] expected = new byte[16];
            new Random(id ^ 0xB341_5C00L).nextBytes(expected);
            assertThat(new Sessions(Sessions.ZOOKEEPER_SECRET).password(id).toArray())
                    .isEqualTo(expected);
        }
    }
}
