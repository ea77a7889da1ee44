package synod.testkit;

import java.nio.file.Path;

/** The process that runs these tests. Several run at once, and must not share files. */
public final class TestProcess {
    /** Maven's number of this process; 0 in unit tests and without Maven. */
    private static final int NUMBER = Integer.getInteger("synod.it.process", 0);

    private TestProcess() {}

    /** Returns a build folder that only this process uses. */
    public static Path folder(String name) {
        return Path.of("target", name, Integer.toString(NUMBER)).toAbsolutePath();
    }
}
