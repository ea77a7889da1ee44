package synod.it.guarantees;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import synod.check.ClientHistory.Fault;
import synod.check.FaultEpisode;
import synod.check.FaultEpisode.Kind;
import synod.testkit.Await;
import synod.testkit.ServerProcess;
import synod.testkit.Waiting;

/**
 * Causes the faults of episodes that begin together, and records them.
 *
 * <p>Three kinds become their nearest siblings. A suspension is one pause, because the monotonic clock of a process cannot stand still.
 * A full or failing disk of ZooKeeper is a crash, because its server ends after a failed write. A full disk of Synod lets no file grow,
 * and also stalls its fsyncs, because a light load does not use up the space that the journal has taken in advance.
 */
final class FaultRound {
    /** A leader keeps its role in pauses of this length, if it runs most of the time. */
    private static final long SHORT_PAUSE_NANOS = Ensemble.TICK_NANOS / 4;

    private interface Switch {
        void turn(boolean on) throws IOException;
    }

    private record Step(long atNanos, Switch fault, boolean on) {}

    private final Ensemble ensemble;
    private final Crowd crowd;
    private final SplittableRandom random;
    private final ServerProcess leader;
    private final List<ServerProcess> healthyFollowers;
    private final List<Step> steps = new ArrayList<>();

    FaultRound(Ensemble ensemble, Crowd crowd, SplittableRandom random) {
        this.ensemble = ensemble;
        this.crowd = crowd;
        this.random = random;
        leader = ensemble.cluster.awaitLeader();
        healthyFollowers = new ArrayList<>(ensemble.cluster.servers());
        healthyFollowers.remove(leader);
    }

    /** Returns when all faults have ended. */
    void run(List<FaultEpisode> episodes, Consumer<String> log) throws IOException {
        List<Victim> victims = episodes.stream().map(Victim::new).toList();
        victims.forEach(Victim::plan);
        victims.forEach(victim -> log.accept(victim.describe()));
        steps.sort(Comparator.comparingLong(Step::atNanos));
        long from = crowd.now();
        long start = System.nanoTime();
        for (Step step : steps) {
            // This delay is the fault itself, not a wait for a condition.
            Waiting.until(start + step.atNanos());
            step.fault().turn(step.on());
        }
        // After a fault of the leader, the other victim can be the next leader.
        boolean disturbsQuorum = victims.stream().anyMatch(Victim::disturbsQuorum);
        for (Victim victim : victims) {
            crowd.history.fault(
                    new Fault(victim.concerned, from, victim.awaitEnd(), disturbsQuorum, victim.longestPauseNanos));
        }
    }

    /** One server with its episode. */
    private final class Victim {
        private final FaultEpisode episode;
        private final ServerProcess server;
        private final List<Integer> peers;
        private final Set<Integer> concerned = new TreeSet<>();
        private int cutPeer;
        private int pauses;
        private long pausedAt;
        private long longestPauseNanos;
        private long endedAt;

        Victim(FaultEpisode episode) {
            this.episode = episode;
            server = episode.atLeader() ? leader : healthyFollowers.remove(random.nextInt(healthyFollowers.size()));
            peers = ensemble.cluster.servers().stream()
                    .map(ServerProcess::id)
                    .filter(id -> id != server.id())
                    .toList();
            concerned.add(server.id());
        }

        void plan() {
            for (Kind kind : episode.kinds()) {
                steps.addAll(
                        switch (kind) {
                            case CUT -> throughout(this::isolate);
                            case ONE_LINK_CUT -> throughout(oneLink());
                            case FLAPPING -> repeatedly(this::isolate);
                            case THIN_LINK -> throughout(this::thin);
                            case PAUSES -> repeatedly(this::pause);
                            case SUSPENSION -> during(0, episode.pauseNanos(), this::pause);
                            case SLOW_DISK ->
                                throughout(on -> Ensemble.delayFsyncs(server, on ? episode.downNanos() : 0));
                            case FULL_DISK -> throughout(ensemble.isSynod() ? this::fillDisk : this::crash);
                            case FAILING_DISK -> throughout(ensemble.isSynod() ? this::failDisk : this::crash);
                            case CRASH -> throughout(this::crash);
                        });
            }
            steps.addAll(throughout(this::announce));
        }

