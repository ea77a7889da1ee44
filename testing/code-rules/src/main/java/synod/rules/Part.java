package synod.rules;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Part of the project: its packages, and the other parts that it may use. */
@SuppressWarnings("ImmutableEnumChecker") // List.of and Set.of return immutable collections.
public enum Part {
    /** Types that all other parts share. */
    KERNEL(List.of("synod.kernel"), Set.of()),
    /** Values and codecs that clients and servers share, and the decisions of clients that the simulator runs. */
    PROTOCOL(
            List.of("synod.tree", "synod.registry", "synod.wire", "synod.transactions.xa", "synod.locking"),
            Set.of("KERNEL")),
    /** Protocol cores. */
    CONSENSUS(List.of("synod.paxos", "synod.multipaxos", "synod.zab"), Set.of("KERNEL")),
    /** Journal and snapshot files behind the disk port. */
    STORAGE(List.of("synod.journal", "synod.snapshot"), Set.of("KERNEL", "CONSENSUS")),
    /**
     * The state of the services, which knows neither the log nor the protocol that orders it. The history needs the disk port of
     * {@link #STORAGE}. The first match counts, so this comes before the services.
     */
    STATE_MACHINES(
            List.of(
                    "synod.service.zookeeper.tree",
                    "synod.service.zookeeper.session",
                    "synod.service.zookeeper.watch",
                    "synod.service.zookeeper.access",
                    "synod.service.zookeeper.history",
                    "synod.service.zookeeper.restore",
                    "synod.service.leaps",
                    "synod.service.locks.state",
                    "synod.service.outcomes.state",
                    "synod.service.mirror.state",
                    "synod.service.tokens.state",
                    "synod.service.work"),
            Set.of("KERNEL", "PROTOCOL", "STORAGE")),
    /** The code that connects each state machine to the log and to its clients. It does not depend on a protocol. */
    SERVICES(List.of("synod.service"), Set.of("KERNEL", "PROTOCOL", "STORAGE", "STATE_MACHINES", "REPLICA")),
    /** Complete deterministic server. */
    REPLICA(
            List.of("synod.replica"),
            Set.of("KERNEL", "PROTOCOL", "CONSENSUS", "STORAGE", "STATE_MACHINES", "SERVICES")),
    /** Commit protocols and transactional stores. */
    COMMIT(List.of("synod.commit", "synod.transactions"), Set.of("KERNEL", "PROTOCOL", "CONSENSUS", "STORAGE")),
    /** Simulations of the commit protocols. The first match counts, so it comes before the simulator. */
    COMMIT_SIMULATOR(
            List.of("synod.sim.commit", "synod.sim.transactions"),
            Set.of("KERNEL", "PROTOCOL", "CONSENSUS", "STORAGE", "COMMIT", "SIMULATOR")),
    /** Simulated clusters and their checkers. */
    SIMULATOR(
            List.of("synod.sim", "synod.check"),
            Set.of(
                    "KERNEL",
                    "PROTOCOL",
                    "CONSENSUS",
                    "STORAGE",
                    "STATE_MACHINES",
                    "SERVICES",
                    "REPLICA",
                    "RESILIENCE")),
    /** The lab, which draws runs of the protocols. */
    LAB(
            List.of("synod.lab"),
            Set.of(
                    "KERNEL",
                    "PROTOCOL",
                    "CONSENSUS",
                    "STORAGE",
                    "STATE_MACHINES",
                    "SERVICES",
                    "REPLICA",
                    "COMMIT",
                    "COMMIT_SIMULATOR",
                    "SIMULATOR")),
    /** The playground and the build of the site. Other parts use only the finished files. */
    PLAYGROUND(List.of("synod.playground"), Set.of("SIMULATOR", "LAB")),
    /** Protection of callers. It needs no other part, so that any application can use it. */
    RESILIENCE(List.of("synod.resilience"), Set.of()),
    /** Classes that protoc generates from the schema of the lock service. */
    LOCK_PROTOCOL(List.of("synod.locks"), Set.of()),
    /** The check of sequencers. It needs no other part, so that any resource can use it. */
    LOCK_VERIFIER(List.of("synod.fencing"), Set.of()),
    /** The Java clients. */
    CLIENT(List.of("synod.client"), Set.of("KERNEL", "PROTOCOL", "RESILIENCE", "LOCK_PROTOCOL", "LOCK_VERIFIER")),
    /** The transaction manager for Jakarta Transactions. */
    JTA(List.of("synod.jta"), Set.of("KERNEL", "PROTOCOL", "CLIENT")),
    /** Threads, sockets, disks and clocks. */
    SERVER(
            List.of("synod.server", "synod.feature"),
            Set.of("KERNEL", "PROTOCOL", "CONSENSUS", "STORAGE", "STATE_MACHINES", "SERVICES", "REPLICA", "CLIENT")),
    /** The gRPC port of the lock service, in an optional library. */
    LOCK_GATEWAY(
            List.of("synod.lockgateway"),
            Set.of(
                    "KERNEL",
                    "PROTOCOL",
                    "STATE_MACHINES",
                    "SERVICES",
                    "REPLICA",
                    "SERVER",
                    "LOCK_PROTOCOL",
                    "LOCK_VERIFIER")),
    /** Servers that run in the tests of applications. */
    EMBEDDED(
            List.of("synod.embedded"),
            Set.of(
                    "KERNEL",
                    "PROTOCOL",
                    "STORAGE",
                    "STATE_MACHINES",
                    "SERVICES",
                    "REPLICA",
                    "SERVER",
                    "LOCK_PROTOCOL",
                    "LOCK_GATEWAY")),
    /** Benchmarks. */
    BENCHMARKS(
            List.of("synod.bench"),
            Set.of("KERNEL", "PROTOCOL", "CLIENT", "LOCK_PROTOCOL", "LOCK_VERIFIER", "TESTKIT")),
    /** Command line. */
    CLI(
            List.of("synod.cli"),
            Set.of(
                    "KERNEL",
                    "PROTOCOL",
                    "CONSENSUS",
                    "STORAGE",
                    "STATE_MACHINES",
                    "SERVICES",
                    "REPLICA",
                    "SERVER",
                    "CLIENT",
                    "LOCK_VERIFIER")),
    /** The commands that the command line finds at run time. */
    VERBS(
            List.of("synod.verbs"),
            Set.of(
                    "KERNEL",
                    "PROTOCOL",
                    "STORAGE",
                    "COMMIT",
                    "COMMIT_SIMULATOR",
                    "SIMULATOR",
                    "LAB",
                    "SERVER",
                    "CLIENT",
                    "BENCHMARKS",
                    "CLI")),
    /** The program that builds a release. */
    DISTRIBUTION(List.of("synod.distribution"), Set.of("SERVER", "CLI")),
    /** Servers, clients and relays for tests and benchmarks. */
    TESTKIT(List.of("synod.testkit"), Set.of()),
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

    /** Checks that this part must be deterministic. That is true for all parts up to {@link #COMMIT} in this list. */
    public boolean isDeterministic() {
        return compareTo(COMMIT) <= 0;
    }

    private static boolean isSynod(String name) {
        return name.equals("synod") || name.startsWith("synod.");
    }
}
