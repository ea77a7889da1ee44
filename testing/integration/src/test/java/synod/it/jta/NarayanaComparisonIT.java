package synod.it.jta;

import static org.assertj.core.api.Assertions.assertThat;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import jakarta.transaction.TransactionManager;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import synod.jta.RecoverableResource;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;

/**
 * Compares this manager with Narayana on the same two databases, and prints tables of the results. Without
 * {@code -Dsynod.measure=true} it only shows briefly that the comparison works.
 */
@Tag("full")
@ExtendWith(Machines.Removal.class)
final class NarayanaComparisonIT {
    static final boolean IS_MEASURING = Boolean.getBoolean("synod.measure");

    private static final int ROUNDS = IS_MEASURING ? 3 : 1;
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(IS_MEASURING ? 2_000 : 100);

    /** A manager, and the form in which it takes the connections of the two databases. */
    private record Contender(TransactionManager manager, List<UnaryOperator<XAResource>> wrappers) {}

    private static Contender narayana(Path folder) throws Exception {
        arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier("bench");
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        recoveryPropertyManager.getRecoveryEnvironmentBean().setRecoveryListener(false);
        BeanPopulator.getDefaultInstance(ObjectStoreEnvironmentBean.class).setObjectStoreDir(folder.toString());
        for (String store : List.of("communicationStore", "stateStore")) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
                    .setObjectStoreDir(folder.toString());
        }
        return new Contender(com.arjuna.ats.jta.TransactionManager.transactionManager(), List.of(xa -> xa, xa -> xa));
    }

    private static Contender synod(SynodTransactions transactions, List<String> urls) throws SQLException {
        RecoverableResource postgres = transactions.register("pg", ResourceKind.POSTGRESQL, Machines.xa(urls.get(0)));
        RecoverableResource mariadb = transactions.register("maria", ResourceKind.MARIADB, Machines.xa(urls.get(1)));
        return new Contender(transactions, List.of(postgres::wrap, mariadb::wrap));
    }

    /** One thread with a connection to each database and its own account. */
    private static final class Teller {
        private final List<XAConnection> connections = new ArrayList<>();
        private final List<XAResource> resources = new ArrayList<>();
        private final List<PreparedStatement> updates = new ArrayList<>();

        Teller(List<String> urls, String table, int account) throws SQLException {
            for (String url : urls) {
                XAConnection connection = Machines.xa(url).getXAConnection();
                connections.add(connection);
                resources.add(connection.getXAResource());
                updates.add(connection
                        .getConnection()
                        .prepareStatement("UPDATE " + table + " SET balance = balance + 1 WHERE id = " + account));
            }
        }

        void transfer(Contender contender) throws Exception {
            contender.manager().begin();
            for (int i = 0; i < 2; i++) {
                contender
                        .manager()
                        .getTransaction()
                        .enlistResource(contender.wrappers().get(i).apply(resources.get(i)));
                updates.get(i).executeUpdate();
            }
            contender.manager().commit();
        }
    }

    /**
     * Takes the role, the servers or the folder of Narayana, the two URLs and the realm. A coordinator stops after the decision,
     * before the first commit.
     */
    public static void main(String[] arguments) throws Exception {
        List<String> urls = List.of(arguments[2], arguments[3]);
        String realm = arguments[4];
        Contender real = arguments[0].equals("synod")
                ? synod(
                        SynodTransactions.start(
                                TransactionSettings.builder(arguments[1], realm).build()),
                        urls)
                : narayana(Path.of(arguments[1]));
        if (arguments[0].equals("recovery")) {
            recoverWithNarayana(urls);
            return;
        }
        Steps.Action stop = step -> {
            if (step.startsWith("before commit")) {
                System.out.println("decided");
                System.exit(System.in.read());
            }
        };
        Teller teller = new Teller(urls, realm, 0);
        teller.resources.replaceAll(xa -> new PlainXaResource(Steps.wrap(XAResource.class, xa, "", stop)));
        teller.transfer(real);
    }

    /** Runs two rounds of recovery with the default pause within each. It does not wait the two minutes between them. */
    private static void recoverWithNarayana(List<String> urls) throws SQLException {
        XAResource[] resources = new XAResource[urls.size()];
        for (int i = 0; i < resources.length; i++) {
            resources[i] = Machines.xa(urls.get(i)).getXAConnection().getXAResource();
        }
        RecoveryManager recovery = RecoveryManager.manager(RecoveryManager.DIRECT_MANAGEMENT);
        XARecoveryModule.getRegisteredXARecoveryModule().addXAResourceRecoveryHelper(new XAResourceRecoveryHelper() {
            @Override
            public boolean initialise(String properties) {
                return true;
            }

            @Override
            public XAResource[] getXAResources() {
                return resources.clone();
            }
        });
        recovery.scan();
        recovery.scan();
    }

    private static double rate(Contender contender, List<Teller> tellers, AtomicLong total) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(tellers.size());
        long before = total.get();
        long start = System.nanoTime();
        try {
            List<Callable<Long>> tasks = new ArrayList<>();
            for (Teller teller : tellers) {
                tasks.add(() -> {
                    do {
                        teller.transfer(contender);
                        total.incrementAndGet();
                    } while (System.nanoTime() - start < ROUND_NANOS);
                    return 0L;
                });
            }
            for (Future<Long> task : threads.invokeAll(tasks)) {
                task.get();
            }
        } finally {
            threads.shutdown();
        }
        return (total.get() - before) * 1e9 / (System.nanoTime() - start);
    }

    private static String spread(List<Double> values, String format) {
        List<Double> sorted = values.stream().sorted().toList();
        return String.format(
                Locale.ROOT,
                format + " (" + format + " to " + format + ")",
                sorted.get(sorted.size() / 2),
                sorted.get(0),
                sorted.get(sorted.size() - 1));
    }

    @Test
    void compare() throws Exception {
        Machines machines = Machines.get();
        String realm = machines.name("bench");
        List<String> urls = List.of(machines.postgres, machines.mariadb);
        for (String url : urls) {
            Machines.createAccounts(url, realm, 64);
        }
        AtomicLong total = new AtomicLong();
        try (SynodTransactions transactions =
                SynodTransactions.start(machines.settings(realm).build())) {
            List<Contender> both = List.of(synod(transactions, urls), narayana(machines.folder.resolve("narayana")));
            List<Teller> tellers = new ArrayList<>();
            for (int account = 0; account < 64; account++) {
                tellers.add(new Teller(urls, realm, account));
            }
            for (int warmUp = 0; warmUp < 4 * ROUNDS; warmUp++) {
                rate(both.get(warmUp % 2), tellers.subList(0, 16), total);
            }
            for (int threads : new int[] {1, 16, 64}) {
                List<List<Double>> rates = List.of(new ArrayList<>(), new ArrayList<>());
                for (int round = 0; round < 2 * ROUNDS; round++) {
                    rates.get(round % 2).add(rate(both.get(round % 2), tellers.subList(0, threads), total));
                }
                System.out.println("| " + threads + " | " + spread(rates.get(0), "%,.0f") + " | "
                        + spread(rates.get(1), "%,.0f") + " |");
            }
            for (Teller teller : tellers) {
                for (XAConnection connection : teller.connections) {
                    connection.close();
                }
            }
        }
        for (String url : urls) {
            assertThat(Machines.number(url, "SELECT sum(balance) FROM " + realm))
                    .isEqualTo(total.get());
        }
    }

    @Test
    void timeInDoubt() throws Exception {
        Assumptions.assumeTrue(IS_MEASURING, "a measurement");
        Machines machines = Machines.get();
        String realm = machines.name("doubt");
        List<String> urls = List.of(machines.postgres, machines.mariadb);
        for (String url : urls) {
            Machines.createAccounts(url, realm, 1);
        }
        try (SynodTransactions peer =
                SynodTransactions.start(machines.settings(realm).build())) {
            peer.dataSource("pg", Machines.xa(machines.postgres));
            peer.dataSource("maria", Machines.xa(machines.mariadb));
            List<Double> ofSynod = new ArrayList<>();
            List<Double> ofNarayana = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                long killed = killAfterDecision(machines, realm, "synod", machines.servers);
                ofSynod.add(secondsInDoubt(machines, killed));
                String disk = machines.folder.resolve(realm + round).toString();
                killed = killAfterDecision(machines, realm, "narayana", disk);
                Program recovery = start(machines, realm, "recovery", disk);
                try {
                    ofNarayana.add(secondsInDoubt(machines, killed));
                } finally {
                    recovery.close();
                }
            }
            System.out.println("| in doubt | " + spread(ofSynod, "%.1f") + " | " + spread(ofNarayana, "%.1f") + " |");
        }
        for (String url : urls) {
            assertThat(Machines.number(url, "SELECT sum(balance) FROM " + realm))
                    .isEqualTo(2L * ROUNDS);
        }
    }

    private static Program start(Machines machines, String realm, String role, String place) throws IOException {
        return Program.java(
                machines.log(realm + "-"),
                List.of(NarayanaComparisonIT.class.getName(), role, place, machines.postgres, machines.mariadb, realm));
    }

    /** Returns the time of the kill. */
    private static long killAfterDecision(Machines machines, String realm, String role, String place) throws Exception {
        try (Program coordinator = start(machines, realm, role, place)) {
            coordinator.awaitOutput("decided");
        }
        long killed = System.nanoTime();
        assertThat(machines.prepared()).isEqualTo(2);
        return killed;
    }

    private static double secondsInDoubt(Machines machines, long killed) {
        Program.await("recovery", () -> machines.prepared() == 0);
        return (System.nanoTime() - killed) / 1e9;
    }
}
