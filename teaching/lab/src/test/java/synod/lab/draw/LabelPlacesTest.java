package synod.lab.draw;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import synod.lab.Lab;
import synod.lab.Library;
import synod.lab.play.PlayableProtocol;
import synod.lab.play.Scenario;
import synod.lab.trace.Trace;

/** Checks in the finished picture that no line crosses a label and that no two labels overlap. */
@Tag("full")
final class LabelPlacesTest {
    private record Shown(String text, Box box) {}

    static Stream<String> names() {
        return Library.names().stream();
    }

    private static Document xml(String text) throws Exception {
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(text)));
    }

    private static List<Element> elements(Document picture, String name) {
        NodeList found = picture.getElementsByTagName(name);
        return IntStream.range(0, found.getLength())
                .mapToObj(i -> (Element) found.item(i))
                .toList();
    }

    private static int number(Element element, String attribute) {
        return Integer.parseInt(element.getAttribute(attribute));
    }

    /** Returns the labels next to processes and on arrows. Texts across the picture have their own background. */
    private static List<Shown> labels(Document picture) {
        List<Shown> labels = new ArrayList<>();
        for (Element text : elements(picture, "text")) {
            String look = text.getAttribute("class");
            if (look.startsWith("banner") || look.equals("name")) {
                continue;
            }
            int width = TextSize.width(text.getTextContent(), look.startsWith("label"));
            int x = number(text, "x");
            int left = switch (text.getAttribute("text-anchor")) {
                case "start" -> x;
                case "end" -> x - width;
                default -> x - width / 2;
            };
            // From the top of a capital letter to the foot of the line.
            int foot = number(text, "y");
            labels.add(new Shown(text.getTextContent(), new Box(left, foot - 8, left + width, foot)));
        }
        return labels;
    }

    private static List<Box> gaps(Document picture) {
        return elements(picture, "rect").stream()
                .filter(rect -> rect.getAttribute("class").equals("gap"))
                .map(rect -> new Box(
                        number(rect, "x"),
                        number(rect, "y"),
                        number(rect, "x") + number(rect, "width"),
                        number(rect, "y") + number(rect, "height")))
                .toList();
    }

    private static boolean hasGaps(Element line) {
        for (Node node = line; node instanceof Element element; node = node.getParentNode()) {
            if (element.getAttribute("mask").equals("url(#lab-gaps)")) {
                return true;
            }
        }
        return false;
    }

    private static boolean isInside(Box inner, Box outer) {
        return inner.left() >= outer.left()
                && inner.right() <= outer.right()
                && inner.top() >= outer.top()
                && inner.bottom() <= outer.bottom();
    }

    private static void assertLegible(String name, String svg) throws Exception {
        Document picture = xml(svg);
        List<Shown> labels = labels(picture);
        List<Box> gaps = gaps(picture);
        List<String> faults = new ArrayList<>();
        for (Element line : elements(picture, "line")) {
            int y1 = number(line, "y1");
            Line way = new Line(number(line, "x1"), y1, number(line, "x2"), Math.max(number(line, "y2"), y1 + 1));
            for (Shown label : labels) {
                boolean isInterrupted = hasGaps(line) && gaps.stream().anyMatch(gap -> isInside(label.box, gap));
                if (label.box.isCrossedBy(way) && !isInterrupted) {
                    faults.add("a line runs through " + label);
                }
            }
        }
        for (int i = 0; i < labels.size(); i++) {
            for (Shown other : labels.subList(i + 1, labels.size())) {
                if (labels.get(i).box.overlaps(other.box)) {
                    faults.add(labels.get(i) + " overlaps " + other);
                }
            }
        }
        assertThat(faults).as(name).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("names")
    void everyLabelHasAPlaceOfItsOwn(String name) throws Exception {
        for (long seed : new long[] {0, 7}) {
            Trace trace = Lab.play(Library.scenario(name), null, seed);
            assertLegible(name, Picture.of(trace));
            assertLegible(name + " on a phone", Picture.narrow(trace));
        }
    }

    @ParameterizedTest
    @EnumSource(PlayableProtocol.class)
    void labelsOfRandomRunsHaveOneToo(PlayableProtocol protocol) throws Exception {
        for (long seed = 1; seed <= 5; seed++) {
            Scenario scenario = Scenario.parse(Lab.randomScenario(protocol, seed));
            assertLegible(protocol + ", seed " + seed, Picture.of(Lab.play(scenario, null, seed)));
        }
    }

    @Test
    void aLineThroughALabelIsFound() {
        Box label = new Box(10, 10, 50, 24);
        assertThat(label.isCrossedBy(new Line(0, 0, 60, 30))).isTrue();
        assertThat(label.isCrossedBy(new Line(30, 0, 31, 100))).isTrue();
        assertThat(label.isCrossedBy(new Line(0, 0, 60, 9))).isFalse();
        assertThat(label.isCrossedBy(new Line(0, 20, 60, 120))).isFalse();
    }
}
