package synod.server.peers;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.SocketChannel;
import java.util.concurrent.Executor;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.LoginPacket;
import synod.replica.wire.quorum.LoginPacket.Status;
import synod.server.security.PeerExchange;

/** Logs in at a server that this one has dialled. That server must prove its identity too. */
final class DialledLogin extends LoginGate {
    private String address = "";

    /** True after the other server has reported success. */
    private boolean isAccepted;

    DialledLogin(PeerGuard guard, SocketChannel channel, PeerExchange exchange, Executor threads) {
        super(guard, channel, exchange, threads);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        address = String.valueOf(channel.remoteAddress());
        super.channelActive(context);
        evaluate(Bytes.EMPTY);
    }

    @Override
    void advance() throws MalformedBytesException {
        LoginPacket packet = takePacket();
        if (packet == null) {
            return;
        }
        isAccepted = packet.status() == Status.SUCCEEDED;
        if (packet.status() == Status.FAILED) {
            offload(exchange::onRefused);
            fail("it has refused the login, and its log has the reason. Compare the JAAS configurations");
        } else if (isAccepted && exchange.isComplete()) {
            pass(Bytes.EMPTY);
        } else {
            evaluate(packet.token());
        }
    }

    @Override
    void onAnswer(Bytes answer) {
        if (!isAccepted) {
            send(Status.CONTINUES, answer);
        } else if (exchange.isComplete()) {
            pass(Bytes.EMPTY);
        } else {
            fail("it has reported success without proving its identity");
        }
    }

    @Override
    void onSilence(boolean isClosed) {
        if (!isClosed) {
            fail("the login has not finished within " + LOGIN_MILLIS + " ms. Check that server, and the KDC if any");
        } else if (isAccepted) {
            // At the election port, the server with the higher number closes the connection after the login.
            close();
        } else {
            fail("it has closed the connection. It needs quorum.auth.enableSasl=true and a release with SASL between"
                    + " servers. Until then, set quorum.auth.learnerRequireSasl and serverRequireSasl to false here");
        }
    }

    @Override
    String failure() {
        return "cannot log in at the server at " + address;
    }
}
