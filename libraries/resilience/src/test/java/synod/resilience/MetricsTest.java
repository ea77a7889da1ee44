package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The metrics stream. {@code HystrixDashboardIT} opens it in the original dashboard. */
class MetricsTest {
    private static final List<String> REQUIRED = List.of(
            "errorPercentage",
            "errorCount",
            "requestCount",
            "rollingCountCollapsedRequests",
            "rollingCountExceptionsThrown",
            "rollingCountFailure",
            "rollingCountFallbackFailure",
            "rollingCountFallbackRejection",
            "rollingCountFallbackSuccess",
            "rollingCountResponsesFromCache",
            "rollingCountSemaphoreRejected",
            "rollingCountShortCircuited",
            "rollingCountSuccess",
            "rollingCountThreadPoolRejected",
            "rollingCountTimeout",
            "rollingCountBadRequests",
            "currentConcurrentExecutionCount",
            "latencyExecute_mean",
            "latencyTotal_mean",
            "propertyValue_circuitBreakerRequestVolumeThreshold",
            "propertyValue_circuitBreakerSleepWindowInMilliseconds",
            "propertyValue_circuitBreakerErrorThresholdPercentage",
            "propertyValue_executionIsolationThreadTimeoutInMilliseconds",
            "propertyValue_executionIsolationSemaphoreMaxConcurrentRequests",
            "propertyValue_fallbackIsolationSemaphoreMaxConcurrentRequests",
            "propertyValue_metricsRollingStatisticalWindowInMilliseconds",
            "reportingHosts");
    private static final List<String> REQUIRED_FLAGS = List.of(
            "isCircuitBreakerOpen",
            "propertyValue_circuitBreakerForceOpen",
            "propertyValue_circuitBreakerForceClosed",
            "propertyValue_executionIsolationThreadInterruptOnTimeout",
            "propertyValue_requestCacheEnabled",
            "propertyValue_requestLogEnabled");

    private final Commands commands = Commands.with(new VirtualTime(1));

    private String event() {
        return new HystrixEvents(commands).current(0).get(0);
    }

    @Test
    void r15_streamShowsTheState() {
        Command<String, String> command = commands.<String, String>named("a").calls(argument -> argument);
        assertThat(event()).contains("\"isCircuitBreakerOpen\":false", "\"state\":\"CLOSED\"");
        Breakers.open(command);
        assertThat(event()).contains("\"isCircuitBreakerOpen\":true", "\"state\":\"OPEN\"");
    }

    @Test
    void r44_eventsHaveAllFieldsBeforeTheFirstCall() {
        Command<String, String> command =
                commands.<String, String>named("users.read").calls(argument -> argument);
        for (Runnable state : List.<Runnable>of(() -> {}, () -> Breakers.open(command))) {
            state.run();
            assertThat(event())
                    .contains("\"name\":\"users.read\"", "\"group\":\"users\"", "\"latencyExecute\":{\"0\":0,");
            assertThat(REQUIRED).allSatisfy(name -> assertThat(event()).containsPattern("\"" + name + "\":[0-9]+[,}]"));
            assertThat(REQUIRED_FLAGS)
                    .allSatisfy(name -> assertThat(event()).containsPattern("\"" + name + "\":(true|false),"));
        }
    }

    @Test
    void r47_errorPercentageFollowsHystrix() {
        Command<Integer, Integer> command = commands.<Integer, Integer>named("mixed")
                .calls(argument -> {
                    switch (argument) {
                        case 0 -> throw new IOException("lost");
                        case 1 -> throw new TimeoutException();
                        case 2 -> throw new BadRequestException("wrong");
                        default -> {
                            return argument;
                        }
                    }
                });
        for (int i = 0; i < 10; i++) {
            try {
                assertThat(command.get(i)).isEqualTo(i);
            } catch (CommandException e) {
                assertThat(i).isLessThan(3);
            }
        }
        // 2 errors and 7 successes. A bad request counts on neither side.
        assertThat(event()).contains("\"errorPercentage\":22,\"errorCount\":2,\"requestCount\":9,");
    }

    private static HttpURLConnection open(MetricsServer server) throws IOException {
        URI address = URI.create("http://127.0.0.1:" + server.address().getPort() + "/hystrix.stream?delay=100");
        return (HttpURLConnection) address.toURL().openConnection();
    }

    @Test
    void r48_sixthReaderIsRefused() throws Exception {
        List<HttpURLConnection> readers = new ArrayList<>();
        try (MetricsServer server =
                MetricsServer.start(commands, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            for (int i = 0; i < 5; i++) {
                readers.add(open(server));
                assertThat(readers.get(i).getResponseCode()).isEqualTo(200);
            }
            assertThat(open(server).getResponseCode()).isEqualTo(503);
            assertThat(readers.get(0).getContentType()).isEqualTo("text/event-stream;charset=UTF-8");
            readers.forEach(HttpURLConnection::disconnect);
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("full")
    void r48_readerThatStopsIsCutOff() throws Exception {
        // One event contains the name five times. It is longer than the buffers of both sockets, so its write cannot
        // end.
        int nameBytes = 3_000_000;
        commands.<String, String>named("n".repeat(nameBytes)).calls(argument -> argument);
        VirtualTime clock = new VirtualTime(1);
        try (MetricsServer server = MetricsServer.start(
                        commands, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), clock);
                Socket reader = new Socket()) {
            reader.setReceiveBufferSize(65_536);
            reader.connect(server.address());
            reader.getOutputStream()
                    .write("GET /hystrix.stream HTTP/1.1\r\nHost: test\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            InputStream in = reader.getInputStream();
            assertThat(in.readNBytes(1_000)).hasSize(1_000);
            clock.advance(Duration.ofSeconds(5));
            assertThat(in.readNBytes(5 * nameBytes).length)
                    .as("bytes until the end of the stream")
                    .isLessThan(5 * nameBytes);
        }
    }

    @Test
    void r49_streamWithoutCommandsIsNotSilent() throws Exception {
        try (MetricsServer server =
                MetricsServer.start(commands, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            HttpURLConnection reader = open(server);
            BufferedReader lines =
                    new BufferedReader(new InputStreamReader(reader.getInputStream(), StandardCharsets.UTF_8));
            for (int i = 0; i < 3; i++) {
                assertThat(lines.readLine()).isEqualTo("ping: ");
                assertThat(lines.readLine()).isEmpty();
            }
            reader.disconnect();
        }
    }

    @Test
    void r50_namesCannotEndAStringOrATag() {
        commands.<String, String>named("a.\"b\"/<中>\\").calls(argument -> argument);
        assertThat(event()).contains("\"name\":\"a.＂b＂/＜中＞＼\"", "\"synod\":{\"name\":\"a.\\\"b\\\"/<中>\\\\\"");
    }
}
