package synod.it.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import synod.resilience.Command;
import synod.resilience.CommandBuilder;
import synod.resilience.Commands;
import synod.resilience.MetricsServer;
import synod.resilience.VirtualTime;

/** Opens the metrics stream in the Hystrix dashboard 1.5.18 and in that of Spring. They draw no tile for an incomplete event. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HystrixDashboardIT {
    /** The clock stands still, so the counters stay in their window of 10 seconds. */
    private final Commands commands = Commands.with(new VirtualTime(1));

    @AutoClose
    private Browser browser;

    @BeforeAll
    void startBrowser(@TempDir Path folder) throws Exception {
        browser = Browser.start(folder);
    }

    @BeforeAll
    void makeCalls() {
        Command<String, String> closed =
                commands.<String, String>named("closed").calls(argument -> argument);
        Command<String, String> open = commands.<String, String>named("open").calls(argument -> {
            throw new IOException("connection lost");
        });
        for (int i = 0; i < 30; i++) {
            assertThat(closed.get("x")).isEqualTo("x");
            assertThatThrownBy(() -> open.get("x")).hasMessageStartingWith("open: ");
        }
        reject(commands.named("full"), 17);
        reject(commands.<String, String>named("threads").onOwnThread(), 23);
        commands.<String, String>named("files.a/b-中文").calls(argument -> argument);
        commands.<String, String>named("it's \"a\" <b>").onOwnThread().calls(argument -> argument);
    }

    /** Calls a command while another call has its only permit. */
    private static void reject(CommandBuilder<String, String> builder, int calls) {
        List<Command<String, String>> self = new ArrayList<>();
        self.add(builder.maxConcurrent(1).calls(argument -> {
            for (int i = 0; i < calls; i++) {
                assertThatThrownBy(() -> self.get(0).get("x")).hasMessageContaining("too many calls");
            }
            return argument;
        }));
        assertThat(self.get(0).get("x")).isEqualTo("x");
    }

    private void show(String page, Runnable check) throws IOException {
        try (MetricsServer metrics =
                        MetricsServer.start(commands, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                DashboardPages pages = new DashboardPages(metrics.address().getPort())) {
            browser.open(pages.address(page));
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                assertThat(browser.value("location.href").asText())
                        .isEqualTo(pages.address(page).toString());
                check.run();
            });
        }
    }

    /** Returns the text of a part of a tile. Only the original page adds a number to the id of a tile. */
    private String text(String tile, String part) {
        return browser.value("(document.getElementById(`%1$s_0`) ?? document.getElementById(`%1$s`))".formatted(tile)
                        + "?.querySelector('" + part + "')?.innerText ?? ''")
                .asText()
                .strip();
    }

    private void assertTiles() {
        assertThat(text("CIRCUIT_closed", ".circuitStatus")).isEqualTo("Circuit Closed");
        assertThat(text("CIRCUIT_closed", "a.success")).isEqualTo("30");
        assertThat(text("CIRCUIT_open", ".circuitStatus")).isEqualTo("Circuit Open");
        assertThat(text("CIRCUIT_open", "a.errorPercentage")).isEqualTo("100.0 %");
        assertThat(text("CIRCUIT_open", "a.failure")).isEqualTo("20");
        assertThat(text("CIRCUIT_open", "a.shortCircuited")).isEqualTo("10");
        assertThat(text("CIRCUIT_full", "a.rejected")).isEqualTo("17");
        assertThat(text("CIRCUIT_threads", "a.rejected")).isEqualTo("23");
        assertThat(text("THREAD_POOL_threads", ".monitor_data")).contains("Pool Size");
    }

    private void assertNames() {
        for (String name : List.of("files.a/b-中文", "it's ＂a＂ ＜b＞")) {
            assertThat(text("CIRCUIT_" + name, ".name")).isEqualTo(name);
            assertThat(text("CIRCUIT_" + name, ".circuitStatus")).isEqualTo("Circuit Closed");
        }
        assertThat(text("THREAD_POOL_it's ＂a＂ ＜b＞", ".monitor_data")).contains("Pool Size");
    }

    @Test
    void r45_originalDashboardDrawsEachCommand() throws IOException {
        show(DashboardPages.ORIGINAL, this::assertTiles);
    }

    @Test
    void r46_dashboardOfSpringDrawsEachCommand() throws IOException {
        show(DashboardPages.SPRING, this::assertTiles);
    }

    @Test
    void r50_unusualNamesAreDrawn() throws IOException {
        show(DashboardPages.ORIGINAL, this::assertNames);
        show(DashboardPages.SPRING, this::assertNames);
    }
}
