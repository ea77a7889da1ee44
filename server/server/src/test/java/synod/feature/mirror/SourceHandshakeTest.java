package synod.feature.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the request with which a mirror opens its link. */
final class SourceHandshakeTest {
    /** Names of containers often have an underscore, which {@link java.net.URI} does not accept in a host. */
    @ParameterizedTest
    @ValueSource(strings = {"db1:8080", "site_db_1:8080", "[::1]:8080"})
    void requestNamesTheHost(String address) {
        SourceHandshake handshake = new SourceHandshake(
                SourceAddress.parse(address), "bearer:x", (_, _) -> {}, new LinkRelay(Runnable::run));
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel added) {
                handshake.addTo(added);
            }
        });
        ByteBuf request = channel.readOutbound();

        assertThat(request).isNotNull();
        assertThat(request.toString(StandardCharsets.UTF_8)).contains("GET /mirror ", "host: " + address);
        assertThat(request.release()).isTrue();
        assertThat(channel.finishAndReleaseAll()).isFalse();
    }
}
