package synod.feature.console;

import io.netty.channel.ChannelHandler;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/** The web console of one HTTP port: its files, and the logins of browsers. For the thread of the HTTP server. */
final class WebConsole {
    private final ConsoleFiles files;
    private final Set<String> readingPaths;
    private final BrowserLogins logins = new BrowserLogins();
    private final LoginLinks links;
    private final Executor background;
    private final BiConsumer<String, Runnable> share;

    /**
     * Creates the console.
     *
     * @param commands the path before the names of the commands
     * @param background runs tasks that read files
     * @param share see {@link SharedLogins#share}
     */
    WebConsole(Path tokenFile, String commands, Executor background, BiConsumer<String, Runnable> share) {
        this.files = new ConsoleFiles(WebConsole.class.getClassLoader(), commands);
        this.readingPaths = Set.of("/doctor", commands + "/members", commands + "/mirrors", commands + "/flow");
        this.links = new LoginLinks(tokenFile);
        this.background = background;
        this.share = share;
    }

    /** Ends the logins that are too old. Call it regularly, so that their streams end too. */
    void endExpiredLogins() {
        logins.endExpired(System.nanoTime());
    }

    /** Returns the handler for a new connection. */
    ChannelHandler newHandler() {
        return new BrowserHandler(files, readingPaths, logins, links, background, share);
    }
}
