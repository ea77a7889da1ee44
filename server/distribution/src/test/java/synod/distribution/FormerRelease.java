package synod.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The package, the image and the chart of the last release, as its own build makes them. They stay in {@code target} for later
 * runs. The build needs the whole history of git.
 *
 * @param files the files of the release, and its folder {@code deploy}
 */
record FormerRelease(Path files, String version) {
    private static final String COMMIT = "3f5bd2becb392c94acb7ea472e20b45c4ff8ae3c";
    private static final String VERSION = "0.4.0";

    private static final String BUILD = """
            draft=$1.draft
            rm -rf "$draft"
            mkdir -p "$draft/server/distribution/target"
            git -C "$0" archive "$2" | tar -x -C "$draft"
            cd "$draft"
            ln -s "$3" server/distribution/target/debian
            mvn -B -q -Prelease -Dsite.skip=true -Dmaven.javadoc.skip=true -pl server/distribution -am package
            cp -r deploy server/distribution/target/release
            mv server/distribution/target/release "$1"
            rm -rf "$draft"
            """;

    static FormerRelease last() throws IOException {
        Path files = BuiltRelease.FOLDER.resolveSibling(COMMIT);
        if (!Files.exists(files)) {
            ExternalProgram.run(
                    List.of(
                            "sh",
                            "-ec",
                            BUILD,
                            BuiltRelease.PROJECT.toString(),
                            files.toString(),
                            COMMIT,
                            BuiltRelease.CACHE.toString()),
                    Map.of("SYNOD_IMAGE", "yes", "MAVEN_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"));
        }
        return new FormerRelease(files, VERSION);
    }

    /** Returns a pod with the image of this release. */
    Pod pod(PodTestCase test, String host) throws IOException {
        Path root = BuiltRelease.FOLDER.resolve("image-" + version);
        Path settings = root.resolveSibling("image-" + version + ".json");
        if (!Files.exists(settings)) {
            Path tar = files.resolve("synod-" + version + "-image.tar");
            Files.writeString(settings, BuiltRelease.unpackImage(tar, root.resolveSibling("layout-" + version), root));
        }
        Pod pod = test.pod(host, root);
        BuiltRelease.texts(Files.readString(settings), "Env").forEach(pod::env);
        return pod;
    }
}
