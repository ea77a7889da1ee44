package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import synod.feature.doctor.Doctor;
import synod.feature.doctor.DoctorCommand;
import synod.feature.doctor.DoctorFinding;
import synod.feature.doctor.DoctorReport;
import synod.feature.doctor.EnsembleChecks;
import synod.feature.doctor.EnsembleChecks.DoctorAnswer;
import synod.feature.doctor.Fix;
import synod.feature.doctor.ProcessState;
import synod.replica.members.list.ServerList;
import synod.server.data.DataFolder;
import synod.server.files.Directories;
import synod.server.state.NearLimit;
import synod.testkit.ZooCfg;

/** Three servers on fake machines, and an operator who follows the proposals of {@code doctor}. */
final class DoctorSite {
    /** One server. */
    static final class SiteServer {
        final Map<String, String> lines = new LinkedHashMap<>();
        final List<String> javaOptions = new ArrayList<>();
        final FakeMachine machine;
        final Path data;
        long dataBytes;
        long connectionsOfOneAddress;

        Map<String, Object> figures() {
            long heap = (javaOptions.contains("-Xmx2048m") ? 2 : 1) * FakeMachine.GIBIBYTE;
            return Map.of("synod_memory_data_bytes", dataBytes, "synod_memory_data_limit_bytes", heap / 4);
        }

        SiteServer(int number, Path data) throws IOException {
            this.machine = new FakeMachine(number);
            this.data = ZooCfg.writeId(data, number);
            lines.put("dataDir", data.toString());
            lines.put("clientPort", "2181");
            lines.put("synod.zone", "zone" + number);
            for (int other = 1; other <= 3; other++) {
                lines.put("server." + other, "db" + other + ":2888:3888");
            }
        }

        String text() {
            return lines.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
        }
    }

    final List<SiteServer> servers = new ArrayList<>();
    final SiteServer first;

    /** The values that the operator puts in place of the words in capital letters. */
    final Map<String, String> placeholders =
            new HashMap<>(Map.of("THIS-HOST", "db1", "ITS-OWN-NAME", "db7", "HOST-2", "db8", "ADDRESS", "10.0.0.2"));

    DoctorSite(Path folder) throws IOException {
        for (int number = 1; number <= 3; number++) {
            servers.add(new SiteServer(number, folder.resolve("data " + number)));
        }
        first = servers.get(0);
        // A server finds its number in the folder that it is given.
        Path other = ZooCfg.writeId(folder.resolve("other"), 1);
        placeholders.put("/LOCAL-DISK/synod", other.toString());
    }

    void setEverywhere(String key, String value) {
        servers.forEach(server -> server.lines.put(key, value));
    }

    /** Runs {@code doctor zoo.cfg} on the first machine. */
    DoctorReport local() {
        return DoctorCommand.check(
                Features.ALL.parser(), Features.ALL.all(), first.text(), first.javaOptions, first.machine);
    }

    /** Runs {@code doctor --ensemble}. */
    DoctorReport ensemble() {
        List<DoctorAnswer> answers = new ArrayList<>();
        for (SiteServer server : servers) {
            Doctor.Examination result = Doctor.examine(
                    DoctorCommand.setup(
                            Features.ALL.parser().parse(server.text(), "", new TreeMap<>(), DataFolder::readMyId),
                            ServerList.EMPTY,
                            List.of()),
                    new ProcessState(
                            7,
                            FakeMachine.GIBIBYTE,
                            new ProcessState.ServerLoad(
                                    10, 1_000, List.of(), NearLimit.of(server.figures(), Map.of()))),
                    server.machine,
                    false);
            Map<String, Object> facts = new HashMap<>(result.facts());
            facts.put("wall_millis", 5_000 + server.machine.clockAheadMillis);
            facts.put(
                    "load",
                    Map.of(
                            "address_connections",
                            server.connectionsOfOneAddress,
                            "max_address_connections",
                            Long.parseLong(server.lines.getOrDefault("maxClientCnxns", "60"))));
            Map<String, Object> fields = new HashMap<>(result.report().fields());
            fields.put("facts", facts);
            answers.add(new DoctorAnswer(Integer.toString(answers.size()), fields, 4_900, 5_100));
        }
        return EnsembleChecks.of(answers);
    }

