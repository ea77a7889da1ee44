package synod.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.replica.identity.StartStep;
import synod.replica.identity.Startup;
import synod.server.config.ServerConfiguration;
import synod.server.json.Json;
import synod.server.process.ExitCode;
import synod.server.process.HostEnvironment;
import synod.server.process.JdkPreload;

/**
 * Program that runs servers in a temporary folder and sends them requests, so that the launcher can save the loaded
 * classes. It starts a server alone twice, then an ensemble whose leader stops and returns. With saved classes, a server starts
 * faster, and neither an election nor a catch-up waits for classes to load.
 */
public final class TrainingRun {
    /** The second start reads a snapshot and a journal. */
    private static final int STARTS = 2;

    private static final int MEMBERS = 3;

    /** The real server may be starting meanwhile, and needs the default port. */
    private static final String ALONE_LINES = "admin.serverPort=0\nadmin.serverAddress=127.0.0.1\nsnapCount=4\n";

    /** With little memory, a few large writes let the others send from their journals. */
    private static final String MEMBER_LINES = "admin.enableServer=false\nsynod.memory.budgetMiB=64\n";

    private TrainingRun() {}

    /** Runs all servers once. */
    public static void main(String[] args) throws IOException {
        Libraries.settle();
        JdkPreload.begin();
        Logs.install();
        Path folder = Files.createTempDirectory("synod-training-run");
        try {
            Path alone = configure(folder.resolve("alone"), ALONE_LINES);
            for (int start = 0; start < STARTS; start++) {
                try (Server server = start(alone)) {
                    TrainingClient.sendRequests(server.clientPort());
                    ServerConfiguration configuration = Main.read(List.of(alone.toString()));
                    new ZooKeeperStartLines(LoggerFactory.getLogger("synod"), configuration, server).onServing();
                }
            }
            runEnsemble(folder);
            // The first health check or HTTP command needs these classes.
            Json.text(Map.of("numbers", List.of(1)));
        } finally {
            delete(folder);
            Logs.flush();
        }
    }

    /** Sends requests to each member, then stops the leader, sends requests to the other members, and starts it again. */
    private static void runEnsemble(Path folder) throws IOException {
        String lines = MEMBER_LINES + serverLines();
        Map<Path, Server> members = new TreeMap<>();
        try {
            for (int number = 1; number <= MEMBERS; number++) {
                Path file = configure(folder.resolve(Integer.toString(number)), lines);
                Files.writeString(file.resolveSibling("myid"), Integer.toString(number));
                members.put(file, start(file));
            }
            for (Server member : members.values()) {
                TrainingClient.sendRequests(member.clientPort());
            }
            for (Path file : List.copyOf(members.keySet())) {
                Server member = members.get(file);
                if (member != null && member.isLeading()) {
                    restart(file, member, members);
                    break;
                }
            }
        } finally {
            members.values().forEach(Server::close);
        }
    }

    private static void restart(Path file, Server leader, Map<Path, Server> members) throws IOException {
        members.remove(file);
        leader.close();
        for (Server member : members.values()) {
            TrainingClient.sendLargeRequests(member.clientPort());
        }
        Server returned = start(file);
        members.put(file, returned);
        TrainingClient.sendRequests(returned.clientPort());
    }

    /** Creates a data directory with a configuration file in it, and returns that file. */
    private static Path configure(Path directory, String lines) throws IOException {
        Files.createDirectory(directory);
        return Files.writeString(
                directory.resolve("zoo.cfg"),
                "dataDir=" + directory.toString().replace("\\", "\\\\")
                        + "\nclientPort=0\nclientPortAddress=127.0.0.1\n" + lines);
    }

    /** Takes the steps of {@link Main}. Without an environment they do not report to systemd, which may have started this run. */
    private static Server start(Path file) throws IOException {
        List<String> arguments = List.of(file.toString());
        ServerConfiguration configuration = Main.read(arguments);
        Logger log = LoggerFactory.getLogger("synod");
        Main.logStart(log, configuration);
        Startup startup = Main.newStartup(log);
        StartStep step = startup.take(StartStep.FIRST, new ServerDirectory(configuration));
        if (!(step instanceof StartStep.Run)) {
            throw new IllegalStateException("the server of " + file + " does not start: " + step.reason());
        }
        Server server = Main.start(
                arguments,
                configuration,
                HostEnvironment.real(),
                new SystemdReports(Map.of()),
                startup.supervise(next -> new ProcessEnd().stop(ExitCode.DATA_FOLDER, next.reason(), null)));
        new ZooKeeperStartLines(log, configuration, server).onListening();
        return server;
    }

    private static String serverLines() throws IOException {
        List<ServerSocket> free = new ArrayList<>();
        StringBuilder lines = new StringBuilder();
        for (int number = 1; number <= MEMBERS; number++) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            free.add(socket);
            int port = socket.getLocalPort();
            lines.append("server." + number + "=127.0.0.1:" + port + ":" + port + "\n");
        }
        for (ServerSocket socket : free) {
            socket.close();
        }
        return lines.toString();
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
