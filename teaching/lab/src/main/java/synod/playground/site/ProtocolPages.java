package synod.playground.site;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TableCell;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.HtmlInline;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import synod.lab.Library;

/** Converts the pages of {@code docs/protocols} and the first page of the course to HTML, and adds their pictures. */
final class ProtocolPages extends AbstractVisitor {
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    private static final String COMMAND = "bin/synod lab ";
    private static final String COURSE = "../learn/README.md";

    /** The pages of the site that stand for documents outside the folder. */
    private static final Map<String, String> IN_THE_SITE =
            Map.of(COURSE, "course.html", "../learn/playground.md", "../index.html");

    private final Path folder;
    private final Map<String, String> files;

    ProtocolPages(Path folder, Map<String, String> files) {
        this.folder = folder;
        this.files = files;
    }

    void addAll() throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            for (Path page : all.filter(file -> file.toString().endsWith(".md")).toList()) {
                add("protocols/" + htmlName(String.valueOf(page.getFileName())), Files.readString(page), "wide");
            }
        }
        try (Stream<Path> all = Files.list(folder.resolve("narrow"))) {
            for (Path picture : all.toList()) {
                files.put("protocols/narrow/" + picture.getFileName(), Files.readString(picture));
            }
        }
        // The site has the first page of the course next to the lessons, so its links must start there.
        String course = Files.readString(folder.resolve(COURSE))
                .replaceAll("]\\((?=\\w+\\.md)", "](../learn/")
                .replace("](../protocols/", "](");
        add("protocols/course.html", course, "subjects");
    }

    private void add(String path, String text, String tableClass) {
        Node document = Parser.builder().extensions(EXTENSIONS).build().parse(text);
        document.accept(this);
        String html = HtmlRenderer.builder()
                .extensions(EXTENSIONS)
                .build()
                .render(document)
                .replace("<table>", "<div class=\"" + tableClass + "\" tabindex=\"0\"><table>")
                .replace("</table>", "</table></div>");
        files.put(path, SitePages.article(text.substring("# ".length(), text.indexOf('\n')), html));
    }

    private static String htmlName(String link) {
        return link.replace("README.md", "index.md").replace(".md", ".html");
    }

    @Override
    public void visit(Image image) {
        Path picture = folder.resolve(image.getDestination());
        image.setDestination(String.valueOf(picture.getFileName()));
        try {
            files.put("protocols/" + image.getDestination(), Files.readString(picture));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Keeps links between these pages. The other documents are not in the site, so their links become file names. */
    @Override
    public void visit(Link link) {
        String target = link.getDestination();
        if (IN_THE_SITE.containsKey(target)) {
            link.setDestination(IN_THE_SITE.get(target));
            return;
        }
        if (target.startsWith("full/")) {
            link.setDestination(target.replace("full/", "../scenarios/").replace(".svg", ".html"));
            return;
        }
        if (!target.startsWith("../")) {
            link.setDestination(target.contains("://") ? target : htmlName(target));
            return;
        }
        for (Node child = link.getFirstChild(); child != null; child = link.getFirstChild()) {
            link.insertBefore(child);
        }
        link.insertBefore(
                new Text(" [" + URI.create("docs/protocols/").resolve(target).getPath() + "]"));
        link.unlink();
    }

    /** Adds links to the command below a picture. A command in a table becomes a link itself. */
    @Override
    public void visit(Code code) {
        String name = code.getLiteral().replace(COMMAND, "").replace(" --format text", "");
        if (!code.getLiteral().startsWith(COMMAND) || !Library.names().contains(name)) {
            return;
        }
        if (code.getParent() instanceof TableCell) {
            Link run = new Link("../scenarios/" + name + ".html", null);
            code.insertBefore(run);
            run.appendChild(code);
        } else {
            HtmlInline links = new HtmlInline();
            links.setLiteral("<a class=\"button\" href=\"../scenarios/" + name + ".html\">Step through it</a> "
                    + "<a class=\"button\" href=\"../play.html#scenario=" + name
                    + "\">Change it in the playground</a> ");
            code.insertBefore(links);
        }
    }
}
