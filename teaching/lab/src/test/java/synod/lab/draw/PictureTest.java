package synod.lab.draw;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.lab.Lab;
import synod.lab.Library;
import synod.lab.trace.Trace;

/** Checks that positions in a picture say what happened in the run. */
@Tag("full")
final class PictureTest {
    private static final Pattern VERDICT =
            Pattern.compile("<text class=\"banner broken\" data-step=\"(\\d+)\"[^>]* y=\"(\\d+)\"");

    @ParameterizedTest
    @ValueSource(strings = {"derive-without-p2b", "cap-partition", "paxos-commit-coordinator-crash", "2pc-timeout"})
    void aLostMessageEndsJustBeforeItsReceiver(String name) {
        Trace trace = Lab.play(Library.scenario(name), null, 0);
        for (Chart chart : List.of(Chart.of(trace), Chart.narrow(trace))) {
            assertThat(chart.arrows())
                    .filteredOn(arrow -> arrow.end() == Arrow.End.LOST)
                    .isNotEmpty()
                    .allSatisfy(arrow -> {
                        int rest = chart.layout().x(arrow.sent().other())
                                - arrow.line().x2();
                        assertThat(rest * arrow.line().direction())
                                .isStrictlyBetween(0, chart.layout().pitch() / 2);
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"derive-without-p2b", "derive-without-p2c", "3pc-textbook-lost-abort", "shipping-lost-tail"})
    void aBrokenRuleIsBelowItsCause(String name) {
        Trace trace = Lab.play(Library.scenario(name), null, 0);
        for (Chart chart : List.of(Chart.of(trace), Chart.narrow(trace))) {
            Matcher verdict = VERDICT.matcher(Picture.part(trace, chart));
            assertThat(verdict.find()).isTrue();
            int step = Integer.parseInt(verdict.group(1));
            assertThat(Integer.parseInt(verdict.group(2)))
                    .isBetween(
                            chart.layout().arrival(step) + TextSize.LINE,
                            chart.layout().bottom(step));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"derive-without-p2b", "derive-without-p2c", "basics-forged-message", "paxos-acceptor-loses-disk"
            })
    void theProposalThatBreaksARuleIsNamedAboveTheRule(String name) {
        Trace trace = Lab.play(Library.scenario(name), null, 0);
        for (Chart chart : List.of(Chart.of(trace), Chart.narrow(trace))) {
            Matcher verdict = VERDICT.matcher(Picture.part(trace, chart));
            assertThat(verdict.find()).isTrue();
            int top = chart.layout().verdictTop(Integer.parseInt(verdict.group(1)));
            assertThat(chart.labels())
                    .filteredOn(label -> label.box().bottom() <= top)
                    .flatExtracting(Label::lines)
                    .anyMatch(line -> line.text().endsWith("sends Accept 1.Q Y"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"paxos-value-adopted", "multipaxos-early-votes", "paxos-commit"})
    void noLabelIsCutOff(String name) {
        Trace trace = Lab.play(Library.scenario(name), null, 0);
        assertThat(Picture.of(trace) + Picture.narrow(trace)).doesNotContain("\u2026");
    }
}
