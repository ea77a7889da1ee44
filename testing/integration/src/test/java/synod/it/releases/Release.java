package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A released commit. Its server is compiled with javac alone, against the libraries of the tests, and stays in {@code
 * target/releases} for later runs.
 */
public enum Release {
    /** Its data folders have format 1. */
    FORMAT_ONE("2c2361142cd4993a165ee81c36b0c13b11b332e4"),
    /** It supports only feature level 1. */
    LEVEL_ONE("ac03590dd2c11fb077092d2e8451aa9b3cadcdbd"),
    /** It supports the feature levels 1 and 2, and binds no data. */
    LEVEL_TWO("3cfc6202164e6e2ed827c0c618cd5be7c6ab9017"),
    /** Version 0.1.0. It supports the feature levels 1 to 3, and its history is an undo log. */
    LEVEL_THREE("18bc6bc38a36a09742f9535ab4becadde3aca7c8"),
    /** Version 0.2.0. It supports the feature levels 1 to 4, and has no log matching. */
    LEVEL_FOUR("7965713f9d760c107c8ef1a5c50ce63bccb8cebd"),
    /** Version 0.3.0. It supports the feature levels 1 to 5. */
    LEVEL_FIVE("1ed9c057070baada84b8626acf905ff774f30fbf");

    private static final Path ROOT = Path.of("../..");
    private static final List<String> MODULES = List.of(
            "protocol",
            "consensus",
            "coordination",
            "storage",
            "wire",
            "replica",
            "server",
            "client",
            "resilience",
            "lock-verifier",
            "lock-gateway",
            "lock-client",
            "jta",
            "embedded");

    /** The example for Spring Boot is left out, because it names no class of Synod. */
    private static final Pattern EXAMPLE = Pattern.compile("examples/[a-z]+/\\w+\\.java");

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    /** Returns the class path of the server, and builds it if necessary. */
    public String classpath() throws IOException, InterruptedException {
        Path home = Path.of("target", "releases", commit).toAbsolutePath();
        String libraries = libraries();
        if (!Files.isDirectory(home)) {
            // Another process of the tests may build it at the same time.
            Path draft = Files.createTempDirectory(Files.createDirectories(home.resolveSibling("drafts")), commit);
            compile(draft, libraries, export(draft, Release::isServerRoot));
            if (!Files.isDirectory(home)) {
                Files.move(draft, home, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        return String.join(
                File.pathSeparator,
                home.resolve("classes").toString(),
                home.resolve("resources").toString(),
                libraries);
    }

    /**
     * Compiles the examples of this release against its libraries. The folder {@code classes} in {@code home} gets only their classes.
     *
     * @param dependencies the jars that the examples need. Those of Synod are left out
     */
    public void compileExamples(Path home, List<String> dependencies) throws IOException, InterruptedException {
        List<String> classpath = new ArrayList<>(List.of(libraries()));
        for (String jar : dependencies) {
            if (isOfAnotherProject(jar)) {
                classpath.add(jar);
            }
        }
        List<String> arguments = new ArrayList<>(List.of("-implicit:none"));
        arguments.addAll(export(home, name -> EXAMPLE.matcher(name).matches()));
        compile(home, String.join(File.pathSeparator, classpath), arguments);
    }

    /** The compiler adds the sources that these use. */
    private static boolean isServerRoot(String name) {
        return name.equals("java/synod/server/Main.java") || name.startsWith("java/synod/lockgateway/");
    }

    private void compile(Path home, String libraries, List<String> arguments) throws IOException, InterruptedException {
        List<String> javac = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
                "-J-XX:+UseSerialGC",
                "-J-XX:TieredStopAtLevel=1",
                "-proc:none",
                "-nowarn",
                "-Xprefer:source",
                "-encoding",
                "UTF-8",
                "-cp",
                libraries,
                "-sourcepath",
                home.resolve("java").toString(),
                "-d",
                home.resolve("classes").toString()));
        javac.addAll(arguments);
        run(home, "the released commit " + commit + " does not compile", javac);
    }

    /** Merges the sources and the resources of the modules, next to the examples, and returns the files to compile. */
    private List<String> export(Path home, Predicate<String> isCompiled) throws IOException, InterruptedException {
        Path archive = home.resolve("sources.zip");
        run(
                home,
                "git cannot export the released commit " + commit + ". This test needs a clone with the whole history:"
                        + " in a shallow clone, run git fetch --unshallow",
                List.of("git", "archive", "--format=zip", "-0", "--output=" + archive, commit));
        List<String> sources = new ArrayList<>();
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                String[] parts = entry.getName().split("/src/main/", 2);
                boolean isWanted = parts.length == 2
                        ? MODULES.contains(parts[0].substring(parts[0].lastIndexOf('/') + 1))
                        : EXAMPLE.matcher(parts[0]).matches();
                if (isWanted && !entry.isDirectory()) {
                    String name = parts[parts.length - 1];
                    Path file = home.resolve(name);
                    Files.createDirectories(file.getParent());
                    try (InputStream in = zip.getInputStream(entry)) {
                        Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
                    }
                    if (isCompiled.test(name)) {
                        sources.add(file.toString());
                    }
                }
            }
        }
        Files.delete(archive);
        return sources;
    }

    private static void run(Path home, String failure, List<String> command) throws IOException, InterruptedException {
        Path log = home.resolve("log");
        int code = new ProcessBuilder(command)
                .directory(ROOT.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        assertThat(code)
                .withFailMessage("%s%n%s", failure, Files.readString(log))
                .isZero();
    }

    /** Returns the jars of other projects, and the classes that protoc generates from the schema of the lock service. */
    private static String libraries() throws IOException {
        List<String> libraries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.matches(".*/lock-protocol(-[^/]*\\.jar|/target/classes/?)") || isOfAnotherProject(entry)) {
                libraries.add(entry);
            }
        }
        return String.join(File.pathSeparator, libraries);
    }

    private static boolean isOfAnotherProject(String entry) throws IOException {
        if (!entry.endsWith(".jar")) {
            return false;
        }
        try (ZipFile jar = new ZipFile(entry)) {
            return jar.stream().noneMatch(file -> file.getName().startsWith("synod/"));
        }
    }
}
