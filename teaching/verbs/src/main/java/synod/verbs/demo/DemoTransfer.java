package synod.verbs.demo;

import java.util.List;
import java.util.TreeMap;
import synod.commit.TransactionId;
import synod.kernel.NodeId;

/** One transfer in the application: it reads two balances, writes the new ones, asks to commit, and waits for the result. */
final class DemoTransfer {
    /** An account at one of the stores. */
    record Account(NodeId store, String key) {}

    /** Control connections to the processes. */
    interface Control {
        /** Sends a line to a process. */
        void send(NodeId node, String line);

        /** Returns a new request number. */
        long nextRequest();
    }

    /** Result of a transfer. */
    enum End {
        COMMITTED,
        ABORTED,
        /** The application got no answer. */
        UNKNOWN
    }

    private enum Stage {
        READING,
        WRITING,
        COMMITTING
    }

    private final TransactionId id;
    private final Account from;
    private final Account to;
    private final long amount;
    private final long phaseTimeoutNanos;
    private final Control control;
    /** Accounts of the requests without an answer. */
    private final TreeMap<Long, Account> awaited = new TreeMap<>();

    private final TreeMap<NodeId, Long> balances = new TreeMap<>();
    private Stage stage = Stage.READING;
    private long deadline;

    /** Starts the transfer, and reads the balances. */
    DemoTransfer(
            TransactionId id,
            Account from,
            Account to,
            long amount,
            long phaseTimeoutNanos,
            Control control,
            long now) {
        this.id = id;
        this.from = from;
        this.to = to;
        this.amount = amount;
        this.phaseTimeoutNanos = phaseTimeoutNanos;
        this.control = control;
        this.deadline = now + phaseTimeoutNanos;
        for (Account account : List.of(from, to)) {
            control.send(account.store, "join " + ControlText.of(id) + " " + id.number());
            ask("read", account, "");
        }
    }

    private void ask(String verb, Account account, String rest) {
        long request = control.nextRequest();
        awaited.put(request, account);
        control.send(account.store, verb + " " + request + " " + ControlText.of(id) + " " + account.key + rest);
    }

    TransactionId id() {
        return id;
    }

    /** Returns the time at which the transfer gives up waiting. */
    long deadline() {
        return deadline;
    }

    /** Returns true if the transfer waits for the answer to {@code request}. */
    boolean awaits(long request) {
        return awaited.containsKey(request);
    }

    /** Handles an answer. */
    void onAnswer(long request, String value, long now) {
        Account account = awaited.remove(request);
        if (account != null && stage == Stage.READING) {
            balances.put(account.store, Long.parseLong(value));
        }
        if (!awaited.isEmpty()) {
            return;
        }
        deadline = now + phaseTimeoutNanos;
        if (stage == Stage.READING) {
            stage = Stage.WRITING;
            ask("write", from, " " + (balance(from) - amount));
            ask("write", to, " " + (balance(to) + amount));
        } else {
            stage = Stage.COMMITTING;
            control.send(
                    DemoProtocol.COORDINATOR,
                    "begin " + ControlText.of(id) + " " + ControlText.of(List.of(from.store, to.store)));
        }
    }

    private long balance(Account account) {
        return balances.getOrDefault(account.store, 0L);
    }

    /** Gives up the transfer after a refusal, an abort, a timeout or a crash. */
    End stop() {
        if (stage == Stage.COMMITTING) {
            return End.UNKNOWN;
        }
        for (Account account : List.of(from, to)) {
            control.send(account.store, "abandon " + ControlText.of(id));
        }
        return End.ABORTED;
    }

    /** Returns true if the transfer has asked to commit. Only a report can end it then. */
    boolean isCommitting() {
        return stage == Stage.COMMITTING;
    }
}
