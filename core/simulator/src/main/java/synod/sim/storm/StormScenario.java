package synod.sim.storm;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The overload scenarios. */
public enum StormScenario {
    /** The leader is lost. */
    S1("The leader is lost while 60 caches use the other servers", ConnectionStorms::leaderLost),
    /** A server is lost. */
    S2("A server is lost, and its 20 caches read 1,000 znodes each from the others", ConnectionStorms::serverLost),
    /** One client sends too much. */
    S3("One client sends 100 times as much as its limit", OverloadStorms::greedyClient),
    /** Many clients connect. */
    S4("10,000 clients connect at once to a server with 1,000", ConnectionStorms::manyConnect),
    /** A disk stalls. */
    S5("The disk of the leader stalls for 10 s", ConnectionStorms::diskStalls),
    /** Too many writes. */
    S6("Clients send three times as many writes as the server can execute", OverloadStorms::tripleLoad),
    /** Retries keep a server down. */
    S7("A server stalls for 10 s, and its clients repeat their requests", OverloadStorms::retries),
    /** One znode has many watchers. */
    S8("A znode with 2,000 watchers changes 10 times per second", ConnectionStorms::manyWatchers),
    /** Long writes. */
    S9("500 writes of 200 kB wait next to short ones", OverloadStorms::longWrites),
    /** Another service dies. */
    S10("Another service is dead for 60 s, and 100 processes call it", CalleeStorm::run),
    /** Half load. */
    S11("The clients send half of what the server can answer", OverloadStorms::halfLoad),
    /** Random faults. */
    S12("Random ensembles with random faults and very small limits", RandomStorm::run);

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // All values are references to static methods.
    private final Function<Boolean, StormOutcome> code;

    StormScenario(String title, Function<Boolean, StormOutcome> code) {
        this.title = title;
        this.code = code;
    }

    /** Returns the description for users. */
    public String title() {
        return title;
    }

    /** Runs the scenario, with or without flow control. */
    public StormOutcome run(boolean isOn) {
        return code.apply(isOn);
    }

    /** Returns the scenario with this name, in small or capital letters. */
    public static Optional<StormScenario> of(String name) {
        return Arrays.stream(values())
                .filter(scenario -> scenario.name().equals(name.toUpperCase(Locale.ROOT)))
                .findFirst();
    }

    /** Returns all names, separated by commas. */
    public static String names() {
        return Arrays.stream(values()).map(Enum::name).collect(Collectors.joining(", "));
    }
}
