package synod.bench.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import synod.bench.load.ScriptedServer;
import synod.kernel.Bytes;

class FirstAnswersTest {
    private static final Bytes PATH = LargeTree.path(0);

    @Test
    void measuresReadAndThenWrite() throws IOException, InterruptedException {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.Fault.NONE)) {
            FirstAnswers answers =
                    FirstAnswers.await(server.address(), PATH, System.nanoTime(), TimeUnit.MINUTES.toNanos(1));
            assertThat(answers.readMillis()).isPositive();
            assertThat(answers.writeMillis()).isGreaterThan(answers.readMillis());
        }
    }

    @Test
    void stopsAfterTimeLimit() throws IOException {
        // A closed listener can still accept once, and another test can take its port. This port refuses for certain.
        try (Socket taken = new Socket()) {
            taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            InetSocketAddress nobody = (InetSocketAddress) taken.getLocalSocketAddress();
            assertThatThrownBy(() ->
                            FirstAnswers.await(nobody, PATH, System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(50)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("no answer");
        }
    }
}
