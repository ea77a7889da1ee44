package synod.bench.conditions;

import java.io.IOException;
import synod.bench.conditions.Condition.Script;
import synod.bench.load.Spread;
import synod.testkit.LinkQuality;

/** The scripts of the rows about links, disks and processes. */
final class Faults {
    private static final int LASTING_MILLIS = 12_000;
    private static final int PERIOD_MILLIS = 4_000;
    private static final int RESTART_LIMIT_SECONDS = 45;

    /** An action at one server. */
    interface ServerFault {
        void apply(Stage stage, int server) throws IOException;
    }

    private Faults() {}

    static Script atAll(ServerFault fault) {
        return stage -> {
            for (int server = 0; server < stage.servers.size(); server++) {
                fault.apply(stage, server);
            }
        };
    }

    /** Returns a script that makes a change, and keeps it. */
    static Script lasting(Script change) {
        return stage -> {
            stage.begin();
            change.play(stage);
            stage.endure(LASTING_MILLIS);
        };
    }

    /** Returns a script that causes a short fault three times. */
    static Script repeated(Script fault) {
        return stage -> {
            stage.begin();
            for (int i = 0; i < LASTING_MILLIS / PERIOD_MILLIS; i++) {
                fault.play(stage);
                stage.endure(PERIOD_MILLIS);
            }
        };
    }

    /** Returns a script whose fault stays until all clients write again. */
    static Script outage(Script fault) {
        return stage -> {
            stage.begin();
            fault.play(stage);
            stage.endure(PERIOD_MILLIS);
            stage.setFigure(stage.awaitGap());
        };
    }

    static Script pauseLeader(int millis) {
        return stage -> {
            stage.begin();
            stage.servers.signal(stage.leader, "STOP");
            stage.endure(millis);
            stage.servers.signal(stage.leader, "CONT");
            stage.endure(2_000);
            stage.setFigure(stage.awaitGap());
        };
    }

    static void holdFollower(Stage stage) throws InterruptedException {
        stage.begin();
        stage.network.hold(stage.victim, true);
        stage.endure(3_500);
        stage.network.hold(stage.victim, false);
    }

    /** The leader and one follower are one site, two followers are another, and the fifth voter is far from both. */
    static void loseSite(Stage stage) throws IOException, InterruptedException {
        stage.network.change(stage.leader, stage.victim, LinkQuality.LOCAL);
        stage.network.change(stage.bystander, stage.follower(3), LinkQuality.LOCAL);
        stage.network.change(stage.follower(4), LinkQuality.roundTrip(150));
        outage(same -> {
                    for (int other = 2; other <= 4; other++) {
                        stage.network.hold(stage.leader, stage.follower(other), true);
                        stage.network.hold(stage.victim, stage.follower(other), true);
                    }
                })
                .play(stage);
    }

    /** The figure is the median of three gaps. No server starts during a gap. */
    static void killLeaders(Stage stage) throws IOException, InterruptedException {
        stage.begin(RESTART_LIMIT_SECONDS);
        stage.probes.killHolder();
        double[] gaps = new double[3];
        for (int i = 0; i < gaps.length; i++) {
            int leader = stage.awaitLeader();
            stage.probes.writes.restartGap(System.nanoTime());
            stage.kill(leader);
            gaps[i] = stage.awaitGap();
            if (i < gaps.length - 1) {
                stage.launch(leader);
                stage.awaitServing(leader);
                Thread.sleep(2_000);
            }
        }
        stage.setFigure(Spread.of(gaps).median());
    }

    static void restartAll(Stage stage) throws IOException, InterruptedException {
        stage.begin(RESTART_LIMIT_SECONDS);
        stage.probes.killHolder();
        long begin = System.nanoTime();
        for (int server : new int[] {stage.victim, stage.bystander, stage.leader}) {
            stage.stop(server);
            stage.launch(server);
            stage.awaitServing(server);
        }
        stage.setFigureSince(begin);
    }

    /** The limit is above the 30 s for which Java keeps an address by default. */
    static void restartAtFormerAddress(Stage stage) throws IOException, InterruptedException {
        stage.begin(RESTART_LIMIT_SECONDS);
        stage.kill(stage.victim);
        stage.machines.giveOwnAddress(stage.victim, false);
        stage.launch(stage.victim);
        stage.probes.killHolder();
        // A fixed time could pass before Java has started. A server may also notice the address without an attempt to
        // listen.
        for (int i = 0; i < 100 && !stage.machines.hasTriedLostAddress(stage.victim); i++) {
            Thread.sleep(100);
        }
        stage.machines.giveOwnAddress(stage.victim, true);
        long begin = System.nanoTime();
        stage.awaitServing(stage.victim);
        stage.setFigureSince(begin);
    }
}
