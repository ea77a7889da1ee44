package synod.it.releases;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import synod.kernel.FeatureLevel;

/** A released commit. The first three have no version number. */
public enum Release {
    /** Its data directories have format 1, and it serves only znodes. */
    FORMAT_ONE("2c2361142cd4993a165ee81c36b0c13b11b332e4", FeatureLevel.NONE),
    /** It has locks, transaction outcomes, mirrors and exports, but no history and no limit for its data. */
    LEVEL_ONE("ac03590dd2c11fb077092d2e8451aa9b3cadcdbd", FeatureLevel.FIRST),
    /** It keeps old segments and snapshots as its history, and binds no data. */
    LEVEL_TWO("3cfc6202164e6e2ed827c0c618cd5be7c6ab9017", FeatureLevel.SECOND),
    /** Version 0.1.0. Its history is an undo log. */
    LEVEL_THREE("18bc6bc38a36a09742f9535ab4becadde3aca7c8", FeatureLevel.THIRD),
    /** Version 0.2.0. It has no log matching. */
    LEVEL_FOUR("7965713f9d760c107c8ef1a5c50ce63bccb8cebd", FeatureLevel.FOURTH),
    /** Version 0.3.0. */
    LEVEL_FIVE("1ed9c057070baada84b8626acf905ff774f30fbf", FeatureLevel.FIFTH),
    /** Version 0.4.0. */
    LEVEL_SIX("3f5bd2becb392c94acb7ea472e20b45c4ff8ae3c", FeatureLevel.SIXTH);

    /** The release from which a rolling upgrade and its rollback must work, and whose examples must run. */
    public static final Release LAST = values()[values().length - 1];

    private final String commit;
    private final int level;

    Release(String commit, int level) {
        this.commit = commit;
        this.level = level;
    }

    /** Returns the releases whose names match the regular expression {@code -Dsynod.it.from}, by default all. */
    static Stream<Release> selected() {
        return Stream.of(values()).filter(release -> release.name().matches(System.getProperty("synod.it.from", ".*")));
    }

    /** Returns the feature level of an ensemble that this release has bootstrapped. */
    public int level() {
        return level;
    }

    boolean hasOnlyZnodes() {
        return this == FORMAT_ONE;
    }

    boolean hasHistory() {
        return level >= FeatureLevel.SECOND;
    }

    /** Returns the class path of the server and the commands, and builds them if necessary. */
    public String classpath() throws IOException, InterruptedException {
        return new ReleaseBuild(commit).classpath();
    }

    /** Compiles the examples of this release against its libraries. The directory {@code classes} gets only their classes. */
    public void compileExamples(Path classes) throws IOException, InterruptedException {
        new ReleaseBuild(commit).compileExamples(classes);
    }
}
