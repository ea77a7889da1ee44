package synod.it.jta;

import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import java.io.OutputStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import synod.jta.OutcomeUnknownException;
import synod.jta.ResourceKind;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;

/**
 * An application that stops one transfer at each step of a commit, so that one kill hits all steps. Transfer n takes 2 from
 * account n in PostgreSQL, and gives 1 to a table in MariaDB and 1 to a second branch in PostgreSQL.
 */
final class StoppingApplication {
    static final List<String> RESOURCES = List.of("accounts", "ledger", "fees");
    static final List<String> STEPS = steps();

    /** The first step after the decision. */
    static final int DECIDED = STEPS.indexOf("before commit accounts");

    private static final ThreadLocal<String> STOP = new ThreadLocal<>();
    private static final CountDownLatch ARRIVED = new CountDownLatch(STEPS.size());
    private static final CountDownLatch GO = new CountDownLatch(1);

    private StoppingApplication() {}

    private static List<String> steps() {
        List<String> steps = new ArrayList<>();
        RESOURCES.forEach(name -> steps.add("after start " + name));
        steps.add("beforeCompletion");
        for (String call : List.of("end", "prepare", "commit")) {
            RESOURCES.forEach(
                    name -> steps.addAll(List.of("before " + call + " " + name, "after " + call + " " + name)));
        }
        steps.add("afterCompletion");
        return List.copyOf(steps);
    }

    private static void at(String step) {
        if (step.equals(STOP.get())) {
            STOP.remove();
            ARRIVED.countDown();
            try {
                GO.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Takes the servers, the two URLs, the realm, and {@code plain} or {@code spring}. */
    public static void main(String[] arguments) throws Exception {
        String realm = arguments[3];
        boolean usesSpring = arguments[4].equals("spring");
        SynodTransactions transactions = SynodTransactions.start(TransactionSettings.builder(arguments[0], realm)
                .sessionTimeout(Duration.ofSeconds(6))
                .decisionWait(Duration.ofSeconds(6))
                .timeout(Duration.ofMinutes(10))
                .parallelCalls(0)
                .build());
        List<DataSource> sources = new ArrayList<>();
        for (String name : RESOURCES) {
            String url = name.equals("ledger") ? arguments[2] : arguments[1];
            XADataSource source = Machines.xa(url);
            sources.add(
                    usesSpring
                            ? Pools.agroal(transactions, name, url, StoppingApplication::at)
                            : transactions.dataSource(
                                    name, ResourceKind.of(source), Steps.of(source, name, StoppingApplication::at)));
        }
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < STEPS.size(); i++) {
            int account = i;
            threads.add(new Thread(() -> {
                STOP.set(STEPS.get(account));
                String told = transfer(transactions, usesSpring, () -> work(transactions, sources, realm, account));
                System.out.println("told " + account + " " + told);
            }));
            threads.get(i).start();
        }
        ARRIVED.await();
        System.out.println("all stopped");
        if (System.in.read() >= 0) {
            GO.countDown();
            for (Thread thread : threads) {
                thread.join();
            }
            System.out.println("all ended");
            System.in.transferTo(OutputStream.nullOutputStream());
        }
        System.exit(0);
    }

    private static String transfer(SynodTransactions transactions, boolean usesSpring, Runnable work) {
        try {
            if (usesSpring) {
                TransactionTemplate template =
                        new TransactionTemplate(new JtaTransactionManager(transactions, transactions));
                template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
                template.executeWithoutResult(outer -> template.executeWithoutResult(inner -> work.run()));
            } else {
                transactions.begin();
                try {
                    work.run();
                } catch (IllegalStateException e) {
                    transactions.rollback();
                    throw e;
                }
                transactions.commit();
            }
            return "committed";
        } catch (Exception e) {
            System.err.println(e);
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof OutcomeUnknownException) {
                    return "unknown";
                }
                if (cause instanceof RollbackException || cause instanceof SQLException) {
                    return "aborted";
                }
            }
            return e.toString();
        }
    }

    private static void work(SynodTransactions transactions, List<DataSource> sources, String realm, int account) {
        transactions.registerInterposedSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                at("beforeCompletion");
            }

            @Override
            public void afterCompletion(int status) {
                at("afterCompletion");
            }
        });
        try {
            for (int i = 0; i < sources.size(); i++) {
                Machines.update(
                        sources.get(i),
                        "UPDATE " + realm + RESOURCES.get(i) + " SET balance = balance + " + (i == 0 ? -2 : 1)
                                + " WHERE id = " + account);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
