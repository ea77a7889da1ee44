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
import java.io.File;
import java.util.IdentityHashMap;
import org.slf4j.LoggerFactory;
import synod.feature.audit.AuditLogger;
import synod.server.process.TimedStep;

/**
 * Log of the server: standard output, or the outputs in the operator's own Logback configuration. A queue separates each output from the
 * callers. If an output is slow or blocked, it loses lines and the server continues. The audit log has its own queue, and passes this one.
 */
public final class Logs {
    private static final int QUEUE = 4096;
    private static final int FLUSH_MILLIS = 1000;
    private static final String CONFIGURATION = "logback.configurationFile";
    private static final String MYID = "myid";
    private static final String PATTERN = "%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0}: %msg%n";

    private Logs() {}

    /** Installs this log. */
    static void install() {
        String file = System.getProperty(CONFIGURATION);
        if (file == null) {
            installDefault();
        } else if (isMissing(file)) {
            installDefault();
            LoggerFactory.getLogger("synod")
                    .warn("logging to standard output: {} names {}, which does not exist", CONFIGURATION, file);
        } else {
            separate((LoggerContext) LoggerFactory.getILoggerFactory());
        }
    }

    /** Logback takes a URL, a resource or a file. If a name is none of them, it prints the debug lines of all libraries. */
    private static boolean isMissing(String name) {
        return !name.contains(":") && !new File(name).isFile() && ClassLoader.getSystemResource(name) == null;
    }

    private static void installDefault() {
        LoggerContext context = emptyContext();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(new Queue(context, console(context, "System.out", PATTERN), false));
        context.getLogger(AuditLogger.NAME).setLevel(Level.OFF);
        context.getLogger("io.netty").setLevel(Level.WARN);
    }

    private static LoggerContext emptyContext() {
        BareLogback.choose();
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        return context;
    }

    /** Completes a configuration and puts a queue before each output, and again whenever Logback has reloaded it. */
    static void separate(LoggerContext context) {
        complete(context);
        context.addConfigurationEventListener(event -> {
            if (event.getEventType() == ConfigurationEvent.EventType.CONFIGURATION_ENDED_SUCCESSFULLY) {
                complete(context);
            }
        });
    }

    /** Gives the id of this server to {@code %X{myid}}, which the patterns of ZooKeeper's files have. */
    static void identify(LoggerContext context, String id) {
        context.putObject(MYID, id);
        // A reload empties the context.
        context.addConfigurationEventListener(event -> context.putObject(MYID, id));
    }

    static void identify(int id) {
        identify((LoggerContext) LoggerFactory.getILoggerFactory(), Integer.toString(id));
    }

    private static void complete(LoggerContext context) {
        boolean hasOutput = new LogRoutes(context).complete(() -> console(context, "System.out", PATTERN));
        addQueues(context);
        if (!hasOutput) {
            context.getLogger("synod")
                    .warn("logging to standard output: the file in " + CONFIGURATION + " has no appender that works for"
                            + " the logger synod. Give its root an appender");
        }
    }

    private static void addQueues(LoggerContext context) {
        IdentityHashMap<Appender<ILoggingEvent>, Queue> queues = new IdentityHashMap<>();
        for (Logger logger : context.getLoggerList()) {
            for (Appender<ILoggingEvent> output : LogRoutes.outputs(logger)) {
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
        private final LoggerContext owner;
        private final Appender<ILoggingEvent> output;

        Queue(LoggerContext owner, Appender<ILoggingEvent> output, boolean showsCaller) {
            this.owner = owner;
            this.output = output;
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

        /** The audit log counts its lost lines, or refuses writes. It must see that the output is slow. */
        @Override
        protected void append(ILoggingEvent event) {
            // Each thread has its own values, and this is the thread of the caller.
            if (owner.getObject(MYID) instanceof String id) {
                owner.getMDCAdapter().put(MYID, id);
            }
            if (event.getLoggerName().equals(AuditLogger.NAME)) {
                output.doAppend(event);
            } else {
                super.append(event);
            }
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
