package synod.it.readme;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The first command of the README. */
@Tag("full")
final class FreshCloneIT {
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void freshCloneBuildsAndServes(@TempDir Path folder) throws Exception {
        new FreshClone(folder, "synod").assertEnsembleServes();
    }
}
