package synod.rules;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Part of the project: its packages, and the other parts that it may use. */
@SuppressWarnings("ImmutableEnumChecker") // List.of and Set.of return immutable collections.
public enum Part {
    /** Types that all other parts share. */
    KERNEL(List.of("synod.kernel"), Set.of()),
    /** Protocol cores. */
    CONSENSUS(List.of("synod.paxos", "synod.multipaxos", "synod.zab"), Set.of("KERNEL")),
    /** Replicated state machines, which do not depend on a protocol. */
    COORDINATION(
            List.of("synod.tree", "synod.session", "synod.members", "synod.lock", "synod.changes", "synod.registry"),
            Set.of("KERNEL")),
    /** Journal and snapshot files behind the disk port. */
    STORAGE(List.of("synod.journal", "synod.snapshot"), Set.of("KERNEL", "CONSENSUS", "COORDINATION")),
    /** Bytes of messages and records. */
    WIRE(List.of("synod.wire"), Set.of("KERNEL", "CONSENSUS", "COORDINATION")),
    /** Complete deterministic server. */
    REPLICA(List.of("synod.replica"), Set.of("KERNEL", "CONSENSUS", "COORDINATION", "STORAGE", "WIRE")),
    /** Commit protocols and transactional stores. */
    TRANSACTIONS(
            List.of("synod.commit", "synod.transactions"), Set.of("KERNEL", "CONSENSUS", "COORDINATION", "STORAGE")),
    /** Simulated clusters and their checkers. */
    SIMULATOR(
            List.of("synod.sim", "synod.check", "synod.lab"),
            Set.of("KERNEL", "CONSENSUS", "COORDINATION", "STORAGE", "WIRE", "REPLICA", "TRANSACTIONS", "RESILIENCE")),
    /** The playground and the build of the site. Other parts use only the finished files. */
    PLAYGROUND(List.of("synod.playground"), Set.of("SIMULATOR")),
    /** Protection of callers. It needs no other part, so that any application can use it. */
    RESILIENCE(List.of("synod.resilience"), Set.of()),
    /** Classes that protoc generates from the schema of the lock service. */
    LOCK_PROTOCOL(List.of("synod.locks"), Set.of()),
    /** The check of sequencers. It needs no other part, so that any resource can use it. */
    LOCK_VERIFIER(List.of("synod.fencing"), Set.of()),
    /** The Java clients. */
    CLIENT(
            List.of("synod.client"),
            Set.of("KERNEL", "COORDINATION", "WIRE", "RESILIENCE", "LOCK_PROTOCOL", "LOCK_VERIFIER")),
    /** The transaction manager for Jakarta Transactions. */
    JTA(List.of("synod.jta"), Set.of("KERNEL", "COORDINATION", "TRANSACTIONS", "CLIENT")),
    /** Threads, sockets, disks and clocks. */
    SERVER(
            List.of(
                    "synod.security",
                    "synod.files",
                    "synod.audit",
                    "synod.transfer",
                    "synod.runtime",
                    "synod.metrics",
                    "synod.gateway",
                    "synod.admin",
                    "synod.api",
                    "synod.dns",
                    "synod.mirror",
                    "synod.server"),
            Set.of("KERNEL", "CONSENSUS", "COORDINATION", "STORAGE", "WIRE", "REPLICA", "CLIENT")),
    /** The gRPC port of the lock service, in an optional library. */
    LOCK_GATEWAY(
            List.of("synod.lockgateway"),
            Set.of("KERNEL", "COORDINATION", "REPLICA", "SERVER", "LOCK_PROTOCOL", "LOCK_VERIFIER")),
    /** Benchmarks. */
    BENCHMARKS(
            List.of("synod.bench"),
            Set.of(
                    "KERNEL",
                    "CONSENSUS",
                    "COORDINATION",
                    "STORAGE",
                    "WIRE",
                    "REPLICA",
                    "SERVER",
                    "CLIENT",
                    "LOCK_PROTOCOL",
                    "LOCK_VERIFIER")),
    /** Command line. No other production code may use the simulator. */
    CLI(
            List.of("synod.cli"),
            Set.of(
                    "KERNEL",
                    "CONSENSUS",
                    "COORDINATION",
                    "STORAGE",
                    "WIRE",
                    "REPLICA",
                    "SIMULATOR",
                    "SERVER",
                    "CLIENT",
                    "TRANSACTIONS",
                    "BENCHMARKS",
                    "LOCK_VERIFIER")),
    /** The program that builds a release. */
    DISTRIBUTION(List.of("synod.distribution"), Set.of()),
    /** Rules of this module, for tests only. */
    RULES(List.of("synod.rules"), Set.of());

    private final List<String> packages;
    private final Set<String> uses;

    Part(List<String> packages, Set<String> uses) {
        this.packages = packages;
        this.uses = uses;
    }

    /** Returns the part that contains a package, or empty if no part does. */
    public static Optional<Part> of(String packageName) {
        for (Part part : values()) {
            for (String root : part.packages) {
                if (packageName.equals(root) || packageName.startsWith(root + ".")) {
                    return Optional.of(part);
                }
            }
        }
        return Optional.empty();
    }

    /** Checks that a class in one package may use a class in another. Every package may use libraries. */
    public static boolean mayUse(String from, String to) {
        Optional<Part> user = of(from);
        Optional<Part> used = of(to);
        return !isSynod(to)
                || (user.isPresent()
                        && used.isPresent()
                        && (user.equals(used)
                                || user.get().uses.contains(used.get().name())));
    }

    /** Checks that this part must be deterministic. That is true for all parts above {@link #SIMULATOR} in this list. */
    public boolean isDeterministic() {
        return compareTo(SIMULATOR) < 0;
    }

    private static boolean isSynod(String name) {
        return name.equals("synod") || name.startsWith("synod.");
    }
}
