package synod.bench.conditions;

import static synod.bench.conditions.Condition.Trait.BUSY;
import static synod.bench.conditions.Condition.Trait.GAP_GOAL;
import static synod.bench.conditions.Condition.Trait.HARMS_LEADER;
import static synod.bench.conditions.Condition.Trait.NAMES;
import static synod.bench.conditions.Condition.Trait.SMALL_HEAP;
import static synod.bench.conditions.Condition.Trait.TLS;
import static synod.testkit.LinkQuality.LOCAL;
import static synod.testkit.LinkQuality.roundTrip;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.bench.conditions.Condition.Script;
import synod.bench.conditions.Condition.Trait;
import synod.testkit.LinkQuality;

/** The list of the rows. */
public final class Conditions {
    private static final String GAP = "gap";

    /** A row without its script. */
    private record Draft(
            String id,
            String description,
            int servers,
            @Nullable LinkQuality links,
            String figure,
            Set<Trait> traits) {
        Draft voters(int count) {
            return new Draft(id, description, count, links, figure, traits);
        }

        Draft over(LinkQuality quality) {
            return new Draft(id, description, servers, quality, figure, traits);
        }

        Draft measures(String name) {
            return new Draft(id, description, servers, links, name, traits);
        }

        Condition plays(Script script) {
            return new Condition(id, description, servers, links, figure, traits, script);
        }
    }

    private Conditions() {}

