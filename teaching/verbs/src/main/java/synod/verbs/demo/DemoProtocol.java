package synod.verbs.demo;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import synod.commit.paxos.PaxosCommitSettings;
import synod.commit.pruning.Message;
import synod.commit.pruning.PruningSettings;
import synod.commit.pruning.Record;
import synod.commit.threephase.ThreePhaseSettings;
import synod.commit.threephase.ThreePhaseVariant;
import synod.commit.twophase.Presumption;
import synod.commit.twophase.TwoPhaseSettings;
import synod.kernel.NodeId;
import synod.transactions.protocol.CommitProtocol;
import synod.transactions.protocol.PaxosCommitProtocol;
import synod.transactions.protocol.PruningProtocol;
import synod.transactions.protocol.ThreePhaseProtocol;
import synod.transactions.protocol.TwoPhaseProtocol;
import synod.transactions.record.StoreEntry;

/** A commit protocol for the demo. */
enum DemoProtocol {
    /** Two-phase commit, presumed abort. */
    TWO_PHASE("2pc", 4),
    /** Two-phase commit, presumed commit. */
    PRESUMED_COMMIT("2pc-presumed-commit", 4),
    /** Textbook variant of three-phase commit, which commits after a timeout. It can lose money. */
    TEXTBOOK("3pc-textbook", 4),
    /** Three-phase commit (Skeen 1981). The demo is its failure detector. */
    SKEEN("3pc-skeen", 4),
    /** Three-phase commit with quorums. */
    QUORUM("3pc-quorum", 4),
    /** Enhanced three-phase commit (Keidar and Dolev). */
    E3PC("e3pc", 4),
    /** Paxos Commit with three acceptors. One of them is also the leader. */
    PAXOS("paxos", 6);

    /** The process that coordinates the transactions. */
    static final NodeId COORDINATOR = NodeId.of(4);

    private static final long PHASE_TIMEOUT_NANOS = 600_000_000L;
    private static final long RESEND_NANOS = 100_000_000L;

    private final String optionValue;
    private final int processes;

    DemoProtocol(String optionValue, int processes) {
        this.optionValue = optionValue;
        this.processes = processes;
    }

    /** Returns the value for the option {@code --protocol}. */
    String optionValue() {
        return optionValue;
    }

    /** Returns the number of processes: three stores, the coordinator, and acceptors. */
    int processes() {
        return processes;
    }

    /** Returns a protocol by its own name, or by its name in the lab. */
    static DemoProtocol of(String value) {
        String name = switch (value) {
            case "3pc" -> TEXTBOOK.optionValue;
            case "3pc-e3pc" -> E3PC.optionValue;
            case "paxos-commit" -> PAXOS.optionValue;
            default -> value;
        };
        for (DemoProtocol each : values()) {
            if (each.optionValue.equals(name)) {
                return each;
            }
        }
        throw new IllegalArgumentException("unknown protocol \"" + value + "\"; use one of " + optionValues()
                + ". \"synod lab\" lists runs of these and other protocols");
    }

    static List<String> optionValues() {
        return Arrays.stream(values()).map(DemoProtocol::optionValue).toList();
    }

    /** Returns the protocol with its settings and outcome pruning. */
    CommitProtocol<?, ?> protocol() {
        List<NodeId> nodes =
                IntStream.rangeClosed(1, processes).mapToObj(NodeId::of).toList();
        return new PruningProtocol<>(plain(), PruningSettings.of(nodes));
    }

    private CommitProtocol<?, ?> plain() {
        return switch (this) {
            case TWO_PHASE ->
                new TwoPhaseProtocol(new TwoPhaseSettings(Presumption.ABORT, PHASE_TIMEOUT_NANOS, RESEND_NANOS));
            case PRESUMED_COMMIT ->
                new TwoPhaseProtocol(new TwoPhaseSettings(Presumption.COMMIT, PHASE_TIMEOUT_NANOS, RESEND_NANOS));
            case TEXTBOOK ->
                new ThreePhaseProtocol(new ThreePhaseSettings(ThreePhaseVariant.TEXTBOOK, PHASE_TIMEOUT_NANOS));
            case SKEEN -> new ThreePhaseProtocol(new ThreePhaseSettings(ThreePhaseVariant.SKEEN, PHASE_TIMEOUT_NANOS));
            case QUORUM ->
                new ThreePhaseProtocol(new ThreePhaseSettings(ThreePhaseVariant.QUORUM, PHASE_TIMEOUT_NANOS));
            case E3PC -> new ThreePhaseProtocol(new ThreePhaseSettings(ThreePhaseVariant.E3PC, PHASE_TIMEOUT_NANOS));
            case PAXOS ->
                new PaxosCommitProtocol(new PaxosCommitSettings(
                        List.of(COORDINATOR, NodeId.of(5), NodeId.of(6)), false, PHASE_TIMEOUT_NANOS, RESEND_NANOS));
        };
    }

    /** Returns all steps at which a process can crash. */
    List<String> crashPoints() {
        List<String> points = new ArrayList<>();
        for (Class<?> family : List.of(messages(), Message.class)) {
            for (Class<?> message : family.getPermittedSubclasses()) {
                for (String when : List.of("got", "before", "after")) {
                    points.add(when + "-" + name(message));
                }
            }
        }
        for (Class<?> family : List.of(records(), Record.class)) {
            for (Class<?> record : family.getPermittedSubclasses()) {
                points.add("wrote-" + name(record));
                points.add("forced-" + name(record));
            }
        }
        points.removeIf(point -> point.endsWith("-" + name(Message.Inner.class)));
        for (Class<?> entry : StoreEntry.OfTransaction.class.getPermittedSubclasses()) {
            points.add("wrote-store-" + name(entry));
            points.add("forced-store-" + name(entry));
        }
        return points;
    }

    private Class<?> messages() {
        return switch (this) {
            case TWO_PHASE, PRESUMED_COMMIT -> synod.commit.twophase.Message.class;
            case TEXTBOOK, SKEEN, QUORUM, E3PC -> synod.commit.threephase.Message.class;
            case PAXOS -> synod.commit.paxos.Message.class;
        };
    }

    private Class<?> records() {
        return switch (this) {
            case TWO_PHASE, PRESUMED_COMMIT -> synod.commit.twophase.Record.class;
            case TEXTBOOK, SKEEN, QUORUM, E3PC -> synod.commit.threephase.Record.class;
            case PAXOS -> synod.commit.paxos.Record.class;
        };
    }

    /** Returns the name of a class in the names of crash points, such as {@code pre-commit} for {@code PreCommit}. */
    private static String name(Class<?> type) {
        return type.getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    /** Returns the name of a message in the names of crash points. */
    static String messageName(Object message) {
        return name((message instanceof Message.Inner<?> inner ? inner.message() : message).getClass());
    }

    /** Returns the name of a record in the names of crash points. */
    static String recordName(Object record) {
        if (record instanceof Record.Inner<?> inner) {
            return name(inner.record().getClass());
        }
        return (record instanceof StoreEntry ? "store-" : "") + name(record.getClass());
    }
}
