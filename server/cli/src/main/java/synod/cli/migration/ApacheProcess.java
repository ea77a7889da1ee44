package synod.cli.migration;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.cli.service.JavaWords;
import synod.client.internal.text.TypedText;
import synod.server.config.ReleaseDefaults;

/**
 * A running server of Apache ZooKeeper.
 *
 * @param directory its working directory, at which relative paths begin
 * @param environment the variables that Synod needs too
 * @param unit the service of systemd that contains the process, and may be that of a supervisor; null for none
 */
record ApacheProcess(
        long pid,
        Path config,
        Path directory,
        JavaOptions options,
        SortedMap<String, String> environment,
        Account account,
        @Nullable String unit) {
    /**
     * The rights and limits of a process.
     *
     * @param maxFiles the hard limit of open files
     */
    record Account(int user, int group, List<String> groups, String umask, String maxFiles) {}

    private static final String MEMBER = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
    private static final String STANDALONE = "org.apache.zookeeper.server.ZooKeeperServerMain";
    private static final String OPTIONS_FILE = "-XX:VMOptionsFile=";
    private static final Pattern NEEDED_VARIABLE = Pattern.compile("KRB5[A-Z_]*|TZ|LANG|LC_ALL|LC_CTYPE");
    private static final Pattern UNIT = Pattern.compile(
            "^[0-9]+:(?:name=systemd)?:/system\\.slice/(?:[^/\\n]+\\.slice/)*([^/\\n]+\\.service)", Pattern.MULTILINE);

    /** Returns the ids of the processes that run a server. */
    static List<Long> search(ProcessTable processes) throws IOException {
        return processes.pids().stream()
                .filter(pid -> isServer(processes.command(pid)))
                .toList();
    }

    /** Wrappers such as sudo have the same words in their commands, but not at the start. */
    static boolean isServer(List<String> command) {
        return !command.isEmpty()
                && command.get(0).matches("(.*/)?java")
                && (command.contains(MEMBER) || command.contains(STANDALONE));
    }

    /** @throws StoppedException if Synod cannot take the place of this process */
    static ApacheProcess read(ProcessTable processes, long pid) throws IOException {
        if (!processes.command(pid).contains(MEMBER)) {
            throw standalone(pid);
        }
        return readAny(processes, pid);
    }

    private static StoppedException standalone(long pid) {
        return new StoppedException(
                "process " + pid + " is a standalone server. Run synod migrate adopt, or stop it and start Synod on"
                        + " its data with synod.import=auto (docs/move/migrate.md)");
    }

    /** Reads a member or a standalone server, which must have a configuration file. */
    static ApacheProcess readAny(ProcessTable processes, long pid) throws IOException {
        List<String> command = processes.command(pid);
        int main = Math.max(command.indexOf(MEMBER), command.indexOf(STANDALONE));
        if (main < 0 || command.size() != main + 2) {
            throw standalone(pid);
        }
        try {
            Path directory = Files.readSymbolicLink(processes.file(pid, "cwd"));
            Path config = directory.resolve(command.get(main + 1));
            if (!Files.isSameFile(processes.file(pid, "root"), Path.of("/"))) {
                throw new StoppedException("process " + pid
                        + " runs in a container. Replace its image (docs/install/replace-an-image.md)");
            }
            SortedMap<String, String> environment = environment(processes.text(pid, "environ"));
            JavaOptions options = options(command.subList(1, main), environment, directory)
                    .withDefaults(ReleaseDefaults.optionsOf(ApacheJar.version(processes, pid)));
            environment.keySet().removeIf(NEEDED_VARIABLE.asMatchPredicate().negate());
            Matcher unit = UNIT.matcher(processes.text(pid, "cgroup"));
            return new ApacheProcess(
                    pid,
                    config,
                    directory,
                    options,
                    environment,
                    account(processes, pid),
                    unit.find() ? unit.group(1) : null);
        } catch (AccessDeniedException e) {
            throw new StoppedException("no permission to read " + e.getFile()
                    + ": run this command as root, or as the user of that server");
        }
    }

    private static SortedMap<String, String> environment(String text) {
        SortedMap<String, String> variables = new TreeMap<>();
        for (String variable : text.split("\0", -1)) {
            int sign = variable.indexOf('=');
            if (sign > 0) {
                variables.put(variable.substring(0, sign), variable.substring(sign + 1));
            }
        }
        return variables;
    }

    /** Collects the options from all places, in the order in which Java reads them. */
    private static JavaOptions options(List<String> arguments, Map<String, String> environment, Path directory)
            throws IOException {
        List<String> words = new ArrayList<>();
        words.addAll(JavaWords.split(environment.getOrDefault("JAVA_TOOL_OPTIONS", ""), false));
        words.addAll(JavaWords.split(environment.getOrDefault("JDK_JAVA_OPTIONS", ""), false));
        words.addAll(arguments);
        words.addAll(JavaWords.split(environment.getOrDefault("_JAVA_OPTIONS", ""), false));
        return JavaOptions.of(expand(expand(words, "@", directory), OPTIONS_FILE, directory));
    }

    /** Replaces each word that names a file of options by the words in that file. */
    private static List<String> expand(List<String> words, String prefix, Path directory) throws IOException {
        List<String> expanded = new ArrayList<>();
        for (String word : words) {
            if (word.startsWith(prefix)) {
                String text = TypedText.read(directory.resolve(word.substring(prefix.length())));
                expanded.addAll(JavaWords.split(text, prefix.equals("@")));
            } else {
                expanded.add(word);
            }
        }
        return expanded;
    }

    private static Account account(ProcessTable processes, long pid) throws IOException {
        List<String> umask = processes.values(pid, "status", "Umask:");
        return new Account(
                Integer.parseInt(processes.values(pid, "status", "Uid:").get(1)),
                Integer.parseInt(processes.values(pid, "status", "Gid:").get(1)),
                processes.values(pid, "status", "Groups:"),
                umask.isEmpty() ? "0027" : umask.get(0),
                processes.values(pid, "limits", "Max open files").get(1));
    }
}
