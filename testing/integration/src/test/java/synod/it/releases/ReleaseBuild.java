package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.testkit.FileTrees;

/**
 * Builds a released commit with nothing from the present one. Maven reads the commit's own poms to resolve its dependencies, copy its
 * resources and generate its protobuf classes. One run of javac then compiles the sources that are needed, which is faster than the
 * commit's own build, and avoids its checks for an older JDK.
 */
final class ReleaseBuild {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String LIST_JARS = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath";

    /** The main classes, the lock gateway, which the server finds at run time, and the classes of its protocol. */
    private static final String PROGRAM =
            ".*/(main/java/synod/((server|cli)/Main|lockgateway/.*)|target/generated-sources/.*)\\.java";

    private final String commit;

    /** Keeps the classes for later runs. */
    private final Path home;

    ReleaseBuild(String commit) {
        this.commit = commit;
        this.home = Path.of("target", "releases", commit).toAbsolutePath();
    }

    /** Returns the class path of the server and the commands. */
    String classpath() throws IOException, InterruptedException {
        Path jars = Files.createDirectories(home).resolve("jars");
        Path classes = home.resolve("program");
        // Another process of the tests may need the same release.
        try (FileChannel lock =
                FileChannel.open(home.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            if (!Files.exists(jars)) {
                Path checkout = home.resolve("checkout");
                String libraries = prepare(checkout, "-pl", ":cli", "-DincludeScope=runtime");
                compile(checkout, libraries, classes, find(checkout, PROGRAM));
                for (String resources : find(checkout, ".*/target/classes")) {
                    run(home, "cp", "-R", resources + "/.", classes.toString());
                }
                FileTrees.deleteIfExists(checkout);
                Files.writeString(jars, libraries);
            }
        }
        return classes + File.pathSeparator + Files.readString(jars);
    }

    /** The example for Spring Boot is left out, because it names no class of Synod. */
    void compileExamples(Path classes) throws IOException, InterruptedException {
        String program = classpath();
        Path checkout = home.resolve("examples");
        String libraries = prepare(checkout, "-Pfull", "-pl", ":examples");
        List<String> arguments = new ArrayList<>(List.of("-implicit:none"));
        arguments.addAll(find(checkout, "examples/[a-z]+/\\w+\\.java"));
        compile(checkout, libraries + File.pathSeparator + program, classes, arguments);
        FileTrees.deleteIfExists(checkout);
    }

    /** Checks the commit out, builds all of a module but its classes, and returns the jars that it needs. */
    private String prepare(Path checkout, String... selection) throws IOException, InterruptedException {
        FileTrees.deleteIfExists(checkout);
        Files.createDirectories(checkout);
        Path archive = checkout.resolve("sources.tar");
        run(ROOT, "git", "archive", "--output=" + archive, commit);
        run(checkout, "tar", "-xf", archive.toString());

        // Each module replaces this file, and the selected one comes last.
        Path listed = checkout.resolve("classpath");
        List<String> maven = new ArrayList<>(List.of("mvn", "-B", "-q", "-T1", "-am", "compile", LIST_JARS));
        maven.addAll(List.of(selection));
        maven.addAll(List.of("-Dmdep.outputFile=" + listed, "-Dmaven.main.skip", "-Denforcer.skip", "-Dspotless.skip"));
        maven.addAll(List.of("-Dmaven.gitcommitid.skip", "-Dgit.commit.id.abbrev=" + commit.substring(0, 8)));
        // Another build may download the same file meanwhile.
        maven.add("-Daether.connector.resumeDownloads=false");
        run(checkout, maven.toArray(String[]::new));
        return Stream.of(Files.readString(listed).split(File.pathSeparator, -1))
                .filter(entry -> entry.endsWith(".jar"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** The compiler adds the sources that those in the arguments use. */
    private void compile(Path checkout, String libraries, Path classes, List<String> arguments)
            throws IOException, InterruptedException {
        List<String> roots = find(checkout, ".*/src/main/java");
        List<String> javac = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "javac").toString()));
        javac.addAll(List.of("-J-XX:+UseSerialGC", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-nowarn"));
        javac.addAll(List.of("-encoding", "UTF-8", "-cp", libraries, "-d", classes.toString()));
        javac.addAll(List.of("-sourcepath", String.join(File.pathSeparator, roots)));
        javac.addAll(arguments);
        run(checkout, javac.toArray(String[]::new));
    }

    /** Returns the files and directories whose path in the checkout matches a regular expression. */
    private static List<String> find(Path checkout, String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(checkout)) {
            return files.filter(file -> checkout.relativize(file).toString().matches(pattern))
                    .map(Path::toString)
                    .toList();
        }
    }

    private void run(Path directory, String... command) throws IOException, InterruptedException {
        Path log = home.resolve("log");
        int code = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        assertThat(code)
                .withFailMessage(
                        "%s has failed for the released commit %s. In a shallow clone, run git fetch --unshallow.%n%s",
                        command[0], commit, Files.readString(log))
                .isZero();
    }
}
