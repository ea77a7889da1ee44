package synod.sim.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs {@link BankWorld} with several seeds. */
@Tag("full")
final class BankWorldTest {
    static LongStream seeds() {
        return LongStream.rangeClosed(1, 40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theSumIsKept(long seed) {
        assertThat(BankWorld.run(seed)).isNull();
    }
}
