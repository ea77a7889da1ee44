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
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminException;
import synod.cli.output.HumanText;
import synod.cli.service.PackageLayout;
import synod.server.SettingsTrial;
import synod.server.api.JsonObject;
import synod.server.state.Release;

/**
 * Decides whether this release starts with the settings of a server on this machine. The launcher tries the server's Java and its
 * options, and a {@link SettingsTrial} in that Java tries the rest.
 */
final class SettingsCheck {
    /** Enough for a Kerberos login to time out. */
    private static final int TRIAL_SECONDS = 300;

    /** The default of {@code bin/synod} outside a container. */
    private static final String DEFAULT_HEAP = "-Xmx1024m";

    private static final Pattern HEAP = Pattern.compile("-Xmx.*|-XX:(MaxHeapSize|MaxRAM|MaxRAMPercentage)=.*");

    /** With these properties, the trial would take the ports and the log files of the running server. */
    private static final Pattern INTRUSIVE =
            Pattern.compile("(?s)-D(com\\.sun\\.management|logback\\.|java\\.util\\.logging\\.).*");

    private static final Charset NATIVE = Charset.forName(System.getProperty("native.encoding"));

    /** The exit code of {@code bin/synod} if it refuses a Java or an option. */
    private static final int LAUNCHER_REFUSAL = 2;

    private final Path config;
    private final @Nullable String launcher;
    private final ServerLaunch launch;
    private final List<String> refusals = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> unknowns;

    SettingsCheck(Path config, @Nullable Path javaHome, ServerLaunch.Machine machine) {
        this.config = config.toAbsolutePath();
        this.launcher = machine.variables().get("SYNOD_LAUNCHER");
        this.launch = new ServerLaunch(config, javaHome, machine);
        this.unknowns = new ArrayList<>(launch.unknowns());
    }

    /** Prints the findings, and returns the exit code: 0 only if everything was checked, and nothing is refused. */
    int run(PrintWriter out) throws InterruptedException {
        if (!Files.isRegularFile(config)) {
            throw new AdminException(
                    AdminException.USAGE, "there is no file " + config + " that this user can see: correct --config");
        }
        if (!launch.isOfAnotherUser()) {
            out.println("Checking " + config + " with " + launch.environment().describe() + ".");
            out.println("The check loads no agent, no class archive and no data.");
            checkSettings(checkJava());
            checkObjectHeaders();
        }
        warnings.forEach(warning -> out.println("Warning: " + warning + "."));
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

    /** Returns the findings of {@link #run}. */
    JsonObject json() {
        return JsonObject.of("release", Release.current().build())
                .with("problems", refusals)
                .with("warnings", warnings)
                .with("unchecked", unknowns.stream().distinct().toList());
    }

    private void checkObjectHeaders() {
        String on = "-XX:+UseCompactObjectHeaders";
        if (launch.options().lastIndexOf(on) > launch.options().lastIndexOf("-XX:-UseCompactObjectHeaders")) {
            warnings.add("with " + on + ", Java 25.0.3 can corrupt a copied array (JDK-8380060), and so the data."
                    + " Remove the option");
        }
    }

    /** Returns the Java for the trial of the settings: the server's if it starts, or else that of this command. */
    private String checkJava() throws InterruptedException {
        String ownJava = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        if (launcher == null) {
            unknowns.add("the server's Java, because that needs the start script. Run this command with bin/synod");
            return ownJava;
        }
        try (TrialFolder folder = new TrialFolder()) {
            Path java = folder.file("java");
            Path errors = folder.file("errors");
            ProcessBuilder builder = new ProcessBuilder(launcher, "--server-trial")
                    .redirectOutput(java.toFile())
                    .redirectError(errors.toFile());
            setEnvironment(builder);
            int code = await(builder, "Run java -version with the JVM options");
            if (code == 0) {
                return text(java);
            }
            // A warning about the size of the heap can precede the refusal.
            String said = text(errors);
            String reason =
                    HumanText.escaped(said.replaceFirst("(?ms).*^synod: ", "").replaceAll("\\s*\\n\\s*", " "));
            if (code != LAUNCHER_REFUSAL) {
                throw new IOException(launcher + " ended with code " + code + ": " + reason);
            }
            refusals.add(
                    reason + "\n  Correct it where the server is started. Unless that is " + PackageLayout.ENVIRONMENT
                            + ", also give the new values to this command, with --java-home and SYNOD_OPTS.");
        } catch (IOException e) {
            unknowns.add("the server's Java, because the trial has failed: " + e.getMessage());
        }
        return ownJava;
    }

    private void checkSettings(String java) throws InterruptedException {
        try (TrialFolder folder = new TrialFolder()) {
            // The options can have secrets, so they stay off the command line.
            Path options = Files.write(folder.file("options"), argumentFile().getBytes(NATIVE));
            Path result = folder.file("result");
            ProcessBuilder builder = new ProcessBuilder(
                            java,
                            "@" + options,
                            "-cp",
                            classPath(),
                            SettingsTrial.class.getName(),
                            config.toString(),
                            result.toString(),
                            Boolean.toString(launch.isRunning()))
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD);
            setEnvironment(builder);
            builder.environment().keySet().removeAll(ServerEnvironment.WITH_OPTIONS);
            int code = await(builder, "Check the KDC and the key stores");
            if (code != 0) {
                throw new IOException("Java ended with code " + code + ". Check the JVM options");
            }
            for (String line : Files.readAllLines(result)) {
                if (line.startsWith(SettingsTrial.UNKNOWN)) {
                    unknowns.add(line.substring(SettingsTrial.UNKNOWN.length()));
                } else if (line.startsWith(SettingsTrial.WARNING)) {
                    warnings.add(line.substring(SettingsTrial.WARNING.length()));
                } else {
                    refusals.add(line);
                }
            }
        } catch (IOException e) {
            unknowns.add(config + ", because the trial has failed: " + e.getMessage());
        }
    }

    private void setEnvironment(ProcessBuilder builder) {
        builder.environment().clear();
        builder.environment().putAll(launch.environment().values());
        // With these, the trial could report to systemd in the name of the server, or record a data directory for it.
        builder.environment().keySet().removeAll(List.of("NOTIFY_SOCKET", "SYNOD_DATA_MARK"));
    }

    /** Runs a trial in the server's working directory, and returns its exit code. */
    private int await(ProcessBuilder builder, String adviceAfterTimeout) throws IOException, InterruptedException {
        Process trial = builder.directory(launch.directory().toFile()).start();
        try {
            trial.getOutputStream().close();
            if (!trial.waitFor(TRIAL_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException("it did not end in " + TRIAL_SECONDS + " s. " + adviceAfterTimeout);
            }
            return trial.exitValue();
        } finally {
            trial.descendants().forEach(ProcessHandle::destroyForcibly);
            trial.destroyForcibly();
        }
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), NATIVE).strip();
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
        String jars = launch.environment().value(ServerEnvironment.CLASS_PATH);
        return own.collect(Collectors.joining(File.pathSeparator)) + (jars.isEmpty() ? "" : File.pathSeparator + jars);
    }

    /** A temporary directory, which only its owner can read. */
    private static final class TrialFolder implements AutoCloseable {
        private final Path path;
        private final List<Path> files = new ArrayList<>();

        TrialFolder() throws IOException {
            path = Files.createTempDirectory("synod-check").toAbsolutePath();
        }

        Path file(String name) {
            files.add(path.resolve(name));
            return files.getLast();
        }

        @Override
        public void close() throws IOException {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
            Files.delete(path);
        }
    }
}
