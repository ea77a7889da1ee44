package synod.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.assertj.core.api.recursive.comparison.RecursiveComparisonConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import synod.replica.port.ThrottleSettings;
import synod.server.Features;

/** Checks that no key of ZooKeeper is ignored without a message. */
public final class KnownKeysTest {
    private static final String ALONE = "dataDir=/d\nclientPort=2181\n";
    private static final String THREE =
            "server.1=a.example:2888:3888\nserver.2=b.example:2888:3888\nserver.3=c.example:2888:3888\n";

    /** Configurations for keys that only have an effect together with others. */
    private static final List<String> SITUATIONS = List.of(
            ALONE,
            ALONE + "server.1=a.example:2888:3888\n",
            ALONE + THREE,
            ALONE + "globalOutstandingLimit=100\nrequest_throttle_max_requests=5\nconnection_throttle_tokens=20\n"
                    + "connection_throttle_weight_enabled=true\n",
            ALONE + THREE + "localSessionsEnabled=true\nconnection_throttle_tokens=20\n"
                    + "connection_throttle_weight_enabled=true\n");

    public static List<String> keys() throws IOException {
        try (InputStream file =
                Objects.requireNonNull(KnownKeysTest.class.getResourceAsStream("/zookeeper-keys.txt"))) {
            List<String> lines = new ArrayList<>();
            for (String line : new String(file.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                if (!line.isEmpty() && !line.startsWith("#")) {
                    lines.add(line);
                }
            }
            return lines;
        }
    }

    private static ServerConfiguration parse(String text) {
        SortedMap<String, String> none = new TreeMap<>();
        return Features.ALL.parser().parse(text, "zoo.cfg", none, folder -> "1");
    }

    @ParameterizedTest
    @MethodSource("keys")
    @Tag("full")
    void keyHasAnEffectOrCausesAMessage(String line) {
        String key = line.substring(0, line.indexOf('='));
        assertThat(Features.ALL.parser().knownKeys().contains(key))
                .as("known key %s", key)
                .isTrue();
        List<String> outcomes =
                SITUATIONS.stream().map(text -> outcome(text, key, line)).toList();
        assertThat(outcomes).as("effect of %s", line).anyMatch(outcome -> !outcome.equals("silent"));
    }

    private static String outcome(String situation, String key, String line) {
        ServerConfiguration without = parse(situation);
        // Replace an existing line, because a repeated key causes a warning.
        String with = situation.replaceAll("(?m)^" + java.util.regex.Pattern.quote(key) + "=.*\n", "") + line + "\n";
        ServerConfiguration read;
        try {
            read = parse(with);
        } catch (ConfigurationException e) {
            return "refused: " + e.getMessage();
        }
        if (read.warnings().stream().anyMatch(warning -> warning.contains(key))) {
            return "no effect";
        }
        RecursiveComparisonConfiguration settings = RecursiveComparisonConfiguration.builder()
                .withIgnoredFields("values.effective", "values.changed", "values.warnings")
                .build();
        try {
            assertThat(read).usingRecursiveComparison(settings).isEqualTo(without);
        } catch (AssertionError differs) {
            return "effect";
        }
        return "silent";
    }

    @Test
    void readsThrottleKeysFromTheFile() {
        ThrottleSettings throttle = parse(ALONE + "largeRequestThreshold=1000\nlargeRequestMaxBytes=5000\n"
                        + "request_throttle_max_requests=7\nthrottled_op_wait_time=50\n"
                        + "request_stale_latency_check=true\nconnection_throttle_tokens=9\n"
                        + "connection_throttle_fill_time=2\nconnection_throttle_fill_count=3\n"
                        + "connection_throttle_freeze_time=4\nconnection_throttle_drop_increase=0.5\n"
                        + "connection_throttle_drop_decrease=0.25\nconnection_throttle_decrease_ratio=0.75\n"
                        + "connection_throttle_weight_enabled=true\n")
                .gateway()
                .throttle();
        assertThat(throttle)
                .isEqualTo(new ThrottleSettings(
                        1000, 5000, 7, 50, true, new ThrottleSettings.Connects(9, 2, 3, 4, 0.5, 0.25, 0.75, 3, 2)));
        assertThat(parse(ALONE).gateway().throttle()).isEqualTo(ThrottleSettings.none());
    }

    @Test
    void readsThrottleKeysFromSystemProperties() {
        SortedMap<String, String> properties = new TreeMap<>(Map.of(
                "zookeeper.largeRequestThreshold", "1000",
                "zookeeper.throttled_op_wait_time", "50",
                "zookeeper.connection_throttle_tokens", "9"));
        ServerConfiguration read = Features.ALL.parser().parse(ALONE, "zoo.cfg", properties, folder -> null);
        assertThat(read.gateway().throttle().largeRequestBytes()).isEqualTo(1000);
        assertThat(read.gateway().throttle().lateMillis()).isEqualTo(50);
        assertThat(read.gateway().throttle().connects().tokens()).isEqualTo(9);
        assertThat(read.warnings())
                .containsExactly(
                        "throttled_op_wait_time has no effect without request_throttle_max_requests: no request waits");
    }

    @ParameterizedTest
    @CsvSource({
        "connection_throttle_drop_increase, 1.5, 'must be a number from 0 to 1, not \"1.5\"; using 0.02'",
        "connection_throttle_decrease_ratio, much, 'must be a number from 0 to 1, not \"much\"; using 0.0'",
        "connection_throttle_fill_time, 0, 'must be from 1 to 2147483647, not 0; using 1'",
        "largeRequestThreshold, -2, 'must be from -1 to 2147483647, not -2; using -1'",
        "request_throttle_max_requests, -1, 'must be from 0 to 2147483647, not -1; using 0'",
    })
    void warnsAboutValuesOutOfRange(String key, String value, String expected) {
        assertThat(parse(ALONE + "connection_throttle_tokens=9\n" + key + "=" + value + "\n")
                        .warnings())
                .contains("line 4: " + key + " " + expected);
    }
}
