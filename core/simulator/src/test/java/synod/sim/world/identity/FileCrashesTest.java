package synod.sim.world.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.replica.Services;
import synod.replica.identity.StartStep;
import synod.replica.log.Durability;
import synod.replica.members.MemberPolicy;

/** Crashes a server before each file operation of a quarantine. It must come back with all writes, and without an operator. */
@Tag("full")
public final class FileCrashesTest {
    private static final long SECOND = IdentityWorld.SECOND;

    enum Occasion {
        DIVERGENCE,
        RECOVERY,
        NEW_NUMBER
    }

    /** Returns the first failure of a plain quarantine on two volumes, or null. The seed decides which crashes are power losses. */
    public static @Nullable String failureOf(long seed) {
        return failureOf(seed, Occasion.DIVERGENCE, false);
    }

    private static @Nullable String failureOf(long seed, Occasion occasion, boolean isShared) {
        for (int operation = 0; ; operation++) {
            IdentityWorld world =
                    new IdentityWorld(100 * seed + operation, MemberPolicy.STRICT, Durability.Mode.DISK, null);
            Deployment cluster = world.deploy("a", 2);
            int[] left = {operation};
            cluster.host(2).files.volumes.isShared = isShared;
            cluster.host(2).files.volumes.crashes = () -> left[0]-- == 0;
            String failure = world.run(() -> play(world, cluster, occasion)).failure();
            if (failure != null || left[0] >= 0) {
                return failure == null && operation == 0 ? "no file operation has run" : failure;
            }
        }
    }

    private static void play(IdentityWorld world, Deployment cluster, Occasion occasion) {
        SimHost host = cluster.host(2);
        if (occasion == Occasion.NEW_NUMBER) {
            new Mistakes(world).runAlone(host, false, Services.Use.HOLDS_DATA);
        }
        cluster.hosts().forEach(SimHost::start);
        world.await("the start", 60 * SECOND, cluster::isHealthy);
        world.checker.checkEnd(cluster);
        if (occasion == Occasion.DIVERGENCE) {
            host.proceed(new StartStep.Quarantine(StartStep.Cause.DIVERGED, "a script demands it"));
        } else if (occasion == Occasion.RECOVERY) {
            host.isIsolated = true;
            world.await("the recovery", 60 * SECOND, () -> host.files.copies() > 0 || Remedies.recover(host));
            Mistakes.empty(cluster.host(1));
        }
        world.pass(SECOND);
        host.isIsolated = false;
        world.await("the first write", 60 * SECOND, () -> cluster.isHealthy() && host.files.data.shown.get(0));
    }

    @ParameterizedTest
    @CsvSource({
        "DIVERGENCE, false",
        "DIVERGENCE, true",
        "RECOVERY, false",
        "RECOVERY, true",
        "NEW_NUMBER, false",
        "NEW_NUMBER, true"
    })
    void everyCrashIsSurvived(Occasion occasion, boolean isShared) {
        for (long seed : List.of(1L, 2L)) {
            assertThat(failureOf(seed, occasion, isShared)).isNull();
        }
    }
}
