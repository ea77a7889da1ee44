package synod.distribution;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/** Project file of Maven. */
final class Pom {
    private final Node project;

    Pom(Path file) throws IOException {
        try {
            project = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(file.toFile())
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(file + " is no valid pom", e);
        }
    }

    /** Returns the texts of all elements at a path such as {@code licenses/license/name}. */
    List<String> all(String path) {
        List<Node> nodes = List.of(project);
        for (String name : path.split("/", -1)) {
            List<Node> children = new ArrayList<>();
            for (Node node : nodes) {
                for (Node child = node.getFirstChild(); child != null; child = child.getNextSibling()) {
                    if (child.getNodeName().equals(name)) {
                        children.add(child);
                    }
                }
            }
            nodes = children;
        }
        return nodes.stream().map(node -> node.getTextContent().strip()).toList();
    }

    /** Returns the text of the first element at a path; empty if there is none. */
    String text(String path) {
        return all(path).stream().findFirst().orElse("");
    }
}
