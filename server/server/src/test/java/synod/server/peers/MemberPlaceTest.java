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
        return accepts(ownLine, 1);
    }

    private boolean accepts(HostPort ownLine, int listener) throws MalformedBytesException {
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
                        new PeerHello.Place(listener, MemberPlace.nameOf(ownLine), true))
                .encode(out);
        return place.isMember(PeerHello.decode(new ByteReader(out.toBytes())), HOST, HOST);
    }

    @Test
    void memberAheadOfItsNameNeedsEveryPartOfTheProof() throws Exception {
        List<InetSocketAddress> last = List.of(new InetSocketAddress(InetAddress.getByName("192.0.2.3"), 2888));
        int here = MemberPlace.checksum(new InetSocketAddress(HOST, 2888));
        place.onLookedUp(MEMBER, PeerNames.Outcome.MISSING, last);
        assertThat(accepts(MEMBER, here)).as("before an attempt to connect").isFalse();

        place.onDialBegun();
        place.onDialFailed();
        assertThat(accepts(MEMBER, here)).isTrue();
        assertThat(accepts(new HostPort("staging3", 2888), here)).isFalse();
        assertThat(accepts(MEMBER, MemberPlace.checksum(new InetSocketAddress(2888))))
                .as("a copy that listens everywhere")
                .isFalse();

        for (PeerNames.Outcome outcome : List.of(PeerNames.Outcome.UNKNOWN, PeerNames.Outcome.FOUND)) {
            place.onLookedUp(MEMBER, outcome, last);
            assertThat(accepts(MEMBER, here)).as(outcome.name()).isFalse();
        }

        place.onDialBegun();
        place.onProved(2);
        place.onDialFailed();
        place.onLookedUp(MEMBER, PeerNames.Outcome.MISSING, last);
        assertThat(accepts(MEMBER, here)).as("the member has answered").isFalse();
    }

    @Test
    void nameIsEnoughOnlyWhileItWasNeverResolved() throws MalformedBytesException {
        assertThat(accepts(MEMBER)).as("before a lookup").isFalse();

        place.onLookedUp(MEMBER, PeerNames.Outcome.UNKNOWN, List.of());
        assertThat(accepts(MEMBER)).isTrue();
        assertThat(accepts(new HostPort("staging3", 2888))).isFalse();

        place.onLookedUp(MEMBER, PeerNames.Outcome.FOUND, List.of(new InetSocketAddress(HOST, 2888)));
        place.onLookedUp(MEMBER, PeerNames.Outcome.UNKNOWN, List.of());
        assertThat(accepts(MEMBER)).isFalse();
    }
}
