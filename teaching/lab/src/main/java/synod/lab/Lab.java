package synod.lab;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import synod.lab.draw.Data;
import synod.lab.draw.LabPage;
import synod.lab.draw.Picture;
import synod.lab.draw.PlainText;
import synod.lab.play.PlayableProtocol;
import synod.lab.play.RandomScenario;
import synod.lab.play.Scenario;
import synod.lab.play.ScenarioRunner;
import synod.lab.trace.Trace;

/** Entry point of the lab: plays scenarios and shows the runs. */
public final class Lab {
    /** Output format of a run. */
    public enum Format {
        /** Page for a browser, with the picture and controls. */
        HTML,
        /** Only the picture. */
        SVG,
        /** Plain text. */
        TEXT,
        /** All data, for programs. */
        JSON;

        /** Returns the name on the command line, which is also the extension of a file. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private Lab() {}

    /**
     * Plays a scenario.
     *
     * @param protocol the protocol, or null for the one in the scenario
     * @param seed determines the duration of messages and the random numbers; with 0 all messages take equally long
     * @throws synod.lab.play.ScenarioException if the scenario has an error
     */
    public static Trace play(Scenario scenario, @Nullable PlayableProtocol protocol, long seed) {
        return protocol == null ? ScenarioRunner.play(scenario, seed) : ScenarioRunner.playAs(protocol, scenario, seed);
    }

    /** Returns the text of a random scenario. Play it with the same seed. */
    public static String randomScenario(PlayableProtocol protocol, long seed) {
        return RandomScenario.scenario(protocol, seed);
    }

    /** Returns a run in the given format. The same run gives the same bytes. */
    public static String show(Trace trace, Format format) {
        return switch (format) {
            case HTML -> LabPage.of(trace);
            case SVG -> Picture.of(trace);
            case TEXT -> PlainText.of(trace);
            case JSON -> Data.of(trace);
        };
    }

    /** Returns the names of the protocols. */
    public static List<String> protocols() {
        return PlayableProtocol.words();
    }
}
