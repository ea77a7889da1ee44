package synod.playground.site;

import java.net.URI;
import org.commonmark.ext.gfm.tables.TableCell;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.HtmlInline;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import synod.lab.Library;

/** Points the links and pictures of one page at the files of the site, and links the commands of the lab to their runs. */
final class ArticleLinks extends AbstractVisitor {
    private static final String COMMAND = "bin/synod lab ";

    private final String source;
    private final String root;

    ArticleLinks(String source) {
        this.source = source;
        this.root = SitePaths.root(SitePaths.of(source));
    }

    @Override
    public void visit(Image image) {
        URI target = URI.create(source).resolve(image.getDestination());
        if (!target.isAbsolute()) {
            image.setDestination(root + SitePaths.of(target.getPath()));
        }
    }

    /** A link to a file that the site lacks becomes the path of that file in a checkout or a tarball. */
    @Override
    public void visit(Link link) {
        visitChildren(link);
        URI target = URI.create(source).resolve(link.getDestination());
        if (target.isAbsolute() || link.getDestination().startsWith("#")) {
            return;
        }
        if (SitePaths.has(target.getPath())) {
            String anchor = target.getFragment() == null ? "" : "#" + target.getFragment();
            link.setDestination(root + SitePaths.of(target.getPath()) + anchor);
            return;
        }
        for (Node child = link.getFirstChild(); child != null; child = link.getFirstChild()) {
            link.insertBefore(child);
        }
        link.insertBefore(new Text(" [" + target.getPath() + "]"));
        link.unlink();
    }

    /** Adds links to the command below a picture of a lesson. A command in a table becomes a link itself. */
    @Override
    public void visit(Code code) {
        String name = code.getLiteral().replace(COMMAND, "").replace(" --format text", "");
        if (!code.getLiteral().startsWith(COMMAND) || !Library.names().contains(name)) {
            return;
        }
        String run = root + "scenarios/" + name + ".html";
        if (code.getParent() instanceof TableCell) {
            Link link = new Link(run, null);
            code.insertBefore(link);
            link.appendChild(code);
        } else if (source.startsWith(SitePaths.LESSONS)) {
            HtmlInline links = new HtmlInline();
            links.setLiteral("<a class=\"button\" href=\"" + run + "\">Step through it</a> <a class=\"button\" href=\""
                    + root + "play.html#scenario=" + name + "\">Change it in the playground</a> ");
            code.insertBefore(links);
        }
    }
}
