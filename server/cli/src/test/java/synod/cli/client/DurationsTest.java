package synod.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

final class DurationsTest {
    @ParameterizedTest
    @CsvSource({"500ms,500", "1.5s,1500", "2m,120000", "2min,120000", "1h30m,5400000", "1d,86400000", "0s,0", "0.1ms,1"
    })
    void readsUnits(String text, long millis) {
        assertThat(Durations.millis(text)).hasValue(millis);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "5x", "5f", "5D", "-5s", "1h30", "5 s", "NaN", "9999999999999d"})
    void refusesOtherTexts(String text) {
        assertThatThrownBy(() -> new Durations.Seconds().convert(text)).isInstanceOf(TypeConversionException.class);
    }

    @Test
    void refusesAnOverflow() {
        assertThatThrownBy(() -> new Durations.IntMillis().convert("30d")).hasMessageContaining("too long");
    }

    @Test
    void refusesABareNumberThatWasMeantAsSeconds() {
        assertThatThrownBy(() -> new Durations.IntMillis().convert("30")).hasMessageContaining("30s or 30ms");
        assertThatThrownBy(() -> new Durations.Millis().convert("120")).hasMessageContaining("120s or 120ms");
        assertThat(new Durations.IntMillis().convert("30ms")).isEqualTo(30);
        assertThat(new Durations.IntMillis().convert("200")).isEqualTo(200);
        assertThat(new Durations.IntMillis().convert("0")).isZero();
    }
}
