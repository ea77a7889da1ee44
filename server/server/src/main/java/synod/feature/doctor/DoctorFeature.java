package synod.feature.doctor;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.feature.Overview;
import synod.server.config.KeyGroup;
import synod.server.state.HealthPages;
import synod.server.state.Outage;
import synod.server.state.PublishedState;

/** The checks of the set-up of a running server. */
public final class DoctorFeature implements Feature {
    @Override
    public KeyGroup<?> keys() {
        return DoctorKeys.GROUP;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        // A server without an admin port also reports an outage, at its client port.
        Outage outage =
                new Outage(new HealthPages(context.state()::latest, context.node()::waitsForDisk), context.node());
        Function<PublishedState, HealthPages.@Nullable Problem> problems = state -> {
            HealthPages.Problem problem = outage.of(state);
            if (problem != null) {
                return problem;
            }
            if (context.overview().isTrue(Overview.Fact.IS_FENCED)) {
                return AvailabilityChecks.FENCED;
            }
            return context.overview().isTrue(Overview.Fact.AWAITS_MIRRORS) ? AvailabilityChecks.AWAITS_MIRRORS : null;
        };
        context.overview().offer(Overview.Fact.OUTAGE, () -> {
            HealthPages.Problem problem = problems.apply(context.state().refresh());
            return problem == null ? null : problem.reason() + " " + problem.text() + "\nremedy=" + problem.remedy();
        });
        return context.configuration().admin() == null ? OpenFeature.OFF : new DoctorRoute(context, problems);
    }
}
