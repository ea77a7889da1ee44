package synod.feature.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.server.http.AdminTokens;

/**
 * The files of the console and of the pages below {@code /learn/}, from the class path. The first request reads and compresses
 * them. The path of each script contains a hash of all scripts, so a browser loads them once and never mixes two releases. For
 * one thread.
 */
final class ConsoleFiles {
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'none'; object-src 'none'; frame-ancestors 'none'";

    /** The sandbox gives these pages an origin of their own, so their scripts cannot use the login of the console. */
    private static final String LEARN_POLICY =
            "sandbox allow-scripts allow-downloads allow-modals allow-popups allow-popups-to-escape-sandbox;"
                    + " default-src 'self' 'unsafe-inline' 'wasm-unsafe-eval' data: blob:; frame-ancestors 'self'";

    private static final String LEARN = "/learn/";
    private static final String INDEX = "index.html";
    private static final int MAX_NAME_LENGTH = 200;
    private static final int HASH_LENGTH = 12;
    private static final List<String> ROOTS =
            List.of("main.js", "theme.js", "console.css", "pages.css", "icon.svg", "lib/uPlot.min.css");
    private static final Pattern IMPORT = Pattern.compile("(?:from|import) ?['\"](\\.[\\w./-]+\\.js)['\"]");
    private static final Pattern FILE_NAME = Pattern.compile("(?:\\w[\\w.-]*/)*\\w[\\w.-]*\\.\\w+");

    private final ClassLoader resources;
    private final String commands;
    private final Map<String, StaticFile> byPath = new HashMap<>();
    private boolean linksToSite;

    /** @param commands the path before the names of the commands */
    ConsoleFiles(ClassLoader resources, String commands) {
        this.commands = commands;
        this.resources = resources;
    }

    /** Returns the file with this path of a request, or null. */
    @Nullable
    StaticFile find(String path) {
        if (path.startsWith(LEARN)) {
            String name = path.substring(LEARN.length()) + (path.endsWith("/") ? INDEX : "");
            // The pattern recurses, so a long name would overflow the stack.
            return name.length() <= MAX_NAME_LENGTH && FILE_NAME.matcher(name).matches()
                    ? byPath.computeIfAbsent(LEARN + name, this::readLearn)
                    : null;
        }
        if ((path.equals("/") || path.startsWith("/console/"))
                && (!byPath.containsKey("/") || linksToSite != hasSite())) {
            readConsole();
        }
        return byPath.get(path);
    }

    private @Nullable StaticFile readLearn(String path) {
        byte[] content = read("synod/site/" + path.substring(LEARN.length()));
        return content == null ? null : StaticFile.of(path, content, LEARN_POLICY, false);
    }

    /** In a checkout, the site appears while the server runs. Its build writes the list of the files last. */
    private boolean hasSite() {
        return resources.getResource("synod/site/files.txt") != null;
    }

    private void readConsole() {
        linksToSite = hasSite();
        Map<String, String> texts = new LinkedHashMap<>();
        ROOTS.forEach(name -> readWithImports(name, texts));
        String folder = "console/" + AdminTokens.hash("", texts.toString()).substring(0, HASH_LENGTH) + "/";
        texts.forEach((name, text) -> byPath.put("/" + folder + name, StaticFile.of(name, bytes(text), POLICY, true)));
        // Without this list, the browser would find the imports one level after the other.
        String modules = texts.keySet().stream()
                .filter(name -> name.endsWith(".js") && !ROOTS.contains(name))
                .map(name -> "<link rel=\"modulepreload\" href=\"" + folder + name + "\">")
                .collect(Collectors.joining("\n"));
        String page = text(INDEX)
                .replace("{files}/", folder)
                .replace("{commands}", commands)
                .replace("<!-- modules -->", modules)
                .replace("{learn}", String.valueOf(linksToSite));
        byPath.put("/", StaticFile.of(INDEX, bytes(page), POLICY, false));
    }

    private void readWithImports(String name, Map<String, String> texts) {
        if (texts.containsKey(name)) {
            return;
        }
        // Preact's hooks import a bare name. That needs an inline import map, which the policy forbids.
        String text = text(name)
                .replace("from\"preact\"", "from\"./preact.module.js\"")
                .replaceFirst("//# sourceMappingURL=.*", "");
        texts.put(name, text);
        for (Matcher imports = IMPORT.matcher(text); imports.find(); ) {
            readWithImports(URI.create(name).resolve(imports.group(1)).toString(), texts);
        }
    }

    private String text(String name) {
        byte[] content = read("synod/console/" + name);
        if (content == null) {
            throw new IllegalStateException("this build lacks the file " + name + " of the console: build with Maven");
        }
        return new String(content, StandardCharsets.UTF_8);
    }

    private byte @Nullable [] read(String resource) {
        try (InputStream in = resources.getResourceAsStream(resource)) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
