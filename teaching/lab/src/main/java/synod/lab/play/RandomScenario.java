package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import synod.lab.play.ProtocolRun.Flight;
import synod.lab.play.Scenario.Line;

/**
 * Creates random scenarios. It runs the protocol and chooses each action from those that are possible at that moment. The result
 * is an ordinary scenario.
 */
public final class RandomScenario {
    private static final int FAULTS = 4;
    private static final int STEPS = 26;

    private final PlayableProtocol protocol;
    private final SplittableRandom random;
    private final Scenario head;
    private final ScenarioRunner runner;
    private final List<String> lines = new ArrayList<>();
    private int faults;
    private int commands;
    private boolean isDivided;

    private RandomScenario(PlayableProtocol protocol, long seed) {
        this.protocol = protocol;
        this.random = new SplittableRandom(seed);
        this.head = Scenario.parse(head(protocol, seed));
        this.runner = new ScenarioRunner(head, seed, false);
    }

    /**
     * Returns the text of a random scenario.
     *
     * @param seed determines the scenario; play it with the same seed
     */
    public static String scenario(PlayableProtocol protocol, long seed) {
        RandomScenario random = new RandomScenario(protocol, seed);
        random.protocolRun();
        return head(protocol, seed) + "\n" + String.join("\n", random.lines) + "\n";
    }

    private static String head(PlayableProtocol protocol, long seed) {
        return "title    Random run: " + protocol.title() + ", seed " + seed + "\n"
                + "text     The seed determines the order of the messages and all faults. At the end all faults are repaired,"
                + " and the processes get time to finish.\n"
                + "protocol " + protocol.word() + "\n"
                + switch (protocol) {
                    case PAXOS -> "nodes    P Q A B C\nproposers P Q\nacceptors A B C\n";
                    case MULTI_PAXOS, ZAB -> "nodes    A B C\n";
                    case CHUBBY -> "nodes P Q A B C\nclients P Q\n";
                    case SHIPPING -> "nodes A M\nmirror M\n";
                    case PAXOS_COMMIT -> "nodes    lead A B P Q R\nparticipants A B\nacceptors P Q R\n";
                    default -> "nodes    coord A B C\n";
                };
    }

    private void protocolRun() {
        switch (protocol) {
            case PAXOS -> {
                act("propose P X");
                act("propose Q Y");
            }
            case MULTI_PAXOS -> act("run 1s until A leads");
            case ZAB -> act("run 1s until C leads");
            case CHUBBY ->
                List.of("hide", "run 2s until A master", "open P", "open Q", "run 1s until Q idle", "show the start")
                        .forEach(this::act);
            case SHIPPING ->
                List.of("hide", "run 100ms", "follow M", "run 1s until M follows", "show the first copy")
                        .forEach(this::act);
            default -> act("begin");
        }
        for (int step = 0; step < STEPS; step++) {
            if (random.nextInt(6) == 0 && faults < FAULTS) {
                fault();
            } else {
                proceed();
            }
        }
        if (isDivided) {
            act("heal");
        }
        for (int node = 0; node < head.nodes().size(); node++) {
            if (!runner.protocolRun().isUp(node)) {
                act("restart " + head.nodes().get(node));
            } else if (runner.protocolRun().isPaused(node)) {
                act("resume " + head.nodes().get(node));
            }
        }
        act(protocol.isLog() ? "run 1s" : "run 3s");
        act("expect nothing broken");
    }

    /** Delivers a message, or lets time pass if there is none. */
    private void proceed() {
        if (protocol.isLog() && random.nextInt(3) == 0) {
            commands++;
            act(
                    switch (protocol) {
                        case CHUBBY ->
                            (random.nextInt(3) == 0 ? "release " : "acquire ")
                                    + head.nodes().get(random.nextInt(2));
                        case SHIPPING -> random.nextInt(3) == 0 ? "read M" : "write A v" + commands;
                        default -> "propose " + anyNode() + " x=" + commands;
                    });
            return;
        }
        List<Flight> flights = runner.protocolRun().inTransit().stream()
                .filter(flight -> flight.isShown() && !runner.protocolRun().isPaused(flight.to()))
                .filter(flight -> !runner.protocolRun().isWaiting(flight))
                .toList();
        if (flights.isEmpty()) {
            act(protocol.isLog() ? "run 30ms" : "run 300ms");
        } else {
            act("deliver 1 " + one(flights));
        }
    }

    private void fault() {
        List<Flight> flights = runner.protocolRun().inTransit().stream()
                .filter(Flight::isShown)
                .toList();
        String node = anyNode();
        boolean isUp = runner.protocolRun().isUp(head.nodes().indexOf(node));
        switch (random.nextInt(6)) {
            case 0, 1 -> {
                if (!flights.isEmpty()) {
                    faults++;
                    act("drop 1 " + one(flights));
                }
            }
            case 2 -> {
                faults++;
                act((isUp ? "crash " : "restart ") + node);
            }
            case 3 -> {
                if (isUp) {
                    act("timer " + node);
                }
            }
            case 4 -> {
                faults++;
                divideOrHeal();
            }
            default -> {
                if (isUp) {
                    boolean isPaused =
                            runner.protocolRun().isPaused(head.nodes().indexOf(node));
                    act((isPaused ? "resume " : "pause ") + node);
                }
            }
        }
    }

    private void divideOrHeal() {
        if (isDivided) {
            act("heal");
            isDivided = false;
            return;
        }
        List<String> one = new ArrayList<>();
        List<String> other = new ArrayList<>();
        for (String node : head.nodes()) {
            (random.nextBoolean() ? one : other).add(node);
        }
        if (!one.isEmpty() && !other.isEmpty()) {
            act("partition " + String.join(" ", one) + " | " + String.join(" ", other));
            isDivided = true;
        }
    }

    private String anyNode() {
        return head.nodes().get(random.nextInt(head.nodes().size()));
    }

    private String one(List<Flight> flights) {
        Flight flight = flights.get(random.nextInt(flights.size()));
        return flight.name() + " from " + head.nodes().get(flight.from()) + " to "
                + head.nodes().get(flight.to());
    }

    private void act(String text) {
        lines.add(text);
        runner.execute(new Line(lines.size(), List.of(text.split(" ", -1))));
    }
}
