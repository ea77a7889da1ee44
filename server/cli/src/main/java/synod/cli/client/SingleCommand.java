package synod.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import synod.cli.output.Printer;
import synod.client.Client;
import synod.client.Event;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.client.Transport;

/** Context of a single command: a session that ends with the command. */
public final class SingleCommand implements VerbContext, AutoCloseable {
    /** If the output is slower than the events, further ones wait in the client, which reports an overflow. */
    private static final int MAX_NOTICES = 1_000;

    private final ConnectionOptions options;
    private final InputStream in;
    private final Printer out;
    private final Printer err;
    private final boolean isTerminal;
    private final BlockingQueue<Notice> notices = new LinkedBlockingQueue<>(MAX_NOTICES);
    private @Nullable Client client;

    /** Event, or the reason why no more events can arrive. */
    private record Notice(@Nullable Event event, String end) {}

    public SingleCommand(
            ConnectionOptions options, InputStream in, OutputStream out, OutputStream err, boolean isTerminal) {
        this.options = options;
        this.in = in;
        this.out = new Printer(out);
        this.err = new Printer(err);
        this.isTerminal = isTerminal;
    }

    @Override
    public Client client() throws InterruptedException {
        Client known = client;
        if (known == null) {
            try {
                // No command writes under the protection of an ephemeral znode, and awaitEvent reports an expiry.
                known = options.builder(options.servers())
                        .listener(new Listener())
                        .renewExpiredSessions()
                        .connect();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            client = known;
            // After Ctrl-C the session ends too, and the server deletes its ephemeral znodes.
            Runtime.getRuntime().addShutdownHook(new Thread(known::close, "synod-close"));
        }
        return known;
    }

    @Override
    public Servers servers() {
        return options.servers();
    }

    @Override
    public ConnectionOptions options() {
        return options;
    }

    @Override
    public Transport transport() {
        return options.transport();
    }

    @Override
    public int replyTimeoutMillis() {
        return options.replyTimeoutMillis();
    }

    @Override
    public Printer out() {
        return out;
    }

    @Override
    public Printer err() {
        return err;
    }

    @Override
    public boolean isTerminal() {
        return isTerminal;
    }

    @Override
    public boolean isShell() {
        return false;
    }

    @Override
    public byte[] standardInput() throws IOException {
        return InputLimit.ofRequest().read("the standard input", in);
    }

    @Override
    public Event awaitEvent() throws InterruptedException {
        Notice next = notices.take();
        Event event = next.event();
        if (event == null) {
            throw new NotConnectedException(next.end());
        }
        return event;
    }

    @Override
    public void close() {
        try {
            out.flush();
        } finally {
            if (client != null) {
                client.close();
            }
            err.flush();
        }
    }

    private final class Listener implements Client.Listener {
        @Override
        public void onEvent(Event event) {
            put(new Notice(event, ""));
        }

        private void put(Notice notice) {
            try {
                notices.put(notice);
            } catch (InterruptedException e) {
                throw new IllegalStateException("nothing interrupts the threads of the client", e);
            }
        }

        @Override
        public void onState(Client.State state, String detail) {
            if (state == Client.State.EXPIRED) {
                put(new Notice(null, detail));
            } else if (state == Client.State.CONNECTING) {
                err.line("synod: " + detail + "; reconnecting");
                err.flush();
            }
        }
    }
}
