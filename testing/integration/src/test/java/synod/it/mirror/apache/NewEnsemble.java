package synod.it.mirror.apache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import synod.it.Commands;
import synod.testkit.Cluster;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Servers of Synod that are prepared as {@code docs/move/with-a-mirror.md} says, and the commands of their operator. */
final class NewEnsemble implements AutoCloseable {
    final Cluster cluster;

    private final List<Integer> adminPorts = new ArrayList<>();
    final Commands commands;

    NewEnsemble(Product product, int size, Path folder) throws IOException {
        cluster = Cluster.prepare(
                new Shape(product, size),
                List.of("maxSessionTimeout=40000", "admin.enableServer=true", "admin.serverAddress=127.0.0.1"));
        commands = new Commands(folder, cluster.connectString());
        for (ServerProcess server : cluster.servers()) {
            adminPorts.add(Ports.free());
            server.configure("admin.serverPort=" + adminPorts.get(server.id() - 1));
            server.addJavaOptions(List.of(OldEnsembles.superUser()));
            Path logins = Files.createDirectories(server.folder().resolve("data/mirror-logins"));
            Files.writeString(logins.resolve("old"), OldEnsembles.LOGIN + "\n");
            server.start();
        }
    }

    int adminPort(ServerProcess server) {
        return adminPorts.get(server.id() - 1);
    }

    /** Runs {@code bin/synod}, and expects success. */
    String run(String... words) throws IOException, InterruptedException {
        return succeeded(commands.run("", words));
    }

    static String succeeded(Commands.Outcome outcome) {
        assertThat(outcome.code()).as("%s", outcome).isZero();
        return outcome.out();
    }

    /** Runs a command against the HTTP port of a server, as the super user. */
    Commands.Outcome ask(ServerProcess server, String command) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of("--admin", "127.0.0.1:" + adminPort(server)));
        words.addAll(List.of("--auth-file", server.folder() + "/data/mirror-logins/old"));
        return commands.run("", words.toArray(String[]::new));
    }

    /** Returns the words of a write-back to an old ensemble, as the super user. */
    static String[] writeBack(Cluster old, String... more) {
        return Stream.concat(
                        Stream.of("mirror", "write-back", "--to", old.connectString(), "--auth", OldEnsembles.LOGIN),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    /** Runs a command against the leader, and expects success. */
    String order(String command) throws IOException, InterruptedException {
        return succeeded(ask(cluster.awaitLeader(), command));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
