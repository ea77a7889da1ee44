package synod.feature.doctor;

import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.server.config.KeyGroup;

/** The checks of the set-up of a running server. */
public final class DoctorFeature implements Feature {
    @Override
    public KeyGroup<?> keys() {
        return DoctorKeys.GROUP;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        return context.configuration().admin() == null ? OpenFeature.OFF : new DoctorRoute(context);
    }
}
