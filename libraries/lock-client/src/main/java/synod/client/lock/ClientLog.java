package synod.client.lock;

import org.jspecify.annotations.Nullable;

/** The log of the library. It is a class of its own, so that a short-lived program without warnings never starts the logging system. */
final class ClientLog {
    private static final System.Logger LOG = System.getLogger("synod.lock");

    private ClientLog() {}

    static void warn(String text, @Nullable Throwable cause) {
        LOG.log(System.Logger.Level.WARNING, text, cause);
    }
}
