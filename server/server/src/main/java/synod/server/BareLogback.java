package synod.server;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LogbackServiceProvider;

/** Logback without its search for a configuration, which takes a twentieth of a start. {@link Logs} adds the outputs. */
public final class BareLogback extends LogbackServiceProvider {
    /** Lets SLF4J use this class, unless it has begun already or the operator has chosen another one. */
    static void choose() {
        System.getProperties().putIfAbsent("slf4j.provider", BareLogback.class.getName());
        // Otherwise SLF4J reports the choice on standard error.
        System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
    }

    @Override
    public void initialize() {
        LoggerContext context = (LoggerContext) getLoggerFactory();
        context.setMDCAdapter(getMDCAdapter());
        context.start();
    }
}
