package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.it.conformance.Requests.createZnode;
import static synod.it.conformance.Requests.isThere;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.time.Duration;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.proto.ConnectResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.cluster.RawClient;
import synod.testkit.Shape;

/** Tests of sessions after a restart of their server. */
@Tag("full")
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#standalone")
class RestartIT extends ConformanceTestCase {
    RestartIT(Shape shape) {
        super(shape);
    }

    private void start() {
        server().start();
        cluster.awaitServing();
    }

    @Test
    void item019SessionsAndEphemeralsSurviveARestart() throws IOException {
        try (RawClient before = new RawClient(server())) {
            ConnectResponse session = before.handshake(10_000);
            createZnode(before, root + "/e", CreateMode.EPHEMERAL);
            server().kill();
            start();
            try (RawClient after = new RawClient(server())) {
                assertThat(after.handshake(10_000, session.getSessionId(), session.getPasswd()))
                        .isEqualTo(session);
                assertThat(Requests.stat(after, root + "/e").getEphemeralOwner())
                        .isEqualTo(session.getSessionId());
            }
        }
    }

    @Test
    void item020TimeoutStartsAgainAfterARestart() throws IOException {
        int timeout = 4 * TICK_MILLIS;
        try (RawClient before = new RawClient(server())) {
            before.handshake(timeout);
            createZnode(before, root + "/e", CreateMode.EPHEMERAL);
            server().kill();
        }
        long started = System.nanoTime();
        start();
        try (RawClient witness = raw()) {
            await("the session without a client expires")
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> !isThere(witness, root + "/e"));
        }
        assertThat(Duration.ofNanos(System.nanoTime() - started)).isGreaterThanOrEqualTo(Duration.ofMillis(timeout));
    }
}
