package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerList;
import synod.server.config.Ensemble;

final class OwnAddressTest {
    private static String members(String own) {
        return "server.1=" + own + ":3888:participant\nserver.11=proxy:7000:3888:participant\n";
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0:2888, a:2888, a:2888, 0.0.0.0:2888",
        "0.0.0.0:2888, 0.0.0.0:2888, proxy:7000, 0.0.0.0:2888",
        "[::]:2888, proxy:7000, proxy:7001, [::]:2888",
        "0.0.0.0:2888, a:2888, a:2999, 0.0.0.0:2999",
        "a:2888, a:2888, b:2999, b:2999"
    })
    void serverCanListenAtTheLineThatItWrites(String configured, String first, String later, String written) {
        OwnAddress address =
                new OwnAddress(new Ensemble(NodeId.of(1), ServerList.parse(members(configured)), false, 0));
        address.keptIn(members(first), ServerList.parse(members(first)));

        assertThat(address.keptIn(members(later), ServerList.parse(members(later))))
                .isEqualTo(members(written));
    }
}
