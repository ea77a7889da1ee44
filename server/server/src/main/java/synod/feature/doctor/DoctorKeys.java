package synod.feature.doctor;

import java.util.List;
import synod.server.config.Key;
import synod.server.config.KeyGroup;

/** The configuration key that only the checks read. */
public final class DoctorKeys {
    static final Key<String> ZONE =
            Key.text("synod.zone", "", "the failure zone of this server, for `synod doctor --ensemble`");

    /** The key. It gives no setting if the server has no zone. */
    public static final KeyGroup<String> GROUP =
            new KeyGroup<>(List.of(ZONE), (values, basics) -> values.isGiven(ZONE) ? values.get(ZONE) : null);

    private DoctorKeys() {}
}
