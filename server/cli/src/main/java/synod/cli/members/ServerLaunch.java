package synod.cli.members;

import static synod.cli.members.ServerEnvironment.CLASS_PATH;
import static synod.cli.members.ServerEnvironment.JAVA_HOME;
import static synod.cli.members.ServerEnvironment.OPTIONS;
import static synod.cli.members.ServerEnvironment.WITH_OPTIONS;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.cli.service.JavaWords;
import synod.cli.service.PackageLayout;
import synod.client.internal.text.TypedText;

/**
 * Finds the environment and the working directory with which a server of this machine will start next. The variables of the running
 * server come first. Those of the package and of this command replace them, so that a correction counts before the restart.
 */
final class ServerLaunch {
    private static final String MAIN_CLASS = "synod.server.Main";
    private static final String COMMAND = "this command";
    private static final String OPTIONS_FILE = "-XX:VMOptionsFile=";

    /** An argument file can name a file of options, which cannot name another one. */
    private static final int MAX_NESTING = 2;

    /**
     * The places of a machine.
     *
     * @param processes the directory {@code /proc}
     * @param variables the environment of this command
     */
    record Machine(Path processes, Map<String, String> variables, Path packageConfig, Path packageVariables) {
        /** The launcher renames the variables with JVM options, so that they do not apply to this process. */
        static Machine local() {
            Map<String, String> variables = new TreeMap<>(System.getenv());
            for (String name : WITH_OPTIONS) {
                String value = variables.remove("SYNOD_NEXT_" + name);
                if (value != null) {
                    variables.put(name, value);
                }
            }
            return new Machine(Path.of("/proc"), variables, PackageLayout.CONFIG, PackageLayout.ENVIRONMENT);
        }
    }

    private final Machine machine;
    private final Path config;
    private final ServerEnvironment environment = new ServerEnvironment();
    private final List<String> options = new ArrayList<>();
    private final List<String> unknowns = new ArrayList<>();
    private final @Nullable Path process;
    private Path directory = Path.of("").toAbsolutePath();
    private boolean hasVariables;

    ServerLaunch(Path config, @Nullable Path javaHome, Machine machine) {
        this.machine = machine;
        this.config = config.toAbsolutePath();
        boolean isOfPackage = isSameFile(this.config, machine.packageConfig());
        if (isOfPackage && Files.isExecutable(PackageLayout.DATA)) {
            directory = PackageLayout.DATA;
        }
        if (isOfPackage) {
            environment.override(Map.of("PATH", PackageLayout.SERVICE_PATH), PackageLayout.UNIT);
        } else {
            environment.override(ownVariables(name -> !isForServer(name)), COMMAND);
        }
        process = findProcess();
        if (process != null) {
            addProcess(process);
        }
        if (isOfPackage) {
            addPackage();
        }
        if (machine.variables().containsKey(OPTIONS)) {
            hasVariables = true;
            environment.override(ownVariables(ServerLaunch::isForServer), COMMAND);
        }
        // The operator's JAVA_HOME says nothing about the server, because this command would not start with an old one.
        if (javaHome != null) {
            environment.override(Map.of(JAVA_HOME, javaHome.toAbsolutePath().toString()), "--java-home");
        } else if (process == null && !isOfPackage && !machine.variables().containsKey("SYNOD_CONTAINER")) {
            unknowns.add("the server's Java, because no server was found that runs with this file."
                    + " Name it with --java-home");
        }
        if (!hasVariables) {
            unknowns.add("the JVM options, because "
                    + (process == null
                            ? "no server was found that runs with this file"
                            : "the environment of the server cannot be read")
                    + ". Set " + OPTIONS + " to them, or to an empty text if there are none");
        }
        expand(environment.options(), 0);
    }

    /** Returns the options, with the content of argument files. The last one counts. They can have secrets. */
    List<String> options() {
        return options;
    }

    ServerEnvironment environment() {
        return environment;
    }

    Path directory() {
        return directory;
    }

    boolean isRunning() {
        return process != null;
    }

