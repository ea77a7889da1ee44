package synod.cli.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.cli.client.StateFolder;
import synod.cli.client.UsageException;
import synod.cli.service.JavaWords;
import synod.client.internal.text.TypedText;
import synod.server.files.DurableFile;

/**
 * The folder of a takeover. Root runs commands from it, so it is not in the data folder, which the server's user can change.
 *
 * <pre>
 * run            starts Synod as Apache ZooKeeper ran; with arguments, it runs another command of Synod in the same way
 * java-options   the system properties; only the server's user can read them
 * java-monitors  the agents and the settings of JMX, for the server alone; only its user can read them
 * state.json     the {@link TakeoverRecord}
 * </pre>
 */
record TakeoverFolder(Path path) {
    static final String DESCRIPTION =
            "Directory for the takeover's start script and state. Default for root: /etc/synod/takeover.";

    private static final Set<PosixFilePermission> FOR_ALL = PosixFilePermissions.fromString("rwxr-xr-x");

    private static final String SCRIPT = """
            #!/bin/sh
            # Starts Synod with the user, the limits and the Java options of the Apache ZooKeeper that it has replaced.
            # With arguments, it runs that command of Synod instead. SYNOD_OPTS below has the size of the heap.
            ulimit -n %s 2>/dev/null
            [ "$(id -u)" = %s ] || exec setpriv %s env -i PATH="$PATH" /bin/sh %s "$@"
            umask %s
            cd %s || exit 2
            unset JAVA_HOME JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS JVMFLAGS SERVER_JVMFLAGS ZK_SERVER_HEAP JMXPORT
            %s
            [ $# -gt 0 ] || set -- server %s
            [ "$1" != server ] || SYNOD_OPTS="$SYNOD_OPTS @%s"
            exec %s "$@"
            """;

    /** Returns the given folder, or the default one. */
    static TakeoverFolder of(@Nullable Path given) {
        if (given != null) {
            return new TakeoverFolder(given.toAbsolutePath().normalize());
        }
        return new TakeoverFolder(
                "root".equals(System.getProperty("user.name"))
                        ? Path.of("/etc/synod/takeover")
                        : StateFolder.path().resolve("takeover"));
    }

    Path script() {
        return path.resolve("run");
    }

    Path options() {
        return path.resolve("java-options");
    }

    private Path monitors() {
        return path.resolve("java-monitors");
    }

    /** Returns the options that only the server gets. A takeover of an earlier release has none. */
    List<String> readMonitors() throws IOException {
        return Files.exists(monitors()) ? JavaWords.split(TypedText.read(monitors()), true) : List.of();
    }

    private Path record() {
        return path.resolve("state.json");
    }

    /** Returns the record; null if there is no takeover. */
    @Nullable
    TakeoverRecord read() throws IOException {
        if (!Files.exists(record())) {
            return null;
        }
        requireOwn();
        try {
            return TakeoverRecord.parse(TypedText.read(record()));
        } catch (IllegalArgumentException e) {
            throw new StoppedException(record() + " is damaged: " + e.getMessage());
        }
    }

    void write(TakeoverRecord state) throws IOException {
        DurableFile.secret(record()).replace(state.text());
    }

    /**
     * Writes the script and the options.
     *
     * @param environment that of this command; it names the programs Java and Synod
     */
    void install(ApacheProcess apache, JavaOptions options, Map<String, String> environment) throws IOException {
        // SYNOD_OPTS and the lines of a unit are split at white space.
        if (!path.toString().matches("[A-Za-z0-9_./+-]+")) {
            throw new UsageException("--state-dir must have only letters, digits and _ . / + -, unlike " + path);
        }
        String script = scriptText(apache, options, environment);
        create(path);
        requireOwn();
        writeOptions(options(), options.properties(), apache.account());
        writeOptions(monitors(), options.monitors(), apache.account());
        DurableFile.secret(script()).replace(script);
        Files.setPosixFilePermissions(script(), FOR_ALL);
    }

    private static void writeOptions(Path file, List<String> options, ApacheProcess.Account reader) throws IOException {
        DurableFile.secret(file).replace(JavaOptions.argumentFile(options));
        Files.setAttribute(file, "unix:uid", reader.user());
    }

    /** The user of the server must reach the files, whatever the umask of root is. */
    private static void create(Path folder) throws IOException {
        Path parent = folder.getParent();
        if (parent != null && !Files.isDirectory(folder)) {
            create(parent);
            Files.setPosixFilePermissions(Files.createDirectory(folder), FOR_ALL);
            DurableFile.sync(parent);
        }
    }

    private void requireOwn() throws IOException {
        Set<PosixFilePermission> rights = Files.getPosixFilePermissions(path);
        if (!Files.getOwner(path).equals(Files.getOwner(Path.of("/proc/self")))
                || rights.contains(PosixFilePermission.GROUP_WRITE)
                || rights.contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new StoppedException(
                    path + " has commands that this program runs, so only you may be able to write to"
                            + " it. Run this command as its owner, or choose another --state-dir");
        }
    }

    private String scriptText(ApacheProcess apache, JavaOptions options, Map<String, String> environment) {
        String launcher = environment.get("SYNOD_LAUNCHER");
        if (launcher == null) {
            throw new UsageException("run this command with bin/synod: the start script needs its path");
        }
        Map<String, String> variables = new TreeMap<>(apache.environment());
        for (String name : List.of("PATH", "JAVA_HOME", "SYNOD_CLASSPATH")) {
            if (environment.containsKey(name)) {
                variables.put(name, environment.get(name));
            }
        }
        variables.put("SYNOD_CACHE", "");
        variables.put("SYNOD_OPTS", String.join(" ", options.memory()) + " @" + options());
        ApacheProcess.Account account = apache.account();
        String groups =
                account.groups().isEmpty() ? "--clear-groups" : "--groups=" + String.join(",", account.groups());
        return SCRIPT.formatted(
                account.maxFiles(),
                account.user(),
                "--reuid=" + account.user() + " --regid=" + account.group() + " " + groups,
                script(),
                account.umask(),
                quoted(apache.directory().toString()),
                variables.entrySet().stream()
                        .map(variable -> "export " + variable.getKey() + "=" + quoted(variable.getValue()))
                        .collect(Collectors.joining("\n")),
                quoted(apache.config().toString()),
                monitors(),
                quoted(launcher));
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /** Returns a command of Synod that runs as the server does. Without arguments, it is the server. */
    List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(List.of("/bin/sh", script().toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Deletes the state, the script and the options. Logs stay. */
    void clear() throws IOException {
        for (Path file : List.of(record(), script(), options(), monitors())) {
            Files.deleteIfExists(file);
        }
    }
}
