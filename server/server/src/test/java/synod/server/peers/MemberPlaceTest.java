package synod.server.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerHello;

final class MemberPlaceTest {
    private static final HostPort MEMBER = new HostPort("db3", 2888);
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final MemberPlace place = new MemberPlace();

    private boolean accepts(HostPort ownLine) throws MalformedBytesException {
        ByteWriter out = new ByteWriter(PeerHello.LENGTH);
        new PeerHello(
                        FeatureLevel.SUPPORTED,
                        0,
                        0,
                        NodeId.of(3),
                        NodeId.of(1),
                        List.of(),
                        0,
                        1,
                        0,
                        PeerHello.Start.NONE,
                        PeerHello.Start.NONE,
                        new PeerHello.Place(1, MemberPlace.nameOf(ownLine), true))
                .encode(out);
        return place.isMember(PeerHello.decode(new ByteReader(out.toBytes())), HOST, HOST);
    }

    @Test
    void nameIsEnoughOnlyWhileItWasNeverResolved() throws MalformedBytesException {
        assertThat(accepts(MEMBER)).as("before a lookup").isFalse();

        place.onLookedUp(MEMBER, List.of());
        assertThat(accepts(MEMBER)).isTrue();
        assertThat(accepts(new HostPort("staging3", 2888))).isFalse();

        place.onLookedUp(MEMBER, List.of(new InetSocketAddress(HOST, 2888)));
        place.onLookedUp(MEMBER, List.of());
        assertThat(accepts(MEMBER)).isFalse();
    }
}
