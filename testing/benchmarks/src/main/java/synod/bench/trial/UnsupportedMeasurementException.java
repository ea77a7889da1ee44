package synod.bench.trial;

import java.io.IOException;
import java.io.Serial;

/** Thrown if this machine does not allow a measurement. The message names the missing requirement. */
final class UnsupportedMeasurementException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    UnsupportedMeasurementException(String message) {
        super(message);
    }
}
