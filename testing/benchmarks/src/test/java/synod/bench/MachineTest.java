package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MachineTest {
    @ParameterizedTest
    @CsvSource({
        "2, Intel(R) Xeon(R) Processor, 2 cores (Intel Xeon)",
        "8, Intel(R) Core(TM) i7-8550U CPU @ 1.80GHz, 8 cores (Intel Core i7-8550U at 1.80 GHz)",
        "4, AMD EPYC 7763 64-Core Processor, 4 cores (AMD EPYC 7763)",
        "1, aarch64, 1 core (aarch64)"
    })
    void describesAProcessorInPlainWords(int count, String model, String expected) {
        assertThat(Machine.cores(count, model)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"6.1.0-18-amd64, 6.1.0", "21.0.2+13, 21.0.2", "25, 25"})
    void dropsTheBuildFromAVersion(String version, String expected) {
        assertThat(Machine.release(version)).isEqualTo(expected);
    }
}
