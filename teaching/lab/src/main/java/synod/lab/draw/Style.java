package synod.lab.draw;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Style sheets and script of the pages, from resource files. */
final class Style {
    /** Style sheet of a picture, with colours for light and dark mode. */
    static final String PICTURE = resource("picture.css");

    /** Style sheet of a page. */
    static final String PAGE = resource("page.css");

    /** Script of a page. */
    static final String SCRIPT = resource("page.js");

    private Style() {}

    private static String resource(String name) {
        try (InputStream stream = Style.class.getResourceAsStream(name)) {
            if (stream == null) {
                throw new IllegalStateException(name + " is missing");
            }
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
