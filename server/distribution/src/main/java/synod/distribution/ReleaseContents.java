package synod.distribution;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import picocli.AutoComplete;
import picocli.CommandLine;
import synod.cli.Verbs;

/** The files of an installed Synod, relative to its folder. The tarball, the package and the image all contain them. */
final class ReleaseContents {
    private static final String SITE = "synod/site/";
    private static final String LOCK_SCHEMA = "libraries/lock-protocol/src/main/proto/synod/locks/v1/locks.proto";

    private final Path project;
    private final String version;
    private final Instant time;
    private final FileTree libraries = new FileTree();
    private final FileTree program = new FileTree();
    private final FileTree site = new FileTree();
    private final List<SbomComponent> components = new ArrayList<>();

    /** @param project the sources, after Maven has built {@code cli} and {@code verbs} */
    ReleaseContents(Path project) throws IOException {
        Pom pom = new Pom(project.resolve("pom.xml"));
        this.project = project;
        this.version = pom.text("version");
        this.time = Instant.parse(pom.text("properties/project.build.outputTimestamp"));
        addJars("lib", "server/cli");
        addJars("lib/shell", "server/cli");
        // Its lib/bench stays out: it has Apache ZooKeeper.
        addJars("lib", "teaching/verbs");
        program.copy("bin/synod", project.resolve("bin/synod"))
                .copy("bin/lock-job.pl", project.resolve("bin/lock-job.pl"))
                .copy("bin/dns.security", project.resolve("bin/dns.security"))
                .copy("LICENSE", project.resolve("LICENSE"))
                .file("NOTICE", notice())
                .file("sbom.json", SbomComponent.document(version, time, components));
    }

    private void addJars(String folder, String module) throws IOException {
        try (Stream<Path> files = Files.list(project.resolve(module + "/target/" + folder))) {
            for (Path jar : files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                addJar(folder + "/" + jar.getFileName(), jar);
            }
        }
    }

    private void addJar(String name, Path jar) throws IOException {
        if (name.endsWith("-" + version + ".jar")) {
            program.file(name, Files.readAllBytes(jar));
            unpack(jar, SITE, site::file);
            return;
        }
        libraries.file(name, Files.readAllBytes(jar));
        components.add(SbomComponent.ofJar(jar));
        if (name.contains("netty-transport-native-epoll")) {
            unpack(jar, "META-INF/native/", (file, content) -> libraries.file("lib/native/" + file, content));
        } else if (name.contains("zstd-jni")) {
            // These files have the same name, so each gets the folder that "uname -m" names.
            unpack(jar, "linux/amd64/", (file, content) -> libraries.file("lib/native/x86_64/" + file, content));
            unpack(jar, "linux/aarch64/", (file, content) -> libraries.file("lib/native/aarch64/" + file, content));
        }
    }

    /** Passes the files below a folder of a jar to a receiver, with their names in that folder. */
    private static void unpack(Path jar, String folder, BiConsumer<String, byte[]> receiver) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().startsWith(folder) && !entry.isDirectory()) {
                    receiver.accept(
                            entry.getName().substring(folder.length()),
                            zip.getInputStream(entry).readAllBytes());
                }
            }
        }
    }

    private String notice() {
        StringBuilder text = new StringBuilder("Synod " + version + " is under the Apache License 2.0; see LICENSE.\n\n"
                + "The folder lib contains these libraries without changes, under their own licences:\n\n");
        for (SbomComponent each : components) {
            text.append(each.name() + " " + each.version() + ": " + String.join("; ", each.licences()) + "\n");
        }
        return text.toString();
    }

    /** Returns the documentation, the site with the playground, the sample files, the examples and the schema. The image does not contain them. */
    FileTree documents() throws IOException {
        FileTree documents = new FileTree().add("site", site).add("share", commandHelp());
        for (String name : List.of(
                "README.md",
                "ARCHITECTURE.md",
                "CHANGELOG.md",
                "CONTRIBUTING.md",
                "SECURITY.md",
                "conf",
                "deploy",
                "docs")) {
            documents.copy(name, project.resolve(name));
        }
        // Building or running the examples in a checkout leaves these folders.
        return documents
                .copy("examples", project.resolve("examples"), Set.of("target", "__pycache__"))
                .copy("share/locks.proto", project.resolve(LOCK_SCHEMA));
    }

    /** Returns the manual page and the completion, at the places below {@code share} where man and bash look for them. */
    FileTree commandHelp() throws IOException {
        CommandLine commands = synod.cli.Main.line(Verbs.ALL);
        byte[] page = ManualPage.of(commands, version, time).getBytes(StandardCharsets.UTF_8);
        return new FileTree()
                .file("man/man1/synod.1.gz", Encodings.gzip(page))
                .file("bash-completion/completions/synod", AutoComplete.bash("synod", commands));
    }

    /** Returns all files below a folder. */
    FileTree allIn(String folder) throws IOException {
        return new FileTree().add(folder, libraries).add(folder, program).add(folder, documents());
    }

    /** Returns the jars of others. They change less often than the program. */
    FileTree libraries() {
        return libraries;
    }

    /** Returns the launcher, Synod's own jars and the licences. */
    FileTree program() {
        return program;
    }

    List<SbomComponent> components() {
        return List.copyOf(components);
    }

    /** Returns a file of the sources. */
    Path source(String name) {
        return project.resolve(name);
    }

    String version() {
        return version;
    }

    /** Returns the time of all files. */
    Instant time() {
        return time;
    }
}
