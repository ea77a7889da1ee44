package synod.it.readme;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.testkit.Jdks;

/** The first command of the README, with the newest JDK of this machine. */
@Tag("full")
final class NewestJavaIT {
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void freshCloneBuildsAndServes(@TempDir Path folder) throws Exception {
        Path jdk = Jdks.newest();
        System.out.println("the newest JDK is " + jdk);
        new FreshClone(folder, "synod", jdk).assertEnsembleServes();
    }
}
