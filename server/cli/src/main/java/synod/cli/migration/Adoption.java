package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ConnectionOptions;
import synod.cli.service.PackageLayout;
import synod.client.NotConnectedException;
import synod.client.Servers;
import synod.server.config.PropertiesText;
import synod.server.data.DataFolder;
import synod.server.data.DataFolderException;
import synod.server.data.DataPaths;
import synod.server.files.DurableFile;

/**
 * Moves the server of this machine into {@code synod.service}, with its data, its number and its configuration, so that nothing of it
 * belongs to Apache ZooKeeper any more. The plan is written before the server stops, so a second run continues an interrupted one.
 */
final class Adoption {
    /** Root acts on this file, so it is not in /etc/synod, which a server with {@code reconfig} may change. */
    private static final Path PLAN = Path.of("/etc/synod-adoption.json");

    private static final Pattern FILE_LIMIT = Pattern.compile("(?m)^ulimit -n ([0-9]+)");
    private static final long POLL_MILLIS = 500;

    /** An alias would not do: a removal of the old package stops the service of that name. */
    private static final String STAND_IN = """
            # Stands in for Apache ZooKeeper, so that the services that need it still start. Stopping it does not stop Synod.
            [Unit]
            Description=Former Apache ZooKeeper, now synod.service
            Wants=synod.service
            After=synod.service

            [Service]
            Type=oneshot
            ExecStart=/bin/true
            RemainAfterExit=yes
            """;

    private final TakeoverFolder takeover;
    private final ConnectionOptions connection;
    private final int seconds;
    private final PrintWriter out;

    Adoption(TakeoverFolder takeover, ConnectionOptions connection, int seconds, PrintWriter out) {
        this.takeover = takeover;
        this.connection = connection;
        this.seconds = seconds;
        this.out = out;
    }

    void run(boolean isDryRun) throws IOException, InterruptedException {
        if (!Files.isDirectory(PackageLayout.DATA) && !Files.exists(PLAN)) {
            throw new StoppedException("this command needs the Debian package of Synod");
        }
        if (!Files.isWritable(PackageLayout.UNITS)) {
            throw new StoppedException("run this command as root");
        }
        AdoptionPlan interrupted = Files.exists(PLAN) ? AdoptionPlan.parse(Files.readString(PLAN)) : null;
        if (interrupted != null && !stillRuns(interrupted)) {
            out.println("An earlier run was interrupted." + (isDryRun ? " Run it again." : " Continuing."));
            if (!isDryRun) {
                carryOut(interrupted);
            }
            return;
        }
        TakeoverRecord record = takeover.read();
        if (record != null && !record.control().containsKey(MachineOptions.UNIT)) {
            if (!record.dataDirectory()
                    .toString()
                    .equals(keys(PackageLayout.CONFIG).get("dataDir"))) {
                throw withoutUnit(record.config());
            }
            record = null;
        }
        AdoptionPlan plan = record == null ? withoutTakeover() : afterTakeover(record);
        if (!show(plan) || isDryRun) {
            out.println("Nothing was changed.");
        } else if (record == null) {
            begin(plan);
        } else {
            OptionsAccess access = new OptionsAccess(connection, record.servers());
            try (TakeoverLock lock = TakeoverLock.await(connection, record.servers(), seconds, out)) {
                record.servers().all().forEach(address -> requireServing(access, address));
                lock.confirm();
                begin(plan);
                awaitServing(access, record.address());
            }
        }
    }

    /** An adoption that has not stopped the former service starts over, because that stop needs the checks and the turn again. */
    private boolean stillRuns(AdoptionPlan plan) throws IOException, InterruptedException {
        return !plan.hasFiles() && !plan.unit().equals(PackageLayout.UNIT) && isActive(plan.unit());
    }

    private AdoptionPlan afterTakeover(TakeoverRecord record) throws IOException {
        if (record.needs().tls() != connection.usesTls()) {
            throw new StoppedException("give the same TLS options as for the takeover");
        }
        OptionsAccess access = new OptionsAccess(connection, record.servers());
        requireServing(access, record.address());
        if (!access.report(record.address()).flag("is_finished")) {
            throw new StoppedException(
                    "the migration from ZooKeeper is not finished: run synod migrate switch and finish first");
        }
        Map<String, String> variables = PackageLayout.variables(takeover.script());
        List<String> options = new ArrayList<>(PackageLayout.javaOptions(variables));
        options.addAll(takeover.readMonitors());
        variables.keySet().removeAll(List.of("PATH", "SYNOD_CACHE", "SYNOD_OPTS"));
        Matcher limit = FILE_LIMIT.matcher(Files.readString(takeover.script()));
        AdoptionPlan.Start start =
                new AdoptionPlan.Start(options, variables, limit.find() ? Long.parseLong(limit.group(1)) : 0);
        return plan(record.config(), record.control().get(MachineOptions.UNIT), start, false);
    }

