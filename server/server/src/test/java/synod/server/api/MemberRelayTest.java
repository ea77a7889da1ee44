package synod.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

/** Tests of the logins that go to another member without TLS. */
@SuppressWarnings("AddressSelection") // The addresses are literals.
final class MemberRelayTest {
    private static final InetSocketAddress ANY = new InetSocketAddress(8080);
    private static final InetSocketAddress LOCAL = new InetSocketAddress("127.0.0.1", 8080);
    private static final InetSocketAddress REMOTE = new InetSocketAddress("192.0.2.1", 8080);

    @Test
    void passwordStaysOnTheMachine() {
        assertThat(MemberRelay.passedWithoutTls(LOCAL, LOCAL, false)).contains("authorization", ApiCaller.LOGIN);
        assertThat(MemberRelay.passedWithoutTls(ANY, REMOTE, true))
                .contains("authorization")
                .doesNotContain(ApiCaller.LOGIN);
        assertThatThrownBy(() -> MemberRelay.passedWithoutTls(ANY, REMOTE, false))
                .hasMessageContaining("a password does not go");
    }

    @Test
    void portOnLoopbackSendsNoTokenToAnotherMachine() {
        assertThatThrownBy(() -> MemberRelay.passedWithoutTls(LOCAL, REMOTE, true))
                .hasMessageContaining("only on loopback");
    }
}
