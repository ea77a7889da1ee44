import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** An ensemble of three server processes on 127.0.0.1, which a program can kill and start. */
final class ThreeServers implements AutoCloseable {
    private final Path folder;
    private final int basePort;
    private final Map<Integer, Process> running = new ConcurrentHashMap<>();

    /**
     * Writes the configurations. The servers use the nine ports above {@code basePort}.
     *
     * @param settings returns further lines for the zoo.cfg of a server
     */
    ThreeServers(Path folder, int basePort, IntFunction<List<String>> settings) throws IOException {
        this.folder = folder;
        this.basePort = basePort;
        for (int server = 1; server <= 3; server++) {
            Path data = Files.createDirectory(file(server, ".data"));
            Files.writeString(data.resolve("myid"), server + "\n");
            List<String> lines = new ArrayList<>(settings.apply(server));
            lines.add("dataDir=" + data);
            lines.add("clientPortAddress=127.0.0.1");
            lines.add("clientPort=" + (basePort + server));
            lines.add("admin.enableServer=false");
            for (int peer = 1; peer <= 3; peer++) {
                lines.add("server." + peer + "=127.0.0.1:" + (basePort + 3 + peer) + ":" + (basePort + 6 + peer));
            }
            Files.write(file(server, ".cfg"), lines);
        }
        // A signal ends the program without a call of close().
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    String address(int server) {
        return "127.0.0.1:" + (basePort + server);
    }

    /** Starts servers, and waits until they serve clients. */
    void start(int... servers) throws IOException, InterruptedException {
        for (int server : servers) {
            ProcessBuilder command = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx256m",
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    System.getProperty("java.class.path"),
                    "synod.server.Main",
                    file(server, ".cfg").toString());
            command.redirectErrorStream(true).redirectOutput(file(server, ".log").toFile());
            running.put(server, command.start());
        }
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        for (int server : servers) {
            while (!log(server).contains("ready: serving clients")) {
                requireRunning();
                if (System.nanoTime() > deadline) {
                    throw new IOException("server " + server + " is not ready after a minute:\n" + log(server));
                }
                Thread.sleep(50);
            }
        }
    }

    private void requireRunning() throws IOException {
        for (var server : running.entrySet()) {
            if (!server.getValue().isAlive()) {
                throw new IOException("a server has stopped. If its port is in use, set SYNOD_BASE_PORT.\n"
                        + log(server.getKey()));
            }
        }
    }

    /** Ends servers as kill -9 does. */
    void kill(int... servers) {
        for (int server : servers) {
            Process process = running.remove(server);
            if (process != null) {
                process.destroyForcibly().onExit().join();
            }
        }
    }

    private String log(int server) throws IOException {
        return Files.readString(file(server, ".log"));
    }

    private Path file(int server, String ending) {
        return folder.resolve(server + ending);
    }

    @Override
    public void close() {
        kill(1, 2, 3);
    }
}
