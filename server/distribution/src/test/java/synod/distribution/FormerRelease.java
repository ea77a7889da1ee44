package synod.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The package, the image and the chart of the last released commit, as its own build makes them. They stay in {@code target} for later
 * runs. The build needs the whole history of git.
 *
 * @param files the files of the release, and its folder {@code deploy}
 */
record FormerRelease(Path files) {
    private static final String COMMIT = "3cfc6202164e6e2ed827c0c618cd5be7c6ab9017";

    /** It has two parts, so that the command which sets the version of a release leaves it alone. */
    private static final String VERSION = "0.1.0" + "-SNAPSHOT";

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

    static FormerRelease get() throws IOException {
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
        return new FormerRelease(files);
    }

    /** Returns a pod with the image of this release. */
    Pod pod(PodTestCase test, String host) throws IOException {
        Path root = BuiltRelease.FOLDER.resolve("former-image");
        Path settings = root.resolveSibling("former-image.json");
        if (!Files.exists(settings)) {
            Path tar = files.resolve("synod-" + VERSION + "-image.tar");
            Files.writeString(settings, BuiltRelease.unpackImage(tar, root.resolveSibling("former-layout"), root));
        }
        Pod pod = test.pod(host, root);
        BuiltRelease.texts(Files.readString(settings), "Env").forEach(pod::env);
        return pod;
    }
}
