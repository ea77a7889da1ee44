package synod.cli.client;

import java.io.IOException;
import synod.cli.output.Printer;
import synod.client.Client;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;

/** Gives a command its client, its input and its output. */
public interface VerbContext {
    /** Returns the client. The first call opens the connection. */
    Client client() throws InterruptedException;

    /** Returns the servers of the ensemble. */
    Servers servers();

    /** Returns the options of the connection, which also lead to the admin port. */
    ConnectionOptions options();

    /** Returns the transport to the servers: TLS or plain TCP. */
    Transport transport();

    /** Returns the maximum wait for a reply to a four-letter command. */
    int replyTimeoutMillis();

    /** Returns the output for results. */
    Printer out();

    /** Returns the output for messages to the user. */
    Printer err();

    /** Returns true if the output is a terminal. Commands then show binary data as a hex dump, and their progress. */
    boolean isTerminal();

    /** Returns true in a shell. It prints events itself, and its session continues after the command. */
    boolean isShell();

    /**
     * Reads standard input to its end.
     *
     * @throws UsageException in a shell, which reads its commands from standard input
     */
    byte[] standardInput() throws IOException;

    /**
     * Waits for the next event of a watch. Does not work in a shell.
     *
     * @throws synod.client.NotConnectedException if the session has expired
     */
    Event awaitEvent() throws InterruptedException;
}
