package synod.server;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ConfigurationEvent;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.slf4j.LoggerFactory;
import synod.server.process.TimedStep;

/**
 * Log of the server: standard output, or the outputs in the operator's own Logback configuration. A queue separates each output from the
 * callers. If an output is slow or blocked, it loses lines and the server continues.
 */
public final class Logs {
    private static final int QUEUE = 4096;
    private static final int FLUSH_MILLIS = 1000;

    private Logs() {}

    /** Installs this log. */
    static void install() {
        if (System.getProperty("logback.configurationFile") != null) {
            separate((LoggerContext) LoggerFactory.getILoggerFactory());
            return;
        }
        LoggerContext context = emptyContext();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(new Queue(
                context,
                console(context, "System.out", "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0}: %msg%n"),
                false));
        context.getLogger("io.netty").setLevel(Level.WARN);
    }

    private static LoggerContext emptyContext() {
        BareLogback.choose();
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        return context;
    }

    /** Puts a queue before each output of a configuration, and again whenever Logback has reloaded it. */
    static void separate(LoggerContext context) {
        addQueues(context);
        context.addConfigurationEventListener(event -> {
            if (event.getEventType() == ConfigurationEvent.EventType.CONFIGURATION_ENDED_SUCCESSFULLY) {
                addQueues(context);
            }
        });
    }

    private static void addQueues(LoggerContext context) {
        IdentityHashMap<Appender<ILoggingEvent>, Queue> queues = new IdentityHashMap<>();
        for (Logger logger : context.getLoggerList()) {
            List<Appender<ILoggingEvent>> outputs = new ArrayList<>();
            logger.iteratorForAppenders().forEachRemaining(outputs::add);
            for (Appender<ILoggingEvent> output : outputs) {
                if (!(output instanceof Queue)) {
                    // The pattern in ZooKeeper's own file shows the class and the line of the caller.
                    Queue queue = queues.computeIfAbsent(output, same -> new Queue(context, same, true));
                    logger.detachAppender(output);
                    logger.addAppender(queue);
                }
            }
        }
    }

    private static final class Queue extends AsyncAppender {
        Queue(LoggerContext owner, Appender<ILoggingEvent> output, boolean showsCaller) {
            setContext(owner);
            setName("queue of " + output.getName());
            setQueueSize(QUEUE);
            setNeverBlock(true);
            // Keep INFO lines while the queue has room; Logback would drop them at 80 %.
            setDiscardingThreshold(0);
            setMaxFlushTime(FLUSH_MILLIS);
            setIncludeCallerData(showsCaller);
            addAppender(output);
            start();
        }
    }

    /** Installs the log of a command instead: only warnings, on standard error, so that its output has nothing else. */
    public static void installForCommand() {
        LoggerContext context = emptyContext();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(console(context, "System.err", "synod: %msg%n"));
    }

    private static ConsoleAppender<ILoggingEvent> console(LoggerContext context, String target, String pattern) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern(pattern);
        encoder.start();
        ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setTarget(target);
        console.setEncoder(encoder);
        console.start();
        return console;
    }

    /** Writes the waiting lines, for at most two seconds. Logback itself can block here, when it prints its status. */
    static void flush() {
        TimedStep.run("synod-log-end", ((LoggerContext) LoggerFactory.getILoggerFactory())::stop, 2L * FLUSH_MILLIS);
    }
}
