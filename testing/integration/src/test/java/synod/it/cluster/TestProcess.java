package synod.it.cluster;

import java.nio.file.Path;

/** The process that runs these tests. The full level has two of them, which must not share ports or files. */
final class TestProcess {
    /** Maven's number of this process, 1 to 4; 0 without Maven. */
    static final int NUMBER = Integer.getInteger("synod.it.process", 0);

    private TestProcess() {}

    /** Returns a build folder that only this process uses. */
    static Path folder(String name) {
        return Path.of("target", name, Integer.toString(NUMBER)).toAbsolutePath();
    }
}
