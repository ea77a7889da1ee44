package synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ServersTest {
    @Test
    void parsesAddresses() {
        assertThat(Servers.parse("a:1, b ,[::1]:3,[::1]").all())
                .containsExactly(
                        new Servers.Address("a", 1),
                        new Servers.Address("b", 2181),
                        new Servers.Address("::1", 3),
                        new Servers.Address("::1", 2181));
    }

    @Test
    void parsesItsOwnText() {
        Servers servers = Servers.parse("a:1,[::1]:3");
        assertThat(servers).hasToString("a:1,[::1]:3");
        assertThat(Servers.parse(servers.toString())).isEqualTo(servers);
    }

    @Test
    void parsesAChrootAfterTheLastAddress() {
        Servers servers = Servers.parse("a:1,[::1]/solr/x:1,y");
        assertThat(servers.chroot()).isEqualTo("/solr/x:1,y");
        assertThat(servers).hasToString("a:1,[::1]:2181/solr/x:1,y");
        assertThat(Servers.parse("a:1/").requireNoChroot("a test")).isEqualTo(Servers.parse("a:1"));
        assertThatThrownBy(() -> Servers.parse("a:1/solr").requireNoChroot("a test"))
                .hasMessage("a test cannot use a chroot: remove /solr from a:1/solr");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:1/solr/", "a:1//solr", "a:1/solr/../x", "a:1/\u0001"})
    void refusesAnInvalidChroot(String text) {
        assertThatThrownBy(() -> Servers.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is not a valid path");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":2181", "a:", "a:b", "a:0", "a:65536", "a:1,", "::1:2181", "/chroot", "a:/chroot"})
    void refusesOtherFormats(String text) {
        assertThatThrownBy(() -> Servers.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is not host:port");
    }
}