    /** Returns true if another user has chosen the Java and its options, and could so run code in a trial of this user. */
    boolean isOfAnotherUser() {
        return process != null && !isOwn(process);
    }

    /** Returns what cannot be seen from here, each with the reason and the next step. */
    List<String> unknowns() {
        return unknowns;
    }

    private static boolean isForServer(String variable) {
        return WITH_OPTIONS.contains(variable) || variable.equals(CLASS_PATH);
    }

    private Map<String, String> ownVariables(Predicate<String> names) {
        Map<String, String> variables = new TreeMap<>(machine.variables());
        variables.keySet().removeIf(names.negate());
        return variables;
    }

    private @Nullable Path findProcess() {
        try (Stream<Path> all = Files.list(machine.processes())) {
            return all.filter(process -> process.getFileName().toString().matches("[0-9]+"))
                    .filter(this::runsWithConfig)
                    .max(Comparator.comparing(this::isOwn))
                    .orElse(null);
        } catch (IOException e) {
            // Only Linux has this directory.
            return null;
        }
    }

    private boolean runsWithConfig(Path process) {
        List<String> words = words(process.resolve("cmdline"));
        if (words.size() < 3 || !words.get(words.size() - 2).equals(MAIN_CLASS)) {
            return false;
        }
        try {
            Path named = Path.of(words.get(words.size() - 1));
            if (!named.isAbsolute()) {
                return isSameFile(process.resolve("cwd").resolve(named), config);
            }
            // A server in a container can have another file at the same path.
            Path root = process.resolve("root");
            return isSameFile(
                    Files.isDirectory(root) ? root.resolve(named.toString().substring(1)) : named, config);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    /** Linux hides the directory and the environment of a process with capabilities, such as the service, even from its user. */
    private void addProcess(Path process) {
        try {
            directory = process.resolve("cwd").toRealPath();
        } catch (IOException e) {
            // The default is right for the package. Otherwise a relative path leads to a refusal that names it.
        }
        Map<String, String> variables = new TreeMap<>();
        for (String variable : words(process.resolve("environ"))) {
            String[] parts = variable.split("=", 2);
            variables.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        hasVariables = !variables.isEmpty();
        environment.follow(words(process.resolve("cmdline")), variables, "process " + process.getFileName());
        if (!isOwn(process)) {
            unknowns.add("the settings, because the server runs as another user."
                    + " Repeat this command with sudo -u '#" + user(process) + "'");
        }
    }

    private boolean isOwn(Path process) {
        return user(process).equals(user(machine.processes().resolve("self")));
    }

    private void addPackage() {
        Path file = machine.packageVariables();
        try {
            Map<String, String> variables = Files.notExists(file) ? Map.of() : PackageLayout.variables(file);
            environment.override(variables, file.toString());
            hasVariables = true;
        } catch (IOException e) {
            if (!machine.variables().containsKey(OPTIONS)) {
                unknowns.add("the JVM options in " + file + ", because it cannot be read. Set " + OPTIONS + " to them");
            }
        }
    }

    private void expand(List<String> words, int nesting) {
        for (String word : words) {
            if (nesting == MAX_NESTING || !(word.startsWith("@") || word.startsWith(OPTIONS_FILE))) {
                options.add(word);
                continue;
            }
            String name = word.substring(word.startsWith("@") ? 1 : OPTIONS_FILE.length());
            try {
                expand(JavaWords.split(TypedText.read(directory.resolve(name)), true), nesting + 1);
            } catch (IOException | InvalidPathException e) {
                unknowns.add("the JVM options in " + name + ", because it cannot be read."
                        + " Correct its path or its permissions");
            }
        }
    }

    private static String user(Path process) {
        return text(process.resolve("status"))
                .lines()
                .filter(line -> line.startsWith("Uid:"))
                .map(line -> line.replaceFirst("Uid:\\s*([0-9]+).*", "$1"))
                .findFirst()
                .orElse("");
    }

    private static List<String> words(Path file) {
        return Stream.of(text(file).split("\0", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** Returns an empty text if the process has ended, or hides this file. */
    private static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    private static boolean isSameFile(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException e) {
            return false;
        }
    }
}
