package synod.bench.locks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import synod.bench.system.RunningEnsemble;

/** Three etcd servers with their default settings, on free loopback ports. */
final class EtcdServers implements AutoCloseable {
    private static final int SIZE = 3;
    private static final String URL = "http://127.0.0.1:";

    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final List<Integer> ports = RunningEnsemble.freePorts(2 * SIZE);

    /** Starts the servers, with their data and logs in a folder. */
    EtcdServers(Path folder) throws IOException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "etcd-at-exit"));
        String members = IntStream.range(0, SIZE)
                .mapToObj(i -> "etcd" + i + "=" + URL + ports.get(SIZE + i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < SIZE; i++) {
            ProcessBuilder server = new ProcessBuilder(
                    "etcd",
                    "--name=etcd" + i,
                    "--initial-cluster=" + members,
                    "--listen-client-urls=" + URL + ports.get(i),
                    "--advertise-client-urls=" + URL + ports.get(i),
                    "--listen-peer-urls=" + URL + ports.get(SIZE + i),
                    "--initial-advertise-peer-urls=" + URL + ports.get(SIZE + i));
            try {
                processes.add(server.directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("etcd" + i + ".log").toFile())
                        .start());
            } catch (IOException e) {
                throw new IOException("cannot start etcd; on Debian, install etcd-server: " + e.getMessage(), e);
            }
        }
    }

    /** Returns the client address of the leader. A server answers only after the first election. */
    String leader() throws IOException {
        for (int port : ports.subList(0, SIZE)) {
            try (EtcdUser user = new EtcdUser("127.0.0.1:" + port, 0)) {
                if (user.isAtLeader()) {
                    return "127.0.0.1:" + port;
                }
            }
        }
        throw new IOException("etcd has no leader");
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