    /**
     * Returns the rows with these names, or all rows if there is no name.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    public static List<Condition> named(List<String> names) {
        List<Condition> all = Stream.of(links(), disks(), outages(), restarts(), loads())
                .flatMap(List::stream)
                .toList();
        List<String> ids = all.stream().map(Condition::id).toList();
        for (String name : names) {
            if (!ids.contains(name)) {
                throw new IllegalArgumentException("no row \"" + name + "\"; there are " + String.join(", ", ids));
            }
        }
        return all.stream()
                .filter(row -> names.isEmpty() || names.contains(row.id()))
                .toList();
    }

    private static Draft row(String id, String description, Trait... traits) {
        return new Draft(id, description, 3, null, "", Set.of(traits));
    }

    private static List<Condition> links() {
        return List.of(
                row("long-links", "all round trips take 220 ms")
                        .over(roundTrip(220))
                        .plays(Faults.lasting(stage -> {})),
                row("jitter", "round trips take 20 to 300 ms")
                        .over(new LinkQuality(20, 280, 0))
                        .plays(Faults.lasting(stage -> {})),
                row("sudden-delay", "all round trips rise from 0 to 300 ms")
                        .over(LOCAL)
                        .plays(Faults.lasting(stage -> stage.network.changeAll(roundTrip(300)))),
                row("far-leader", "the round trips of the leader rise from 2 to 250 ms", HARMS_LEADER)
                        .over(roundTrip(2))
                        .plays(Faults.lasting(stage -> stage.network.change(stage.leader, roundTrip(250)))),
                row("thin-links", "links of 10 Mbit/s and 30 ms carry a write of 500 kB each second")
                        .over(new LinkQuality(30, 0, 10_000_000))
                        .plays(Loads::largeWrites),
                row("resets", "round trips take 40 ms, and a firewall closes all links every 4 s")
                        .over(roundTrip(40))
                        .plays(Faults.repeated(stage -> stage.network.reset())));
    }

    private static List<Condition> disks() {
        return List.of(
                row("slow-disks", "each fsync takes 50 to 600 ms")
                        .plays(Faults.lasting(
                                Faults.atAll((stage, server) -> stage.machines.slowDisk(server, 50, 600)))),
                row("slow-leader-disk", "each fsync of the leader takes 400 to 600 ms", HARMS_LEADER)
                        .plays(Faults.lasting(stage -> stage.machines.slowDisk(stage.leader, 400, 600))),
                row("slow-follower-disk", "each fsync of one follower takes 400 to 600 ms")
                        .plays(Faults.lasting(stage -> stage.machines.slowDisk(stage.victim, 400, 600))),
                row("disk-stalls", "all disks stall for 2 s every 4 s")
                        .plays(Faults.repeated(
                                Faults.atAll((stage, server) -> stage.machines.stallDisk(server, 2_000)))));
    }

    private static List<Condition> outages() {
        return List.of(
                row("held-follower", "the bytes from and to a follower are held for 3.5 s")
                        .over(LOCAL)
                        .plays(Faults::holdFollower),
                row("short-pause", "the leader is paused for 2 s", HARMS_LEADER)
                        .measures(GAP)
                        .plays(Faults.pauseLeader(2_000)),
                row(
                                "silent-proxy",
                                "a proxy keeps the peer connections open but forwards nothing; new ones work",
                                HARMS_LEADER)
                        .over(LOCAL)
                        .measures(GAP)
                        .plays(Faults.outage(stage -> stage.network.silence())),
                row("paused-leader", "the leader is paused for 13 s", HARMS_LEADER)
                        .measures(GAP)
                        .plays(Faults.pauseLeader(13_000)),
                row(
                                "cut-off-leader",
                                "no byte passes between the leader and the others; its clients reach it",
                                HARMS_LEADER)
                        .over(LOCAL)
                        .measures(GAP)
                        .plays(Faults.outage(stage -> stage.network.hold(stage.leader, true))),
                row("broken-link", "no byte passes between the leader and one follower", HARMS_LEADER)
                        .over(LOCAL)
                        .plays(Faults.outage(stage -> stage.network.hold(stage.leader, stage.victim, true))),
                row(
                                "five-voters",
                                "five voters at three sites, 70 to 150 ms apart, lose the leader's site",
                                HARMS_LEADER)
                        .voters(5)
                        .over(roundTrip(70))
                        .measures(GAP)
                        .plays(Faults::loseSite),
                row("tls", "links with TLS take 80 ms, and the leader is killed", TLS, HARMS_LEADER)
                        .over(roundTrip(80))
                        .measures(GAP)
                        .plays(Faults.outage(stage -> stage.kill(stage.leader))));
    }

    private static List<Condition> restarts() {
        return List.of(
                row("kill", "kill -9 of the leader, three times", BUSY, GAP_GOAL)
                        .measures(GAP)
                        .plays(Faults::killLeaders),
                row(
                                "rolling-restart",
                                "round trips take 100 ms, and each server restarts, the leader last",
                                BUSY,
                                HARMS_LEADER)
                        .over(roundTrip(100))
                        .measures("all are back")
                        .plays(Faults::restartAll),
                row(
                                "former-address",
                                "a follower restarts, and its own name has its former address at first",
                                BUSY,
                                NAMES)
                        .measures("it serves")
                        .plays(Faults::restartAtFormerAddress));
    }

    private static List<Condition> loads() {
        return List.of(
                row("far-laggard", "a voter 150 ms away returns; 60 MB of data, writes of 1 MB/s", BUSY, SMALL_HEAP)
                        .over(LOCAL)
                        .measures("it serves")
                        .plays(stage -> Loads.returnLaggard(stage, 150, 1_000_000)),
                row("busy-laggard", "a voter 40 ms away returns; 60 MB of data, writes of 2.7 MB/s", BUSY, SMALL_HEAP)
                        .over(LOCAL)
                        .measures("it serves")
                        .plays(stage -> Loads.returnLaggard(stage, 40, 2_700_000)),
                row("watchers", "600 idle clients with a recursive watch reconnect after 50,000 other changes", BUSY)
                        .measures("all are back")
                        .plays(Loads::reconnectWatchers),
                row("large-lists", "200 clients each sync and list 50,000 children", BUSY)
                        .measures("all have listed")
                        .plays(Loads::listChildren),
                row("large-session", "a session with 200,000 ephemerals ends", BUSY)
                        .measures("they are gone")
                        .plays(Loads::endLargeSession));
    }
}
