package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.testkit.Await;
import synod.testkit.Product;
import synod.testkit.Relay;
import synod.testkit.Shape;

/** Synod's client gives the same results with Synod and with Apache ZooKeeper. */
@Tag("full")
@ParameterizedClass
@MethodSource("servers")
class SynodClientIT extends ClusterTestCase {
    SynodClientIT(Shape shape) {
        super(shape);
    }

    static List<Shape> servers() {
        return List.of(new Shape(Product.SYNOD, 1), new Shape(Product.APACHE, 1));
    }

    private static Call<?> create(String path, CreateOptions mode) {
        return Call.create(path, null, AccessRule.OPEN, mode);
    }

    @Test
    void refusedMultiAndWatchOfAMissingZnodeWorkBelowAChroot() throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        try (Client client =
                Client.builder(Servers.parse(cluster.connectString() + root)).connect()) {
            assertThat(client.call(
                            Call.childNames("/a/b").watchedBy(event -> events.add(event.kind() + " " + event.path()))))
                    .isEmpty();
            client.createParents("/a/b", AccessRule.OPEN);
            Call<?> create = create("/a/b", CreateOptions.PERSISTENT);
            assertThatThrownBy(() -> client.call(Call.multi(List.of(create, Call.check("/", 7), Call.delete("/a/b")))))
                    .isInstanceOfSatisfying(ServerErrorException.class, refused -> {
                        assertThat(refused.code()).isEqualTo(ServerError.BAD_VERSION);
                        assertThat(refused.path()).isEqualTo("/");
                        assertThat(refused.operationIndex()).hasValue(1);
                    });
            Client.await(client.send(create), ChronoUnit.FOREVER.getDuration());
            assertThat(events).containsExactly("CREATED /a/b");
            assertThat(client.children("/a").names()).containsExactly("b");
        }
    }

    @Test
    void listenerIsWarnedBeforeTheSessionExpires() throws Exception {
        ZooKeeper witness = connect();
        List<Client.State> states = new CopyOnWriteArrayList<>();
        String lock = root + "/lock";
        try (Relay link = new Relay(
                        Servers.parse(cluster.connectString()).all().getFirst().port());
                Client client = Client.builder(Servers.parse("127.0.0.1:" + link.port()))
                        .sessionTimeout(Duration.ofSeconds(4))
                        .listener((state, _) -> states.add(state))
                        .connect()) {
            client.call(create(lock, CreateOptions.EPHEMERAL));
            link.requests().hold(true);
            Await.until(() -> witness.exists(lock, false) == null);
            assertThat(states).containsExactly(Client.State.CONNECTED, Client.State.CONNECTING);
            link.requests().hold(false);
            Await.until(() -> client.state() == Client.State.EXPIRED);
            assertThatThrownBy(() -> client.call(Call.stat(lock))).isInstanceOf(NotConnectedException.class);
            client.renewSession();
            assertThat(client.call(Call.stat(lock))).isEmpty();
        }
    }
}
