package synod.cli.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import synod.server.files.DurableFile;

/**
 * Runs Synod in the unit of Apache ZooKeeper, with a drop-in file. The unit keeps its name, its limits and its dependents, and a
 * boot starts exactly one of the products.
 *
 * @param units the folder of the operator's units
 * @param seconds the maximum time for one call of systemctl
 */
record SystemdService(String unit, Path units, TakeoverFolder folder, int seconds) implements ServiceControl {
    /** Without it, systemd would also stop the services that require this one, such as a Kafka broker. */
    private static final String ALONE = "--job-mode=ignore-dependencies";

    private static final String DROP_IN = """
            # Runs Synod in place of Apache ZooKeeper. "synod migrate takeover --back" removes this file.
            [Service]
            Type=simple
            ExecStart=
            ExecStart=/bin/sh %s
            ExecStartPost=
            ExecReload=
            ExecStop=
            ExecStopPost=
            PIDFile=
            RemainAfterExit=no
            KillMode=mixed
            KillSignal=SIGTERM
            TimeoutStopSec=60
            Restart=on-failure
            RestartSec=2
            # A restart does not help after a wrong configuration, a disk error, a broken rule or with a wrong data folder.
            RestartPreventExitStatus=2 3 4 6
            SuccessExitStatus=143
            """;

    /**
     * Checks that the unit can be stopped without harm.
     *
     * @param isNamed true if the operator has named the unit
     */
    void check(ApacheProcess apache, boolean isNamed) throws IOException, InterruptedException {
        // A script from init.d has no main process. A unit with any other name may be a supervisor, or cron.
        if (!isNamed
                && !property("MainPID").equals(Long.toString(apache.pid()))
                && !unit.matches("(?i).*zookeeper.*")) {
            throw new StoppedException("process " + apache.pid() + " is only a part of " + unit + ". If that unit runs"
                    + " nothing else, name it with --unit. Otherwise give --stop-apache and --start-apache");
        }
        if (!property("ActiveState").equals("active")) {
            throw new StoppedException(unit + " is not active, so it does not run process " + apache.pid());
        }
        String bound = property("BoundBy");
        if (!bound.isEmpty()) {
            throw new StoppedException(
                    "systemd would stop " + bound + " together with " + unit + ": replace its BindsTo= by Wants=");
        }
        if (!Files.isWritable(units)) {
            throw new StoppedException("cannot write to " + units + ": run this command as root");
        }
    }

    private Path dropIn() {
        // Systemd reads the files in the order of their names, and this one must come last.
        return units.resolve(unit + ".d").resolve("zz-synod.conf");
    }

    @Override
    public String plan() {
        return "Synod runs in " + unit + ", through " + dropIn() + ".";
    }

    @Override
    public void stopApache() throws IOException, InterruptedException {
        systemctl("stop", ALONE, unit);
    }

    @Override
    public void startApache() throws IOException, InterruptedException {
        if (Files.deleteIfExists(dropIn())) {
            DurableFile.sync(dropIn().resolveSibling("."));
        }
        restart();
    }

    @Override
    public void startSynod() throws IOException, InterruptedException {
        Files.createDirectories(units.resolve(unit + ".d"));
        DurableFile.of(dropIn()).orNewWith("rw-r--r--").replace(DROP_IN.formatted(folder.script()));
        DurableFile.sync(units);
        restart();
    }

    /** A plain start has no effect on a unit from init.d whose process has ended. */
    private void restart() throws IOException, InterruptedException {
        systemctl("daemon-reload");
        if (property("ActiveState").equals("failed")) {
            // The failed starts of one product must not count against the other.
            systemctl("reset-failed", unit);
        }
        systemctl("restart", ALONE, unit);
    }

    @Override
    public void stopSynod() throws IOException, InterruptedException {
        if (Files.exists(dropIn())) {
            systemctl("stop", ALONE, unit);
        }
    }

    @Override
    public boolean isSynodRunning() throws IOException, InterruptedException {
        return Files.exists(dropIn())
                && List.of("running", "start", "start-pre").contains(property("SubState"));
    }

    @Override
    public String synodLog() {
        return "See journalctl -u " + unit;
    }

    private String property(String name) throws IOException, InterruptedException {
        return systemctl("show", "--property=" + name, unit)
                .lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    private String systemctl(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("systemctl"));
        command.addAll(List.of(arguments));
        return ProgramRun.output(String.join(" ", command), new ProcessBuilder(command), seconds);
    }
}
