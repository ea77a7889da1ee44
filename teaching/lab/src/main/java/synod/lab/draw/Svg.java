package synod.lab.draw;

/** Writes SVG elements. Attributes are given as names and values in turn. */
final class Svg {
    private final StringBuilder out = new StringBuilder();

    /** Begins an element that has others inside. */
    Svg open(String element, Object... attributes) {
        return start(element, attributes).raw(">");
    }

    Svg close(String element) {
        return raw("</" + element + ">");
    }

    /** Writes an element without content. */
    Svg empty(String element, Object... attributes) {
        return start(element, attributes).raw("/>");
    }

    /** Writes an element that contains only text. */
    Svg text(String element, String content, Object... attributes) {
        return open(element, attributes).raw(Markup.xml(content)).close(element);
    }

    Svg newLine() {
        return raw("\n");
    }

    /** Writes markup that is ready. */
    Svg raw(String markup) {
        out.append(markup);
        return this;
    }

    private Svg start(String element, Object... attributes) {
        out.append('<').append(element);
        for (int i = 0; i < attributes.length; i += 2) {
            out.append(' ').append(attributes[i]).append("=\"");
            out.append(Markup.xml(String.valueOf(attributes[i + 1]))).append('"');
        }
        return this;
    }

    @Override
    public String toString() {
        return out.toString();
    }
}
