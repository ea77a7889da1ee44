package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.joran.spi.JoranException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An operator's own configuration of Logback. */
final class LogsTest {
    private static final BlockingQueue<String> LINES = new LinkedBlockingQueue<>();

    private final LoggerContext context = new LoggerContext();

    /** Records the thread that would wait if the output were blocked. */
    public static final class Output extends AppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            boolean isCaller = Thread.currentThread().getName().equals(event.getThreadName());
            LINES.add(event.getMessage() + " from " + event.getCallerData()[0].getMethodName()
                    + (isCaller ? " in the caller" : " behind a queue"));
        }
    }

    private void configure() throws JoranException {
        JoranConfigurator reader = new JoranConfigurator();
        reader.setContext(context);
        reader.doConfigure(new ByteArrayInputStream("""
                <configuration>
                  <appender name="out" class="synod.server.LogsTest$Output"/>
                  <logger name="disk" additivity="false"><appender-ref ref="out"/></logger>
                  <root level="INFO"><appender-ref ref="out"/></root>
                </configuration>
                """.getBytes(StandardCharsets.UTF_8)));
    }

    private void check() throws InterruptedException {
        context.getLogger("synod").info("one");
        context.getLogger("disk").info("two");

        assertThat(LINES.poll(1, TimeUnit.MINUTES)).isEqualTo("one from check behind a queue");
        assertThat(LINES.poll(1, TimeUnit.MINUTES)).isEqualTo("two from check behind a queue");
    }

    @AfterEach
    void stop() {
        context.stop();
    }

    @Test
    void everyOutputGetsAQueueAlsoAfterAReload() throws Exception {
        context.setMDCAdapter(new LogbackMDCAdapter());
        configure();
        Logs.separate(context);
        check();

        for (int reloads = 0; reloads < 2; reloads++) {
            context.reset();
            configure();
            check();
        }
    }
}
