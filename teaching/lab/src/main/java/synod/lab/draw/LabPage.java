package synod.lab.draw;

import java.util.List;
import java.util.Locale;
import synod.lab.trace.Trace;
import synod.lab.trace.Trace.Check;
import synod.lab.trace.Trace.Event;
import synod.lab.trace.Trace.Finding;
import synod.lab.trace.Trace.Step;
import synod.lab.trace.Trace.Verdict;

/** Shows a run as one HTML page: legend, picture, controls, current step, rules, and all events as text. */
public final class LabPage {
    private LabPage() {}

    /** Returns the page as one file. */
    public static String of(Trace trace) {
        // The page loads nothing. The policy makes the browser enforce it.
        String head = "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
                + "style-src 'unsafe-inline'; script-src 'unsafe-inline'\">\n<style>\n" + styleSheet() + "</style>\n";
        return page(trace, head, "", "<script>\n" + script() + "</script>\n");
    }

    /**
     * Returns the page for a site. It loads {@link #styleSheet} from {@code lab.css} and {@link #script} from {@code lab.js}.
     *
     * @param navigation HTML for the top of the page
     */
    public static String linked(Trace trace, String navigation) {
        String head = "<link rel=\"icon\" href=\"../icon.svg\">\n<link rel=\"stylesheet\" href=\"lab.css\">\n";
        return page(trace, head, navigation, "<script src=\"lab.js\"></script>\n");
    }

    /** Returns the style sheet of a page. */
    public static String styleSheet() {
        return Style.PICTURE + Style.PAGE;
    }

    /** Returns the script of a page. */
    public static String script() {
        return Style.SCRIPT;
    }

    private static String page(Trace trace, String head, String navigation, String script) {
        StringBuilder out = new StringBuilder();
        out.append("<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n");
        out.append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n");
        out.append("<meta name=\"color-scheme\" content=\"light dark\">\n");
        out.append("<title>").append(Markup.xml(trace.title())).append("</title>\n");
        out.append(head).append("</head>\n<body>\n").append(navigation);
        Chart chart = Chart.of(trace);
        out.append("<main>\n");
        header(out, trace);
        out.append(Legend.of(trace, chart.arrows())).append("</header>\n");
        // On a tablet the picture shrinks only as far as its text stays readable.
        int least = chart.layout().width() * 85 / 100;
        out.append("<figure tabindex=\"0\" aria-label=\"Picture of the run; it scrolls\" data-least=\"");
        out.append(least).append("px\">\n");
        out.append(Picture.part(trace, chart)).append("</figure>\n");
        out.append("<template id=\"narrow\">")
                .append(Picture.part(trace, Chart.narrow(trace)))
                .append("</template>\n");
        panel(out, trace);
        out.append("</main>\n<section class=\"below\">\n");
        rules(out, trace.verdicts());
        checks(out, trace.checks());
        words(out, trace);
        for (String remark : trace.remarks()) {
            out.append("<p class=\"soft\">").append(Markup.xml(remark)).append("</p>\n");
        }
        out.append("</section>\n<script type=\"application/json\" id=\"run\">").append(data(trace));
        out.append("</script>\n").append(script).append("</body>\n</html>\n");
        return out.toString();
    }

    private static void header(StringBuilder out, Trace trace) {
        out.append("<header>\n<h1>").append(Markup.xml(trace.title())).append("</h1>\n<p class=\"soft\">");
        out.append(Markup.xml(trace.protocol()))
                .append(" \u00b7 ")
                .append(trace.steps().size())
                .append(" steps \u00b7 seed ");
        out.append(trace.seed()).append("</p>\n");
        for (String paragraph : trace.about()) {
            out.append("<p>").append(Markup.xml(paragraph)).append("</p>\n");
        }
    }

