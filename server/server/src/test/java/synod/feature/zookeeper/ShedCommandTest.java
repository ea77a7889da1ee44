package synod.feature.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ShedCommandTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"percentage":0}           | 0
                    { "percentage" : 100 }     | 100
                    {"percentage":"25"}        | 25
                    {"p\\u0065rcentage":7}     | 7
                    """)
    void readsThePercentage(String body, int expected) {
        assertThat(ShedCommand.percentage(body + "\r\n")).hasValue(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "25",
                "{}",
                "[25]",
                "{\"percentage\":101}",
                "{\"percentage\":-1}",
                "{\"percentage\":2.5}",
                "{\"percentage\":null}",
                "{\"percentage\":[25]}",
                "{\"percentage\":99999999999999999999}",
                "{\"percentage\":25",
                "{\"percentage\":25} {}",
                "{\"percentage\":25,\"dryRun\":true}"
            })
    void refusesOtherBodies(String body) {
        assertThat(ShedCommand.percentage(body)).isEmpty();
    }
}
