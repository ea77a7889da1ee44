package synod.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import synod.testkit.Await;

/** Records the log of this process until it is closed. */
public final class LoggedLines implements AutoCloseable {
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private final @Nullable Level former = root.getLevel();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    public LoggedLines() {
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        root.setLevel(Level.INFO);
        root.addAppender(lines);
    }

    public String text() {
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).collect(Collectors.joining("\n"));
    }

    public void await(String part) {
        Await.text(this::text, part);
    }

    @Override
    public void close() {
        root.detachAppender(lines);
        root.setLevel(former);
    }
}