    /** Plans for a standalone Apache ZooKeeper, or for a {@code synod.service} that still uses its files. */
    private AdoptionPlan withoutTakeover() throws IOException, InterruptedException {
        List<Long> pids = ApacheProcess.search(ProcessTable.OF_MACHINE);
        if (pids.size() > 1) {
            throw new StoppedException("several servers of Apache ZooKeeper run here, as the processes " + pids);
        }
        if (pids.isEmpty()) {
            AdoptionPlan.Start start = new AdoptionPlan.Start(PackageLayout.javaOptions(), Map.of(), 0);
            return plan(PackageLayout.CONFIG, PackageLayout.UNIT, start, false);
        }
        ApacheProcess apache = ApacheProcess.readAny(ProcessTable.OF_MACHINE, pids.get(0));
        Map<String, String> keys = keys(apache.config());
        if (keys.containsKey("dynamicConfigFile")
                || keys.keySet().stream()
                                .filter(key -> key.startsWith("server."))
                                .count()
                        > 1) {
            throw new StoppedException(
                    "this ZooKeeper is a member of an ensemble: run synod migrate takeover, switch and finish first");
        }
        List<String> options = new ArrayList<>(apache.options().memory());
        options.addAll(apache.options().properties());
        options.addAll(apache.options().monitors());
        String maxFiles = apache.account().maxFiles();
        Map<String, String> environment = new TreeMap<>(apache.environment());
        environment.compute("SYNOD_CLASSPATH", (name, none) -> System.getenv(name));
        AdoptionPlan.Start start =
                new AdoptionPlan.Start(options, environment, maxFiles.matches("[0-9]+") ? Long.parseLong(maxFiles) : 0);
        String unit = apache.unit();
        // A unit with any other name may be a supervisor, or cron.
        AdoptionPlan plan = plan(
                apache.config(), unit != null && unit.matches("(?i).*(zookeeper|zk).*") ? unit : null, start, true);
        // Synod has never run with these settings, and an adoption has no rollback.
        Preparation.tryStandalone(apache, seconds).forEach(warning -> out.println("Warning: " + warning));
        return plan;
    }

    private static StoppedException withoutUnit(Path config) {
        return new StoppedException("this server has no service of systemd to itself. Stop it for good, copy " + config
                + " to " + PackageLayout.CONFIG + " and its options for Java to " + PackageLayout.ENVIRONMENT
                + ", and run this command again");
    }

    private static Map<String, String> keys(Path config) throws IOException {
        Map<String, String> keys = new TreeMap<>();
        PropertiesText.parse(PropertiesText.read(config))
                .forEach(entry -> keys.put(entry.key(), entry.value().strip()));
        return keys;
    }

    private static AdoptionPlan plan(Path config, @Nullable String unit, AdoptionPlan.Start start, boolean imports)
            throws IOException {
        if (unit == null) {
            throw withoutUnit(config);
        }
        Map<String, String> keys = keys(config);
        Path data = Path.of(keys.getOrDefault("dataDir", ""));
        Path journal = Path.of(keys.getOrDefault("dataLogDir", data.toString()));
        if (!data.isAbsolute() || !journal.isAbsolute()) {
            throw new StoppedException("give dataDir and dataLogDir absolute paths in " + config);
        }
        AdoptionPlan.Move move = AdoptedData.ofData(data);
        Path myId = data.resolve("myid");
        boolean isOfApache = !keys.containsKey("synod.import") && (imports || !Files.exists(data.resolve("synod")));
        return new AdoptionPlan(
                config,
                unit,
                move,
                journal.equals(data) ? move : AdoptedData.ofJournal(journal, move),
                Files.exists(myId) ? Files.readString(myId) : "",
                start,
                isOfApache && Files.isDirectory(data.resolve("version-2")),
                false);
    }

