package synod.server.peers;

import io.netty.channel.socket.SocketChannel;
import java.util.concurrent.Executor;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.ElectionHello;
import synod.replica.wire.quorum.LoginPacket;
import synod.replica.wire.quorum.LoginPacket.Status;
import synod.server.security.PeerLogins;
import synod.server.security.TlsOrPlain;

/** Checks the login of a server that has connected. Its first bytes show if it tries one. */
final class AcceptedLogin extends LoginGate {
    private final boolean isRequired;
    private final boolean isElection;
    private final String address;

    /** At the election port, the hello. The next handler receives it after the login. */
    private Bytes hello = Bytes.EMPTY;

    private boolean hasBegun;

    AcceptedLogin(PeerGuard guard, SocketChannel channel, PeerLogins logins, Executor threads, PeerGuard.Port port) {
        super(guard, channel, logins.accept(port == PeerGuard.Port.PEER), threads);
        this.isRequired = logins.settings().isRequired();
        this.isElection = port == PeerGuard.Port.ELECTION;
        this.address = PeerGuard.remoteHost(channel);
    }

    @Override
    void advance() throws MalformedBytesException {
        if (isElection && hello.length() == 0 && !takeHello()) {
            return;
        }
        if (!hasBegun) {
            if (unread().length() < LoginPacket.MAGIC_BYTES) {
                return;
            }
            if (!LoginPacket.isAtStartOf(unread())) {
                onNoLogin();
                return;
            }
            hasBegun = true;
        }
        LoginPacket packet = takePacket();
        if (packet != null) {
            evaluate(packet.token());
        }
    }

    private boolean takeHello() throws MalformedBytesException {
        ElectionHello read = ElectionHello.read(unread());
        if (read == null) {
            return false;
        }
        if (read.length() > unread().length()) {
            throw new MalformedBytesException("its address is not in UTF-8");
        }
        hello = read.encoded();
        skip(read.length());
        return true;
    }

    private void onNoLogin() {
        if (!isRequired) {
            pass(hello);
        } else if (unread().length() > 0 && TlsOrPlain.isTls(unread().toArray()[0])) {
            fail("it uses TLS, and this server does not. Set sslQuorum to the same value on all servers");
        } else {
            fail("it has not tried one. Set quorum.auth.learnerRequireSasl=true there, or"
                    + " quorum.auth.serverRequireSasl=false here while SASL is switched on");
        }
    }

    @Override
    void onAnswer(Bytes answer) {
        if (exchange.isComplete()) {
            channel.attr(PeerGuard.OTHER_HOST).set(exchange.stranger());
            send(Status.SUCCEEDED, answer);
            pass(hello);
        } else {
            send(Status.CONTINUES, answer);
        }
    }

    @Override
    void onSilence(boolean isClosed) {
        if (!hasBegun && hello.length() > 0) {
            // A server with a lower number sends only its hello, to ask for a connection.
            onNoLogin();
        } else if (hasBegun && !isClosed) {
            fail("it has not finished within " + LOGIN_MILLIS + " ms");
        } else {
            close();
        }
    }

    @Override
    void fail(String reason) {
        if (hasBegun) {
            send(Status.FAILED, Bytes.EMPTY);
        }
        super.fail(reason);
    }

    @Override
    String failure() {
        return "refused a server at " + address + " without a valid SASL login";
    }
}
