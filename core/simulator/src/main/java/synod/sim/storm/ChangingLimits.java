package synod.sim.storm;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.service.flow.AdmissionStats;
import synod.service.flow.load.OverloadStep;
import synod.tree.Identity;
import synod.wire.zookeeper.ClientRequest;

/**
 * One run of S12 in which an operator changes limits and overload steps at random, while servers stall and clients send bursts. The
 * clients check the order of their answers. No session may end, and after the faults nothing may be left waiting.
 */
final class ChangingLimits {
    private static final int CLIENTS = 8;
    private static final int MACHINES = 3;
    private static final int TIMEOUT = 8_000;
    private static final int EVENTS = 100;
    private static final int RECOVERY_SECONDS = 60;
    private static final List<String> PLACES = List.of("default", "principal/ip:10.0.0.1", "subtree/storm");
    private static final List<String> REFUSALS = List.of("wait", "wait", "wait", "code", "close");

    private final Storm storm;
    private final List<StormClient> clients = new ArrayList<>();
    private final StormClient operator;
    private int open;

    private ChangingLimits(boolean isOn, long seed) {
        storm = new Storm(3, isOn, 2 * Storm.MILLISECOND, seed);
        storm.hasRandomStalls = true;
        operator = new StormClient(storm, 0, 30_000, false, storm.servers(), List.of(Identity.of("super", "")));
        operator.start();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new StormClient(storm, 1 + i % MACHINES, TIMEOUT, i % 2 == 0, storm.servers()));
            clients.get(i).start();
        }
    }

    /** Returns true if the servers kept all rules with this seed. */
    static boolean holds(boolean isOn, long seed) {
        return new ChangingLimits(isOn, seed).run();
    }

    private boolean run() {
        PLACES.forEach(place -> storm.limit(place, "rate=0"));
        StormLoad.create(storm, operator, List.of(StormLoad.ZNODE));
        for (int i = 0; i < EVENTS; i++) {
            act();
            storm.run(storm.random.nextLong(200 * Storm.MILLISECOND));
        }
        PLACES.forEach(place -> set(place, "rate=1000"));
        for (int i = 0; i < RECOVERY_SECONDS && !isIdle(); i++) {
            storm.run(Storm.SECOND);
        }
        return isIdle() && storm.lostSessions() == 0;
    }

    private void act() {
        StormServer server = pick(storm.servers());
        switch (storm.random.nextInt(16)) {
            case 0 -> server.pause(storm.random.nextLong(Storm.SECOND));
            case 1 -> server.stallDisk(storm.random.nextLong(Storm.SECOND));
            case 2 -> {
                OverloadStep step = pick(List.of(OverloadStep.values()));
                long nanos = storm.random.nextLong(2 * Storm.SECOND);
                if (storm.isOn()) {
                    server.input(node -> node.front().admission().forceSteps(step, step, nanos));
                }
            }
            case 3, 4, 5 ->
                set(
                        pick(PLACES),
                        "rate=" + storm.random.nextInt(60) + " burst=" + storm.random.nextInt(20) + " weight="
                                + storm.random.nextInt(1, 4) + " refusal=" + pick(REFUSALS) + " dryRun="
                                + (storm.random.nextInt(5) == 0));
            default -> {
                StormClient client = pick(clients);
                for (int i = storm.random.nextInt(30); i >= 0; i--) {
                    send(
                            client,
                            storm.random.nextBoolean()
                                    ? StormLoad.watch(StormLoad.ZNODE)
                                    : StormLoad.write(StormLoad.ZNODE, Bytes.EMPTY));
                }
            }
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(storm.random.nextInt(choices.size()));
    }

    private void set(String place, String text) {
        storm.runUntil("the operator is connected", operator::isConnected);
        send(operator, StormLoad.write("/synod/limits/" + place, StormLoad.bytes(text)));
    }

    private void send(StormClient client, ClientRequest request) {
        open++;
        client.send(request, result -> open--);
    }

    private boolean isIdle() {
        for (StormServer server : storm.servers()) {
            AdmissionStats stats = server.replica().front().admission().stats();
            if (stats.step() != OverloadStep.NORMAL || stats.waitingRequests() != 0 || stats.waitingClients() != 0) {
                return false;
            }
        }
        return open == 0 && clients.stream().allMatch(StormClient::isConnected);
    }
}
