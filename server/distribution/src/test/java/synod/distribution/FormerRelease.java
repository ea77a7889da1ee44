package synod.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The package, the image and the chart of a released commit, as its own build makes them. They stay in {@code target} for later
 * runs. The build needs the whole history of git.
 *
 * @param files the files of the release, and its folder {@code deploy}
 */
record FormerRelease(Path files, String version) {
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
        return of("1ed9c057070baada84b8626acf905ff774f30fbf", "0.3.0");
    }

    /** Returns the last release whose servers do not follow the replicas of the chart. */
    static FormerRelease withFixedReplicas() throws IOException {
        return of("3cfc6202164e6e2ed827c0c618cd5be7c6ab9017", "0.1.0-SNAPSHOT");
    }

    private static FormerRelease of(String commit, String version) throws IOException {
        Path files = BuiltRelease.FOLDER.resolveSibling(commit);
        if (!Files.exists(files)) {
            ExternalProgram.run(
                    List.of(
                            "sh",
                            "-ec",
                            BUILD,
                            BuiltRelease.PROJECT.toString(),
                            files.toString(),
                            commit,
                            BuiltRelease.CACHE.toString()),
                    Map.of("SYNOD_IMAGE", "yes", "MAVEN_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1"));
        }
        return new FormerRelease(files, version);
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