        private List<Step> throughout(Switch fault) {
            return during(0, episode.nanos(), fault);
        }

        private List<Step> repeatedly(Switch fault) {
            List<Step> all = new ArrayList<>();
            for (long at = 0; at < episode.nanos(); at += episode.downNanos() + episode.upNanos()) {
                all.addAll(during(at, at + episode.downNanos(), fault));
            }
            return all;
        }

        private List<Step> during(long from, long to, Switch fault) {
            return List.of(new Step(from, fault, true), new Step(Math.min(to, episode.nanos()), fault, false));
        }

        private void announce(boolean on) {
            if (on) {
                crowd.faultyServers.add(server.id());
            } else {
                crowd.faultyServers.remove(server.id());
                endedAt = crowd.now();
            }
        }

        private void isolate(boolean on) {
            peers.forEach(peer -> ensemble.cut(server.id(), peer, on));
        }

        private Switch oneLink() {
            cutPeer = peers.get(random.nextInt(peers.size()));
            // A leader that loses one follower must keep its clients.
            if (cutPeer != leader.id()) {
                concerned.add(cutPeer);
            }
            return on -> ensemble.cut(server.id(), cutPeer, on);
        }

        private void thin(boolean on) {
            peers.forEach(peer -> ensemble.thin(server.id(), peer, on));
            if (on) {
                crowd.dueLargeWrites.addAll(
                        List.of(server.id(), healthyFollowers.get(0).id()));
            }
        }

        private void pause(boolean on) {
            if (endsProcess()) {
                return;
            }
            pauses += on ? 1 : -1;
            if (on && pauses == 1) {
                pausedAt = crowd.now();
                server.pause();
            } else if (pauses == 0) {
                server.resume();
                longestPauseNanos = Math.max(longestPauseNanos, crowd.now() - pausedAt);
            }
        }

        private void fillDisk(boolean on) throws IOException {
            server.inject(on ? "full" : "room");
            Ensemble.stallFsyncs(server, on ? episode.nanos() : 0);
        }

        private void failDisk(boolean on) {
            if (on) {
                server.expectEnd();
                server.inject("fail-write 1");
            } else {
                crash(false);
            }
        }

        private void crash(boolean on) {
            server.kill();
            if (!on) {
                server.start();
            }
        }

        private boolean endsProcess() {
            return episode.kinds().contains(Kind.CRASH)
                    || episode.kinds().contains(Kind.FAILING_DISK)
                    || (episode.kinds().contains(Kind.FULL_DISK) && !ensemble.isSynod());
        }

        boolean disturbsQuorum() {
            boolean hasOnlyPauses = EnumSet.of(Kind.PAUSES, Kind.SUSPENSION).containsAll(episode.kinds());
            return episode.atLeader()
                    && !(hasOnlyPauses && longestPauseNanos <= Math.min(SHORT_PAUSE_NANOS, episode.upNanos() / 2));
        }

        /** Returns the end of the fault. The start of a process belongs to it, because a busy machine can take long for that. */
        long awaitEnd() {
            if (!endsProcess()) {
                // The last slow fsync outlasts the episode.
                return endedAt + (episode.kinds().contains(Kind.SLOW_DISK) ? episode.downNanos() : 0);
            }
            Await.await("server " + server.id() + " listens")
                    .until(() -> server.ask("ruok").isPresent());
            return crowd.now();
        }

        String describe() {
            return String.format(
                    Locale.ROOT,
                    "server %d has %s%s for %.1f s (down %.2f s, up %.2f s); server %d leads",
                    server.id(),
                    episode.kinds(),
                    cutPeer == 0 ? "" : " with peer " + cutPeer,
                    episode.nanos() / 1e9,
                    episode.downNanos() / 1e9,
                    episode.upNanos() / 1e9,
                    leader.id());
        }
    }
}
