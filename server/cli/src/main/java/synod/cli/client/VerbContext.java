package synod.cli.client;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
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

    /**
     * Refuses a chroot, and names the connect string to use instead.
     *
     * @param reason the start of the message
     * @throws UsageException if the connect string has a chroot
     */
    default void requireNoChroot(String reason) {
        Servers servers = servers();
        if (!servers.chroot().isEmpty()) {
            throw new UsageException(reason + ": connect without the chroot, using --server "
                    + new Servers(servers.all()) + ", and begin the path with " + servers.chroot());
        }
    }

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

    /** Prints that a command is accepted, but will probably not do what the user has meant. */
    default void warn(String text) {
        err().line((isShell() ? "" : "synod: ") + "warning: " + text);
    }

    /** Returns the znode at which relative paths begin; null if there is none, as before the first {@code cd} of a shell. */
    default @Nullable String directory() {
        return null;
    }

    /**
     * Returns the valid, absolute form of a path that the user has typed.
     *
     * @param typed null for the {@link #directory}, or else the root
     * @throws UsageException if the path is invalid
     */
    default String path(@Nullable String typed) {
        String directory = directory();
        if (typed == null) {
            return directory == null ? "/" : directory;
        }
        return ShellPaths.checked(ShellPaths.resolved(directory, typed));
    }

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