    /** Writes the controls and the first step. The script replaces the step. */
    private static void panel(StringBuilder out, Trace trace) {
        int last = Math.max(0, trace.steps().size() - 1);
        out.append("<aside aria-label=\"Current step\">\n<div class=\"bar\">\n");
        out.append("<button type=\"button\" id=\"back\" aria-label=\"Previous step\">\u2039</button>\n");
        out.append("<button type=\"button\" id=\"play\">Play</button>\n");
        out.append("<button type=\"button\" id=\"on\" aria-label=\"Next step\">\u203a</button>\n");
        out.append("<input type=\"range\" id=\"step\" min=\"0\" max=\"").append(last);
        out.append("\" value=\"0\" aria-label=\"Step\">\n</div>\n");
        out.append(
                "<p class=\"soft keys\">Keys: space plays and pauses, \u2190 and \u2192 move one step, Home and End ");
        out.append("go to the first and the last step.</p>\n");
        out.append("<p id=\"caption\" aria-live=\"polite\">").append(Markup.xml(caption(trace, 0)));
        out.append("</p>\n<dl id=\"states\">\n");
        for (int node = 0; node < trace.nodes().size() && !trace.steps().isEmpty(); node++) {
            out.append("<div><dt>").append(Markup.xml(trace.nodes().get(node))).append("</dt>");
            for (String line : trace.steps().get(0).states().get(node)) {
                out.append("<dd>").append(Markup.xml(line)).append("</dd>");
            }
            out.append("</div>\n");
        }
        out.append("</dl>\n</aside>\n");
    }

    private static String caption(Trace trace, int step) {
        if (trace.steps().isEmpty()) {
            return "This run has no steps.";
        }
        Step it = trace.steps().get(step);
        return "Step " + (step + 1) + " of " + trace.steps().size() + ", " + PlainText.time(it.nanos()) + ": "
                + it.caption();
    }

    private static void rules(StringBuilder out, List<Verdict> verdicts) {
        out.append(
                "<h2>Rules</h2>\n<table>\n<thead><tr><th>Rule</th><th>Meaning</th><th>In this run</th></tr></thead>\n<tbody>\n");
        for (Verdict verdict : verdicts) {
            String finding = verdict.finding().name().toLowerCase(Locale.ROOT);
            out.append("<tr class=\"")
                    .append(finding)
                    .append("\"><th scope=\"row\">")
                    .append(Markup.xml(verdict.id()));
            out.append("</th><td>").append(Markup.xml(verdict.sentence())).append("</td><td><strong>");
            out.append(sign(verdict.finding())).append("</strong>");
            out.append(verdict.how().isEmpty() ? "" : " " + Markup.xml(verdict.how()))
                    .append("</td></tr>\n");
        }
        out.append("</tbody>\n</table>\n");
    }

    private static String sign(Finding finding) {
        return switch (finding) {
            case HELD -> "\u2713 kept";
            case BROKEN -> "\u2717 broken";
            case WAITING -> "\u2026 a process is still waiting";
            case OPEN -> "\u2013 not tested";
        };
    }

    private static void checks(StringBuilder out, List<Check> checks) {
        if (checks.isEmpty()) {
            return;
        }
        out.append("<h2>Expected results</h2>\n<ul class=\"checks\">\n");
        for (Check check : checks) {
            out.append(check.holds() ? "<li class=\"held\">\u2713 " : "<li class=\"broken\">\u2717 ");
            out.append("<code>").append(Markup.xml(check.expected())).append("</code>");
            out.append(check.holds() ? "" : " \u2014 found: " + Markup.xml(check.found()))
                    .append("</li>\n");
        }
        out.append("</ul>\n");
    }

    private static void words(StringBuilder out, Trace trace) {
        out.append("<details><summary>All events as text</summary>\n<ol class=\"words\">\n");
        for (Step step : trace.steps()) {
            out.append("<li><strong>").append(Markup.xml(step.caption())).append("</strong> <span class=\"soft\">");
            out.append(PlainText.time(step.nanos())).append("</span><ul>");
            for (Event event : step.events()) {
                out.append("<li>")
                        .append(Markup.xml(PlainText.sentence(trace.nodes(), event)))
                        .append("</li>");
            }
            out.append("</ul></li>\n");
        }
        out.append("</ol>\n</details>\n");
    }

    /** Returns the data for the script: the caption and the states of each step. */
    private static String data(Trace trace) {
        StringBuilder data = new StringBuilder("{\"nodes\": " + Data.strings(trace.nodes()) + ", \"steps\": [");
        for (int step = 0; step < trace.steps().size(); step++) {
            data.append(step == 0 ? "\n" : ",\n").append("{\"caption\": ").append(Markup.json(caption(trace, step)));
            data.append(", \"states\": [");
            List<List<String>> states = trace.steps().get(step).states();
            for (int node = 0; node < states.size(); node++) {
                data.append(node == 0 ? "" : ", ").append(Data.strings(states.get(node)));
            }
            data.append("]}");
        }
        return data.append("]}").toString();
    }
}
