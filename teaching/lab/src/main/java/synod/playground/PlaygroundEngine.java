package synod.playground;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import synod.lab.play.LiveRun;
import synod.lab.play.Moment;
import synod.lab.play.Moment.Countdown;
import synod.lab.play.Moment.LogCell;
import synod.lab.play.Moment.Move;
import synod.lab.play.Moment.Party;
import synod.lab.play.Moment.Transit;
import synod.lab.play.Scenario;
import synod.lab.play.ScenarioException;
import synod.lab.trace.Trace.Verdict;
import synod.playground.Narration.Sentence;

/** Answers the requests of the page with JSON. It gives the same answers in a browser and on the JVM. */
public final class PlaygroundEngine {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private @Nullable LiveRun run;
    private List<String> names = List.of();

    /**
     * Answers one request. If it fails, the answer has only the field {@code error}, and the run has no new moments.
     *
     * <ul>
     *   <li>{@code open}: plays a scenario. The first line of the argument is the seed, followed by conditions to watch, each
     *       after a semicolon. The other lines are the scenario.
     *   <li>{@code moment N} and {@code source N}: return a moment, or the scenario that ends with it.
     *   <li>{@code back N}: forgets the moments after this one.
     *   <li>{@code move LINE} and {@code step}: continue the run.
     * </ul>
     */
    public String answer(String request, String argument) {
        try {
            return (request.equals("open") ? open(argument) : answer(request, argument, opened())).json();
        } catch (ScenarioException e) {
            return new JsonBuilder()
                    .text("error", String.valueOf(e.getMessage()))
                    .json();
        } catch (RuntimeException e) {
            // The page must show the cause instead of stopping without a word.
            return new JsonBuilder()
                    .text("error", "the run cannot continue: " + e.getMessage())
                    .json();
        }
    }

    private LiveRun opened() {
        if (run == null) {
            throw new ScenarioException(0, "no scenario is open");
        }
        return run;
    }

    private JsonBuilder open(String argument) {
        int end = argument.indexOf('\n');
        List<String> first = List.of(argument.substring(0, end).split(";", -1));
        Scenario scenario = Scenario.parse(argument.substring(end + 1));
        run = new LiveRun(scenario, Long.parseLong(first.get(0)), first.subList(1, first.size()));
        names = scenario.nodes();
        return size(run)
                .text("title", scenario.title())
                .text("protocol", scenario.protocol().word())
                .texts("about", scenario.about());
    }

    private JsonBuilder answer(String request, String argument, LiveRun live) {
        return switch (request) {
            case "moment" -> json(live.moment(Integer.parseInt(argument)));
            case "source" -> new JsonBuilder().text("text", live.source(Integer.parseInt(argument)));
            case "back" -> {
                live.backTo(Integer.parseInt(argument));
                yield size(live);
            }
            case "move" -> {
                live.move(argument);
                yield size(live);
            }
            case "step" -> {
                boolean isQuiet = !live.step();
                yield size(live).flag("quiet", isQuiet);
            }
            default -> throw new ScenarioException(0, "unknown request " + request);
        };
    }

    private static JsonBuilder size(LiveRun live) {
        return new JsonBuilder().number("size", live.size());
    }

    private JsonBuilder json(Moment moment) {
        List<String> processes = new ArrayList<>();
        for (int node = 0; node < names.size(); node++) {
            processes.add(
                    json(moment.processes().get(node), moment.step().states().get(node)));
        }
        return new JsonBuilder()
                .number("millis", moment.step().nanos() / NANOS_PER_MILLI)
                .text("caption", moment.step().caption())
                .list("events", Narration.of(names, moment.step().events()), PlaygroundEngine::json)
                .list("nodes", processes, json -> json)
                .list("messages", moment.messages(), PlaygroundEngine::json)
                .texts("facts", moment.facts())
                .list("rules", moment.verdicts(), PlaygroundEngine::json)
                .list("conditions", moment.conditions(), Object::toString);
    }

    private static String json(Sentence sentence) {
        return new JsonBuilder()
                .text("kind", word(sentence.event().kind()))
                .number("node", sentence.event().node())
                .number("message", sentence.event().message())
                .text("tone", word(sentence.event().tone()))
                .text("text", sentence.text())
                .json();
    }

    private static String json(Party party, List<String> state) {
        JsonBuilder json = new JsonBuilder();
        Countdown timer = party.timer();
        if (timer != null) {
            json.number("timerLeft", timer.leftMillis()).number("timerWhole", timer.wholeMillis());
        }
        List<LogCell> log = party.log();
        if (log != null) {
            json.list("log", log, PlaygroundEngine::json);
        }
        return json.text("name", party.name())
                .text("role", party.role())
                .texts("summary", party.summary())
                .texts("state", state)
                .texts("marks", party.marks())
                .number("side", party.side())
                .texts("heard", party.heard())
                .list("moves", party.moves(), PlaygroundEngine::json)
                .json();
    }

    private static String json(LogCell cell) {
        return new JsonBuilder()
                .text("text", cell.text())
                .flag("applied", cell.isApplied())
                .json();
    }

    private static String json(Transit message) {
        return new JsonBuilder()
                .number("number", message.number())
                .number("from", message.from())
                .number("to", message.to())
                .text("name", message.name())
                .text("label", MessageLabels.whole(message.name(), message.text()))
                .text("brief", MessageLabels.brief(message.name(), message.text()))
                .text("tone", word(message.tone()))
                .flag("held", message.isHeld())
                .text("obstacle", message.obstacle())
                .list("moves", message.moves(), PlaygroundEngine::json)
                .json();
    }

    private static String json(Move move) {
        return new JsonBuilder()
                .text("label", move.label())
                .text("line", move.line())
                .flag("usual", move.isUsual())
                .json();
    }

    private static String json(Verdict verdict) {
        return new JsonBuilder()
                .text("id", verdict.id())
                .text("sentence", verdict.sentence())
                .text("finding", word(verdict.finding()))
                .text("how", verdict.how())
                .json();
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
