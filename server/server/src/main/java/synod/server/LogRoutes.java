package synod.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import synod.feature.audit.AuditLogger;

/** Completes an operator's configuration of Logback, so that the lines of the server arrive where the operator expects them. */
final class LogRoutes {
    /** The loggers whose names do not begin with {@code synod}. They keep these names, because configurations may use them. */
    static final List<String> PARTS =
            List.of("admin", "audit", "backup", "clients", "disk", "limits", "locks", "mirror", "peers", "sasl", "tls");

    private static final String SERVER = "synod";

    private static final String ZOOKEEPER = "org.apache.zookeeper.server";

    /** ZooKeeper's loggers whose lines come from one of the parts here. */
    private static final List<Map.Entry<String, String>> COUNTERPARTS = List.of(
            Map.entry("admin", ZOOKEEPER + ".admin"),
            Map.entry("clients", ZOOKEEPER + ".NIOServerCnxn"),
            Map.entry("disk", ZOOKEEPER + ".persistence"),
            Map.entry("peers", ZOOKEEPER + ".quorum"),
            Map.entry("sasl", ZOOKEEPER + ".auth"));

    private final LoggerContext context;

    LogRoutes(LoggerContext context) {
        this.context = context;
    }

    /**
     * Completes the present configuration.
     *
     * @param fallback creates the output for a configuration that has none for the server
     * @return false if that output was needed
     */
    boolean complete(Supplier<Appender<ILoggingEvent>> fallback) {
        keepAuditOnStandardOutputUnlessRouted();
        COUNTERPARTS.forEach(pair -> followZooKeeper(pair.getKey(), List.of(pair.getValue())));
        followZooKeeper(SERVER, List.of(ZOOKEEPER, "org.apache.zookeeper", "org.apache"));
        List<Logger> chain = chain(SERVER);
        boolean hasOutput = hasOutput(chain);
        if (!hasOutput) {
            chain.get(chain.size() - 1).addAppender(fallback.get());
            Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
            // This is Logback's level if the configuration names none.
            if (Level.DEBUG.equals(root.getLevel())) {
                root.setLevel(Level.INFO);
            }
        }
        PARTS.forEach(name -> follow(context.getLogger(name), context.getLogger(SERVER)));
        return hasOutput;
    }

    /** Gives a logger the settings of ZooKeeper's, nearest first. With outputs of its own, it takes only a level, or lines would repeat. */
    private void followZooKeeper(String name, List<String> counterparts) {
        Logger own = context.getLogger(name);
        boolean hasOutputs = !outputs(own).isEmpty();
        for (String counterpart : counterparts) {
            if (hasOutputs) {
                followLevel(own, context.getLogger(counterpart));
            } else {
                follow(own, context.getLogger(counterpart));
            }
        }
    }

    /** Gives a logger the settings that it would inherit if it were below another one. */
    private static void follow(Logger child, Logger parent) {
        followLevel(child, parent);
        if (child.isAdditive()) {
            outputs(parent).forEach(child::addAppender);
            child.setAdditive(parent.isAdditive());
        }
    }

    private static void followLevel(Logger child, Logger parent) {
        if (child.getLevel() == null) {
            child.setLevel(parent.getLevel());
        }
    }

    /** The settings of the root alone do not count: its level or its pattern was not chosen for audit lines. */
    private void keepAuditOnStandardOutputUnlessRouted() {
        List<Logger> chain = chain(AuditLogger.NAME);
        boolean isNamed = chain.stream()
                .filter(logger -> !logger.getName().equals(Logger.ROOT_LOGGER_NAME))
                .anyMatch(
                        logger -> logger.getLevel() != null || !outputs(logger).isEmpty());
        if (!isNamed || !hasOutput(chain)) {
            chain.get(0).setLevel(Level.OFF);
        }
    }

    /** Returns a logger and those of its ancestors that get its lines. */
    private List<Logger> chain(String name) {
        List<Logger> chain = new ArrayList<>();
        for (String rest = name; ; rest = rest.substring(0, Math.max(0, rest.lastIndexOf('.')))) {
            Logger logger = context.getLogger(rest.isEmpty() ? Logger.ROOT_LOGGER_NAME : rest);
            chain.add(logger);
            if (rest.isEmpty() || !logger.isAdditive()) {
                return chain;
            }
        }
    }

    /** An output whose file cannot be opened has not started. */
    private static boolean hasOutput(List<Logger> chain) {
        return chain.stream().flatMap(logger -> outputs(logger).stream()).anyMatch(Appender::isStarted);
    }

    static List<Appender<ILoggingEvent>> outputs(Logger logger) {
        List<Appender<ILoggingEvent>> outputs = new ArrayList<>();
        logger.iteratorForAppenders().forEachRemaining(outputs::add);
        return outputs;
    }
}
