package synod.playground.site;

import java.util.List;
import synod.lab.Library;
import synod.lab.draw.Markup;
import synod.lab.play.Scenario;
import synod.playground.Exercise;
import synod.playground.Exercises;

/** Fills the templates of the site. */
final class SitePages {
    /** A page about protocols, with the beginnings of the names of its scenarios. */
    private record Topic(String page, String title, List<String> prefixes) {}

    private static final List<Topic> TOPICS = List.of(
            new Topic("foundations", "Foundations", List.of("basics-")),
            new Topic("derivation", "Deriving Paxos", List.of("derive-")),
            new Topic("paxos", "Paxos", List.of("paxos-")),
            new Topic("multi-paxos", "Multi-Paxos", List.of("multipaxos-", "lease-", "cap-")),
            new Topic("zab", "ZAB", List.of("zab-")),
            new Topic("two-phase-commit", "Two-phase commit", List.of("2pc-")),
            new Topic("three-phase-commit", "Three-phase commit", List.of("3pc-", "quorum-3pc-")),
            new Topic("paxos-commit", "Paxos Commit", List.of("paxos-commit")),
            new Topic("chubby", "Chubby", List.of("chubby-")),
            new Topic("log-shipping", "Log shipping", List.of("shipping-")));

    private SitePages() {}

    static String index() {
        StringBuilder topics = new StringBuilder();
        for (Topic topic : TOPICS) {
            topics.append("<section><h3><a href=\"protocols/" + topic.page() + ".html\">" + topic.title());
            topics.append("</a></h3>\n<ul>\n");
            for (String name : Library.names()) {
                if (topic.equals(topicOf(name))) {
                    String title = Library.scenario(name).title();
                    topics.append("<li><a href=\"scenarios/" + name + ".html\">");
                    topics.append(Markup.xml(
                                    title.substring(title.indexOf(':') + 1).strip()))
                            .append("</a></li>\n");
                }
            }
            topics.append("</ul></section>\n");
        }
        return Exercises.resource("page/index.html")
                .replace("{challenges}", cards("challenge"))
                .replace("{free}", cards("free"))
                .replace("{topics}", topics);
    }

    /** Returns the last matching topic, so that Paxos Commit wins over Paxos. */
    private static Topic topicOf(String scenario) {
        return TOPICS.stream()
                .filter(topic -> topic.prefixes().stream().anyMatch(scenario::startsWith))
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new IllegalStateException("add a topic for the scenario " + scenario));
    }

    private static String cards(String kind) {
        StringBuilder cards = new StringBuilder();
        for (Exercise exercise : Exercises.ofKind(kind)) {
            cards.append("<li><a href=\"play.html#" + exercise.name() + "\"><strong>");
            cards.append(Markup.xml(Scenario.parse(exercise.scenario()).title()))
                    .append("</strong> <span>");
            cards.append(Markup.xml(exercise.teaser())).append("</span></a></li>\n");
        }
        return cards.toString();
    }

    static String scenarioLinks(String name) {
        Topic topic = topicOf(name);
        return "<nav aria-label=\"Site\"><a href=\"../index.html\">Be the network</a> <a href=\"../protocols/"
                + topic.page()
                + ".html\">Read about " + topic.title() + "</a> <a id=\"playground\" href=\"../play.html#scenario="
                + name
                + "\">Change this run in the playground</a></nav>\n";
    }
}
