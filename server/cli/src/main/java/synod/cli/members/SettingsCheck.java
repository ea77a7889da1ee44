package synod.cli.members;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.cli.admin.AdminException;
import synod.server.SettingsTrial;
import synod.server.state.Release;

/** Decides whether this release starts with the settings of a server on this machine, by a {@link SettingsTrial} with its JVM options. */
final class SettingsCheck {
    /** Enough for a Kerberos login to time out. */
    private static final int TRIAL_SECONDS = 300;

    /** The default of {@code bin/synod} outside a container. */
    private static final String DEFAULT_HEAP = "-Xmx1024m";

    private static final Pattern HEAP = Pattern.compile("-Xmx.*|-XX:(MaxHeapSize|MaxRAM|MaxRAMPercentage)=.*");

    /** With these properties, the trial would take the ports and the log files of the running server. */
    private static final Pattern INTRUSIVE =
            Pattern.compile("(?s)-D(com\\.sun\\.management|logback\\.|java\\.util\\.logging\\.).*");

    private final Path config;
    private final ServerLaunch launch;

    SettingsCheck(Path config, ServerLaunch.Machine machine) {
        this.config = config.toAbsolutePath();
        this.launch = new ServerLaunch(config, machine);
    }

    /** Prints the findings, and returns the exit code: 0 only if everything was checked, and nothing is refused. */
    int run(PrintWriter out) throws InterruptedException {
        if (!Files.isRegularFile(config)) {
            throw new AdminException(
                    AdminException.USAGE, "there is no file " + config + " that this user can see: correct --config");
        }
        List<String> unknowns = new ArrayList<>(launch.unknowns());
        List<String> refusals = List.of();
        try {
            refusals = trial();
            out.println("Checked " + config
                    + (launch.sources().isEmpty()
                            ? " without JVM options."
                            : " with the system properties and the heap size of "
                                    + String.join(" and ", launch.sources())
                                    + ". Other JVM options and JAVA_HOME are not checked."));
        } catch (IOException e) {
            unknowns.add(config + ", because the trial has failed: " + e.getMessage());
        }
        refusals.forEach(refusal -> out.println("Problem: " + refusal));
        unknowns.stream().distinct().forEach(unknown -> out.println("Not checked: " + unknown + "."));
        String release = Release.current().build();
        if (!refusals.isEmpty()) {
            out.println("Synod " + release + " does not start with these settings."
                    + " Correct them and repeat the check, because one problem can hide another.");
        } else if (!unknowns.isEmpty()) {
            out.println("It is unknown whether Synod " + release + " accepts the settings of this server.");
        } else {
            out.println("Synod " + release + " accepts these settings.");
        }
        return refusals.isEmpty() && unknowns.isEmpty() ? 0 : AdminException.FAILED;
    }

    private List<String> trial() throws IOException, InterruptedException {
        // The options can have secrets, so they stay off the command line. Only its owner can read a temporary
        // directory.
        Path folder = Files.createTempDirectory("synod-check").toAbsolutePath();
        Path options = folder.resolve("options");
        Path result = folder.resolve("result");
        try {
            Files.write(options, argumentFile().getBytes(Charset.forName(System.getProperty("native.encoding"))));
            ProcessBuilder builder = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "@" + options,
                            "-cp",
                            classPath(),
                            SettingsTrial.class.getName(),
                            config.toString(),
                            result.toString())
                    .directory(launch.directory().toFile())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD);
            builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
            await(builder.start());
            return Files.readAllLines(result);
        } finally {
            Files.deleteIfExists(options);
            Files.deleteIfExists(result);
            Files.delete(folder);
        }
    }

    private static void await(Process trial) throws IOException, InterruptedException {
        try {
            trial.getOutputStream().close();
            if (!trial.waitFor(TRIAL_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("it did not end in " + TRIAL_SECONDS + " s. Check the KDC and the key stores");
            }
            if (trial.exitValue() != 0) {
                throw new IOException("Java ended with code " + trial.exitValue() + ". Check the JVM options");
            }
        } finally {
            trial.destroyForcibly();
        }
    }

    /** Returns the options that can decide a start: the properties and the memory limits. Agents and logs stay with the server. */
    private String argumentFile() {
        List<String> options = new ArrayList<>(List.of("-XX:+UseG1GC", "-XX:TieredStopAtLevel=1", "-Xms8m"));
        if (launch.options().stream().noneMatch(HEAP.asMatchPredicate())) {
            options.add(DEFAULT_HEAP);
        }
        launch.options().stream()
                .filter(option -> option.startsWith("-D")
                        || option.startsWith("-XX:MaxDirectMemorySize=")
                        || HEAP.matcher(option).matches())
                .filter(INTRUSIVE.asMatchPredicate().negate())
                .forEach(options::add);
        return options.stream().map(SettingsCheck::quoted).collect(Collectors.joining("\n"));
    }

    private static String quoted(String option) {
        return '"'
                + option.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    /** The trial has another working directory, so the entries of this process must be absolute. */
    private String classPath() {
        Stream<String> own = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> new File(entry).getAbsolutePath());
        return Stream.concat(own, launch.classPath().stream()).collect(Collectors.joining(File.pathSeparator));
    }
}
