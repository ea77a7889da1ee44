package synod.testkit;

import java.nio.file.Path;

/** The process that runs these tests. The full level has two of them, which must not share ports or files. */
public final class TestProcess {
    /** Maven's number of this process, 1 to 4; 0 in unit tests and without Maven. */
    static final int NUMBER = Integer.getInteger("synod.it.process", 0);

    private TestProcess() {}

    /** Returns a build folder that only this process uses. */
    public static Path folder(String name) {
        return Path.of("target", name, Integer.toString(NUMBER)).toAbsolutePath();
    }
}