    /** Carries out the steps of a finding: at its server, or at all servers if the advice says so. */
    void apply(DoctorFinding finding) throws IOException, InterruptedException {
        assertThat(finding.fix()).as("the steps of %s", finding).isNotEmpty();
        String place = finding.server();
        List<SiteServer> targets = finding.advice().contains("all ")
                ? servers
                : List.of(place == null ? first : servers.get(Integer.parseInt(place)));
        for (Fix step : finding.fix()) {
            String text = step.text();
            for (Map.Entry<String, String> word : placeholders.entrySet()) {
                text = text.replace(word.getKey(), word.getValue());
            }
            for (SiteServer server : targets) {
                switch (step.action()) {
                    case SET -> server.lines.put(text.split("=", 2)[0], text.split("=", 2)[1]);
                    case REMOVE ->
                        assertThat(server.lines.remove(text)).as(text).isNotNull();
                    case RUN -> run(text, server);
                }
            }
        }
    }

    /** Gives a command the effect that it has on a real machine. */
    private void run(String command, SiteServer server) throws IOException, InterruptedException {
        FakeMachine machine = server.machine;
        String folder = "'" + server.data + "'";
        if (command.startsWith("mkdir -p ")) {
            assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor())
                    .isZero();
        } else if (command.equals("sudo mv '" + server.data.resolve("synod-aside") + "' /ARCHIVE-DIRECTORY")) {
            Directories.delete(server.data.resolve("synod-aside"));
        } else if (command.equals("sudo chown -R synod " + folder)
                || command.equals("sudo install -d -o synod " + folder)) {
            machine.folders.keySet().removeIf(path -> path.startsWith(server.data));
        } else if (command.matches("sudo -u \\w+ synod doctor ZOO.CFG")) {
            machine.user = command.split(" ", -1)[2];
        } else if (command.matches("echo '\\S+ \\S+' \\| sudo tee -a /etc/hosts")) {
            String[] words = command.split("[' ]+", -1);
            machine.names.put(words[2], List.of(words[1]));
        } else if (command.equals("synod server ZOO.CFG") || command.equals("sudo ufw allow 2888/tcp")) {
            servers.forEach(any -> any.machine.probes.clear());
        } else if (command.equals("sudo timedatectl set-ntp true")) {
            machine.isUnsynchronized = false;
            machine.clockAheadMillis = 0;
            machine.jumpMillis = 0;
        } else if (command.matches("export SYNOD_OPTS=\"\\$SYNOD_OPTS -Xmx\\w+\"")) {
            server.javaOptions.add(command.replaceAll(".* |\"", ""));
        } else if (command.equals("sudo synod migrate adopt")) {
            machine.files.computeIfPresent(
                    "/etc/default/synod", (file, text) -> text.replace("/etc/zookeeper/conf", "/etc/synod"));
        } else if (command.equals("sudo swapoff -a")) {
            machine.files.put("/proc/meminfo", "SwapTotal: 0 kB\nSwapFree: 0 kB\n");
        } else if (command.equals("sudo systemctl set-property synod CPUQuota=")) {
            machine.files.put("/sys/fs/cgroup/synod/cpu.stat", "usage_usec 5\n");
        } else if (command.matches("sudo prlimit --nofile=[0-9]+ --pid \\$\\$")) {
            String limit = command.replaceAll("[^0-9]", "");
            machine.files.put("/proc/self/limits", "Max open files " + limit + " " + limit + " files\n");
        } else {
            throw new AssertionError("unknown command: " + command);
        }
    }
}