    /** Prints the plan, and fails if the service could not start afterwards. Returns false if there is nothing to do. */
    private boolean show(AdoptionPlan plan) throws IOException, InterruptedException {
        AdoptedFiles files = new AdoptedFiles(plan);
        if (plan.unit().equals(PackageLayout.UNIT)
                && plan.data().stays()
                && plan.journal().stays()
                && !Files.isSymbolicLink(plan.data().to().resolve("myid"))
                && files.origins().entrySet().stream()
                        .allMatch(copy -> copy.getKey().equals(copy.getValue()))) {
            AdoptedData.refuseLeftBehind(plan.data().to());
            out.println("No Apache ZooKeeper runs here, and " + PackageLayout.UNIT + " uses none of its files.");
            return false;
        }
        if (!plan.unit().equals(PackageLayout.UNIT) && isActive(PackageLayout.UNIT)) {
            throw new StoppedException(PackageLayout.UNIT + " runs another server: stop it first");
        }
        for (Path file : files.staying()) {
            String user = PackageLayout.USER;
            ProcessBuilder reader = new ProcessBuilder(
                    "setpriv", "--reuid=" + user, "--regid=" + user, "--init-groups", "test", "-r", file.toString());
            ProgramRun.output("the check that the user " + user + " can read " + file, reader, seconds);
        }
        out.println("Service:  " + plan.unit() + " -> " + PackageLayout.UNIT);
        out.println("Settings: " + plan.config() + " -> " + PackageLayout.CONFIG);
        files.origins().forEach((copy, origin) -> out.println("File:     " + origin + " -> " + copy));
        List.of(plan.data(), plan.journal()).stream()
                .distinct()
                .forEach(move ->
                        out.println("Data:     " + move.from() + (move.stays() ? " stays" : " -> " + move.to())));
        return true;
    }

    private static void requireServing(OptionsAccess access, Servers.Address address) {
        try {
            access.ask(address);
        } catch (NotConnectedException e) {
            throw new StoppedException("all servers must serve, but one does not: " + e.getMessage());
        }
    }

    private void awaitServing(OptionsAccess access, Servers.Address address) throws InterruptedException {
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds); ; ) {
            try {
                requireServing(access, address);
                return;
            } catch (StoppedException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    private void begin(AdoptionPlan plan) throws IOException, InterruptedException {
        DurableFile.secret(PLAN).replace(plan.text());
        carryOut(plan);
    }

    private void carryOut(AdoptionPlan plan) throws IOException, InterruptedException {
        if (!plan.hasFiles()) {
            out.println("Stopping " + plan.unit() + ".");
            // Without the option, systemd would also stop the services that require this one.
            systemctl("stop", "--job-mode=ignore-dependencies", plan.unit());
            for (long pid : ApacheProcess.search(ProcessTable.OF_MACHINE)) {
                CommandService.awaitEnd(ProcessTable.OF_MACHINE, pid, seconds);
            }
            try {
                DataFolder.refuseRunning(
                        new DataPaths(plan.data().from(), plan.journal().from()));
            } catch (DataFolderException e) {
                throw new StoppedException(String.valueOf(e.getMessage()));
            }
            // A boot must start no server while the files are on their way.
            systemctl("disable", PackageLayout.UNIT);
            retire(plan.unit());
            new AdoptedFiles(plan).write();
            DurableFile.secret(PLAN).replace(plan.withFiles().text());
        }
        if (!isActive(PackageLayout.UNIT)) {
            AdoptedData.move(plan, seconds, out);
        }
        boolean isOwn = plan.unit().equals(PackageLayout.UNIT);
        if (!isOwn) {
            DurableFile.of(PackageLayout.UNITS.resolve(plan.unit()))
                    .orNewWith("rw-r--r--")
                    .replace(STAND_IN);
        }
        takeover.clear();
        systemctl("daemon-reload");
        systemctl("enable", PackageLayout.UNIT);
        // From here on the server writes, so no run may move the old files again.
        Files.delete(PLAN);
        DurableFile.sync(PLAN.resolveSibling("."));
        out.println("Starting " + PackageLayout.UNIT + ".");
        systemctl("start", PackageLayout.UNIT);
        if (!isOwn) {
            systemctl("start", plan.unit());
        }
        out.println("The server runs in " + PackageLayout.UNIT + ". You can remove Apache ZooKeeper now.");
    }

    /** Leaves a unit that starts nothing under the name of the former one. Files of the operator are kept under other names. */
    private void retire(String unit) throws IOException, InterruptedException {
        if (unit.equals(PackageLayout.UNIT)) {
            return;
        }
        Path file = PackageLayout.UNITS.resolve(unit);
        for (Path own : List.of(file, PackageLayout.UNITS.resolve(unit + ".d"))) {
            Path kept = Path.of(own + ".before-synod");
            if (Files.exists(own, LinkOption.NOFOLLOW_LINKS) && !Files.exists(kept, LinkOption.NOFOLLOW_LINKS)) {
                Files.move(own, kept, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DurableFile.of(file).orNewWith("rw-r--r--").replace(STAND_IN.replace("Wants=synod.service\n", ""));
        systemctl("daemon-reload");
    }

    private boolean isActive(String unit) throws IOException, InterruptedException {
        return !List.of("inactive", "failed").contains(systemctl("show", "--value", "--property=ActiveState", unit));
    }

    private String systemctl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("systemctl"));
        command.addAll(List.of(arguments));
        return ProgramRun.output(seconds, command.toArray(String[]::new));
    }
}
