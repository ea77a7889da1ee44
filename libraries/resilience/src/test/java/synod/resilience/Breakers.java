package synod.resilience;

import java.util.Objects;

/** Opens a breaker without a call of its service. */
final class Breakers {
    private Breakers() {}

    static void open(Command<?, ?> command) {
        Breaker breaker = Objects.requireNonNull(command.breaker());
        for (Breaker.Pass pass = breaker.tryBegin(0); pass != null; pass = breaker.tryBegin(0)) {
            breaker.end(pass, true, false);
        }
    }
}
