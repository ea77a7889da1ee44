package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The files of a release, the tarball, and the commands of {@code docs/install}. Items 92 and 93. */
final class ReleaseIT extends PodTestCase {
    private static String validJson(Path file) throws IOException {
        String text = Files.readString(file);
        try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), text)) {
            parser.nextToken();
            parser.skipChildren();
            assertThat(parser.nextToken()).isNull();
        }
        return text;
    }

    /** The second build has its own Debian system and Java runtime, and sources with another place, time and mode. */
    @Test
    void secondBuildGivesTheSameBytes() throws IOException {
        Path copy = Files.createDirectories(folder.resolve("another place"));
        BuiltRelease.run(
                "sh",
                "-ec",
                "cd \"$0\"; umask 077; cp -r --parents *.md LICENSE pom.xml bin conf deploy docs examples libraries/lock-protocol/src server/distribution/src server/cli/target/lib teaching/verbs/target/lib \"$1\"",
                BuiltRelease.PROJECT.toString(),
                copy.toString());
        Main.build(copy, folder.resolve("release"), folder.resolve("debian"));
        assertThat(withoutClassArchives(folder.resolve("release"))).isEqualTo(withoutClassArchives(release.files));
    }

    /** Returns the checksums of the files, and the settings and layers of the image without the last one, which Java cannot repeat. */
    private static String withoutClassArchives(Path files) throws IOException {
        return ExternalProgram.run(List.of("bash", "-ec", """
                cd "$0"
                grep -v -e -image.tar SHA256SUMS
                manifest=$(tar -xOf synod-*-image.tar manifest.json)
                blobs=($(grep -o 'blobs/[^"]*' <<<"$manifest"))
                echo "${blobs[@]:1:4}"
                tar -xOf synod-*-image.tar "${blobs[0]}" | sed 's/,"sha256:[0-9a-f]*"]//'
                tar -xOf synod-*-image.tar "${blobs[5]}" | tar -tz
                """, files.toString()), Map.of());
    }

    @Test
    void imageIsSmallAndItsDigestsAreRight() throws IOException {
        assertThat(Files.size(release.files.resolve(release.name + "-image.tar")))
                .isLessThan(120_000_000L);
        Path layout = BuiltRelease.FOLDER.resolve("layout");
        assertThat(BuiltRelease.texts(validJson(layout.resolve("index.json")), "digest"))
                .containsExactly(release.digest);
        assertThat(BuiltRelease.texts(validJson(layout.resolve("index.json")), "io.containerd.image.name"))
                .as("the name by which Kubernetes asks containerd")
                .singleElement(InstanceOfAssertFactories.STRING)
                .matches("[a-z]+\\.[a-z]+/library/synod:" + release.contents.version());
        List<Path> blobs =
                BuiltRelease.texts(validJson(layout.resolve("blobs/" + release.digest.replace(':', '/'))), "digest")
                        .stream()
                        .map(digest -> layout.resolve("blobs/" + digest.replace(':', '/')))
                        .toList();
        List<String> layers = BuiltRelease.texts(validJson(blobs.get(0)), "diff_ids");
        assertThat(layers).hasSize(5);
        for (int i = 0; i < layers.size(); i++) {
            String sums = BuiltRelease.run(
                    "sh",
                    "-c",
                    "sha256sum <\"$0\"; gzip -dc <\"$0\" | sha256sum",
                    blobs.get(i + 1).toString());
            assertThat(sums)
                    .isEqualTo(blobs.get(i + 1).getFileName() + "  -\n"
                            + layers.get(i).replace("sha256:", "") + "  -\n");
        }
    }

    @Test
    void listsOfComponentsHaveEveryLibraryWithItsLicence() throws IOException {
        String ofTarball = validJson(release.files.resolve(release.name + ".sbom.json"));
        try (Stream<Path> files = Files.walk(release.image.resolve("opt/synod/lib"))) {
            for (Path jar :
                    files.filter(file -> file.toString().endsWith(".jar")).toList()) {
                if (!jar.toString().endsWith(release.contents.version() + ".jar")) {
                    assertThat(ofTarball).as("%s", jar).contains(Encodings.sha256(Files.readAllBytes(jar)));
                }
            }
        }
        assertThat(release.contents.components())
                .allSatisfy(each -> assertThat(each.licences()).as(each.name()).isNotEmpty());
        assertThat(validJson(release.files.resolve(release.name + "-image.sbom.json")))
                .contains("pkg:maven/io.netty/netty-handler@", "pkg:deb/debian/openssl@", "pkg:generic/openjdk@")
                .doesNotContain("org.apache.zookeeper");
    }

    @Test
    void tarballStartsReadOnlyForAnotherUserInAPathWithBlanks() throws Exception {
        Pod machine = machine();
        machine.succeed("""
                mkdir '/opt/with blanks'
                tar -xf synod-*.tar.gz -C '/opt/with blanks' --strip-components=1
                test -s '/opt/with blanks/site/play.html'
                install -d -o 4711 '/home/some one'
                """);
        String asUser = "cd '/home/some one'; HOME=$PWD exec setpriv --reuid 4711 --regid 4711 --clear-groups"
                + " '/opt/with blanks/bin/synod' ";
        Process first = machine.spawn(asUser + "server", folder.resolve("first.log"));
        awaitServing(machine);
        machine.succeed("export SYNOD_CACHE=; " + asUser + "create /kept value");
        awaitProbe(machine, "test -s '/home/some one'/.cache/synod/server-*.jsa");
        first.children().forEach(ProcessHandle::destroy);
        assertThat(first.waitFor()).isZero();

        Process second = machine.spawn(asUser + "server", folder.resolve("second.log"));
        awaitServing(machine);
        assertThat(machine.succeed("export SYNOD_CACHE=; " + asUser + "get /kept"))
                .contains("value");
        long server = second.children().findFirst().orElseThrow().pid();
        assertThat(Files.readString(Path.of("/proc/" + server + "/maps"))).contains("/.cache/synod/server-");
    }

    @Test
    void theEmptyArchiveOfAKilledStartIsReplaced() throws Exception {
        Pod machine = machine();
        machine.succeed("""
                tar -xf synod-*.tar.gz -C /opt
                setsid -w sh -c '/opt/synod-*/bin/synod --version & until ls ~/.cache/synod/cli-*.jsa.*; do sleep 0.02; done; kill -KILL 0' || true
                test -e ~/.cache/synod/cli-*.jsa -a ! -s ~/.cache/synod/cli-*.jsa
                """);
        // Another start may still be training, so a new file stays.
        machine.succeed("""
                touch -d '9 minutes ago' ~/.cache/synod/cli-*.jsa
                /opt/synod-*/bin/synod --version
                test -n "$(find ~/.cache/synod -name '*.jsa' -empty -mmin +8)"
                touch -d '11 minutes ago' ~/.cache/synod/cli-*.jsa
                /opt/synod-*/bin/synod --version
                """);
        awaitProbe(machine, "test -s ~/.cache/synod/cli-*.jsa");
        assertThat(machine.succeed("SYNOD_OPTS=-Xlog:class+load /opt/synod-*/bin/synod --version"))
                .contains("synod.cli.Main source: shared objects file");
        assertThat(machine.succeed("ls ~/.cache/synod")).hasLineCount(1);
    }

    @Test
    void commandsForTheTarballWork() throws Exception {
        PageSection section = PageSection.of("packages.md", "Tarball");
        // A reader leaves the server in its own terminal.
        section.assertShownIn(
                machine().succeed("export SYNOD_CACHE=\n" + section.script().replace("synod server zoo.cfg\n", """
                synod server zoo.cfg > log 2>&1 &
                trap 'kill $(cat synod/lock) && wait' EXIT
                until grep 'ready:' log; do kill -0 $!; sleep 0.2; done
                """)));
    }

    @Test
    void commandsForThePackageWork() throws Exception {
        PageSection section = PageSection.of("packages.md", "Debian package");
        // The doctor may warn about the disk of a busy machine. DebianPackageIT checks its other findings.
        section.assertShownIn(machine()
                .succeed("export SYNOD_CACHE=; mkdir /var/lib/synod; mount --bind /shared /var/lib/synod\n"
                        + section.script().replace("synod doctor\n", "synod doctor || test $? = 1\n")));
    }
}
