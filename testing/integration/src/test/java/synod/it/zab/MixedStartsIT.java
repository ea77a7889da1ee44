package synod.it.zab;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.Leader;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeer.QuorumServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.server.Features;
import synod.server.Server;
import synod.server.data.DataFolder;
import synod.server.process.HostEnvironment;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/**
 * Starts new ensembles of three servers, in each mixture of Synod (S) and Apache ZooKeeper (A). All servers run in this process.
 * The number of a start decides their order and their delays. {@code -Dsynod.it.starts=50} repeats each mixture 50 times.
 */
@Tag("full")
class MixedStartsIT {
    private static final List<String> MIXTURES = List.of("SAA", "ASA", "AAS", "SSA", "SAS", "ASS", "SSS");
    private static final int FIRST_START = Integer.getInteger("synod.it.firstStart", 1);
    private static final int STARTS = Integer.getInteger("synod.it.starts", 2);
    private static final String ADMIN_PORT = "zookeeper.admin.enableServer";
    private static final int TICK_MILLIS = 2_000;
    private static final int INIT_TICKS = 10;
    private static final int SYNC_TICKS = 5;
    private static final int MAX_DELAY_MILLIS = 1_500;

    @TempDir
    private Path folder;

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();

    private record Running(BooleanSupplier isServing, Runnable stop) {}

    @Test
    void allServersServe() throws Exception {
        String before = System.setProperty(ADMIN_PORT, "false");
        ExecutorService threads = Executors.newFixedThreadPool(2 * MIXTURES.size());
        try {
            List<Callable<String>> starts = new ArrayList<>();
            for (int start = FIRST_START; start < FIRST_START + STARTS; start++) {
                int number = start;
                MIXTURES.forEach(mixture -> starts.add(() -> run(mixture, number)));
            }
            for (Future<String> result : threads.invokeAll(starts)) {
                System.out.println(result.get());
            }
            assertThat(fatalErrors).isEmpty();
        } finally {
            threads.shutdown();
            if (before == null) {
                System.clearProperty(ADMIN_PORT);
            } else {
                System.setProperty(ADMIN_PORT, before);
            }
        }
    }

    /** Returns a line with the time from the start of the last server until all serve. */
    private String run(String mixture, int start) throws IOException {
        String name = mixture + "-" + start;
        Random random = new Random(31L * start + mixture.hashCode());
        Map<Long, QuorumServer> members = new TreeMap<>();
        for (long id = 1; id <= mixture.length(); id++) {
            members.put(id, new QuorumServer(id, freeAddress(), freeAddress()));
        }
        List<Long> order = new ArrayList<>(members.keySet());
        Collections.shuffle(order, random);
        List<Running> servers = new ArrayList<>();
        try {
            for (long id : order) {
                Path home = Files.createDirectories(folder.resolve(name + "-" + id));
                delay(drawDelay(random));
                boolean isSynod = mixture.charAt((int) id - 1) == 'S';
                servers.add(isSynod ? synod(home, id, members) : apache(home, id, members, drawDelay(random)));
            }
            long begin = System.nanoTime();
            await("the servers of " + name)
                    .dontCatchUncaughtExceptions()
                    .until(() -> servers.stream().allMatch(server -> server.isServing.getAsBoolean()));
            return name + " in the order " + order + ": " + (System.nanoTime() - begin) / 1_000_000 + " ms";
        } finally {
            servers.forEach(server -> server.stop.run());
        }
    }

    private static InetSocketAddress freeAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
    }

    private static int drawDelay(Random random) {
        return random.nextBoolean() ? 0 : random.nextInt(MAX_DELAY_MILLIS);
    }

    private static void delay(int millis) {
        await("a delay")
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollDelay(Duration.ofMillis(millis))
                .until(() -> true);
    }

    private Running synod(Path home, long id, Map<Long, QuorumServer> members) throws IOException {
        ZooCfg file = ZooCfg.member(home, (int) id)
                .withoutHttp()
                .with("synod.protocol=zab", "synod.stop.patienceMillis=0")
                .with("tickTime=" + TICK_MILLIS, "initLimit=" + INIT_TICKS, "syncLimit=" + SYNC_TICKS);
        members.forEach((number, member) -> file.with("server." + number + "=" + member));
        Server server = Server.start(
                Features.ALL.parser().parse(file.text(), "test", new TreeMap<>(), DataFolder::readMyId),
                Features.ALL,
                (code, line, cause) -> fatalErrors.add(line),
                HostEnvironment.real());
        return new Running(server::isServing, server::close);
    }

    /** @param leaderDelayMillis a new process needs time between its election and the opening of its quorum port */
    private static Running apache(Path home, long id, Map<Long, QuorumServer> members, int leaderDelayMillis)
            throws IOException {
        ServerCnxnFactory clients =
                ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        QuorumPeer peer =
                new QuorumPeer(
                        members,
                        home.toFile(),
                        home.toFile(),
                        3,
                        id,
                        TICK_MILLIS,
                        INIT_TICKS,
                        SYNC_TICKS,
                        SYNC_TICKS,
                        clients) {
                    private int delayMillis = leaderDelayMillis;

                    @Override
                    protected Leader makeLeader(FileTxnSnapLog log) throws IOException, X509Exception {
                        delay(delayMillis);
                        delayMillis = 0;
                        return super.makeLeader(log);
                    }
                };
        peer.initialize();
        peer.start();
        return new Running(
                () -> {
                    ZooKeeperServer active = peer.getActiveServer();
                    return active != null && active.isRunning();
                },
                peer::shutdown);
    }
}
