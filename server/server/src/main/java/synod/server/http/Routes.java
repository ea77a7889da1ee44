package synod.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * Table that maps the path of an HTTP request to a page or a command. The thread of the HTTP server writes pages; the
 * event loop runs commands.
 */
final class Routes {
    /** The text of a page. */
    interface Text {
        /** Writes the text as UTF-8, in one or more pieces. */
        void writeTo(AnswerBytes out);
    }

    /**
     * Page to send.
     *
     * @param type the content type
     * @param headers additional HTTP headers
     * @param stream the body to send instead of the text; null for none
     * @param connection the new owner of the connection; null for none
     */
    record Page(
            HttpResponseStatus status,
            String type,
            Text text,
            Map<String, String> headers,
            @Nullable AdminStream stream,
            @Nullable AdminConnection connection) {
        static Page of(HttpResponseStatus status, String type, String text) {
            return new Page(status, type, out -> out.write(text), Map.of(), null, null);
        }
    }

    private final String root;
    private final Map<String, AdminPage> pages;
    private final Executor owner;
    private final List<AdminCommand> commands;
    private final Map<String, AdminCommand> byName = new LinkedHashMap<>();
    private final BooleanSupplier isServing;

    /**
     * @param pages the pages by path
     * @param root the path that lists the commands
     * @param owner runs a task on the event loop
     * @param isServing returns true if clients are served now; called on the event loop
     */
    Routes(
            Map<String, AdminPage> pages,
            String root,
            Executor owner,
            List<AdminCommand> commands,
            BooleanSupplier isServing) {
        this.pages = Map.copyOf(pages);
        this.root = root;
        this.owner = owner;
        this.commands = List.copyOf(commands);
        this.isServing = isServing;
        for (AdminCommand command : commands) {
            for (String name : command.names()) {
                if (byName.put(name, command) != null) {
                    throw new IllegalArgumentException("two commands are called " + name);
                }
            }
        }
    }

    /** Returns the maximum length of a body that any command reads. */
    int maxBodyBytes() {
        return commands.stream().mapToInt(AdminCommand::bodyBytes).max().orElse(0);
    }

    /** Returns true if the path belongs to a page, whose answer needs no other thread. */
    boolean isPage(String uri) {
        return pages.containsKey(new QueryStringDecoder(uri).path());
    }

    /** Returns true if the path belongs to a command that accepts a body of any size. */
    boolean isUpload(String uri) {
        String path = new QueryStringDecoder(uri).path();
        AdminCommand command = path.startsWith(root + "/") ? byName.get(path.substring(root.length() + 1)) : null;
        return command != null && command.isUpload();
    }

    /** Returns the maximum length of the body that the command of this path reads; 0 if it reads none. */
    int bodyBytes(String uri) {
        String name = nameOf(new QueryStringDecoder(uri).path());
        AdminCommand command = name == null ? null : byName.get(name);
        return command == null ? 0 : command.bodyBytes();
    }

    /** Returns the name below the root, or that of the command for a complete path or a prefix of it; null if there is none. */
    private @Nullable String nameOf(String path) {
        if (path.startsWith(root + "/")) {
            return path.substring(root.length() + 1);
        }
        if (path.startsWith("/") && byName.containsKey(path)) {
            return path;
        }
        return byName.keySet().stream()
                .filter(name -> name.endsWith("/") && (path + "/").startsWith(name))
                .findFirst()
                .orElse(null);
    }

    /**
     * Computes the page for a request.
     *
     * @param address the IP address of the sender
     * @param http runs a task on the thread of the HTTP server
     * @param then receives the page on that thread
     */
    void answer(HttpRequest request, Bytes body, String address, Executor http, Consumer<Page> then) {
        HttpHeaders headers = request.headers();
        QueryStringDecoder query = new QueryStringDecoder(request.uri());
        String path = query.path();
        AdminPage page = pages.get(path);
        String name = nameOf(path);
        if (page != null) {
            AdminPage.Text text =
                    page.write(headers.get(HttpHeaderNames.ACCEPT), headers.get(HttpHeaderNames.AUTHORIZATION));
            then.accept(Page.of(HttpResponseStatus.valueOf(text.status()), text.type(), text.text()));
        } else if (commands.isEmpty()) {
            then.accept(notFound());
        } else if (path.equals(root) || path.equals(root + "/")) {
            then.accept(Page.of(HttpResponseStatus.OK, "text/html; charset=utf-8", list()));
        } else if (name != null) {
            boolean hasRest = name.endsWith("/") && path.startsWith(name);
            Map<String, String> named = new HashMap<>();
            headers.forEach(header -> named.putIfAbsent(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
            String authorization = headers.get(HttpHeaderNames.AUTHORIZATION);
            AdminRequest command = new AdminRequest(
                    name,
                    arguments(query),
                    authorization,
                    address,
                    request.method().name(),
                    hasRest ? path.substring(name.length() - 1) : "/",
                    named,
                    body);
            owner.execute(() ->
                    run(command, (main, answer) -> http.execute(() -> then.accept(page(main, answer, owner, http)))));
        } else {
            then.accept(notFound());
        }
    }

    private Page notFound() {
        return Page.of(HttpResponseStatus.NOT_FOUND, "text/plain; charset=utf-8", "see " + paths() + "\n");
    }

    /** Returns the path of the commands and those of the pages, for a message. */
    String paths() {
        List<String> paths = new ArrayList<>(pages.keySet());
        byName.keySet().stream().filter(name -> name.startsWith("/")).forEach(paths::add);
        Collections.sort(paths);
        if (!commands.isEmpty()) {
            paths.add(0, root);
        }
        return String.join(" ", paths);
    }

    private static Map<String, String> arguments(QueryStringDecoder query) {
        Map<String, String> arguments = new HashMap<>();
        query.parameters().forEach((name, values) -> arguments.put(name, values.get(0)));
        return arguments;
    }

    /** @param then receives the main name of the command, and the answer */
    private void run(AdminRequest request, BiConsumer<String, AdminAnswer> then) {
        String name = request.name();
        AdminCommand command = byName.get(name);
        if (command == null) {
            then.accept(name, AdminAnswer.failed("Unknown command: " + name));
        } else if (!command.isAlways() && !isServing.getAsBoolean()) {
            then.accept(command.names().get(0), AdminAnswer.failed(AdminAnswer.NOT_SERVING));
        } else {
            command.handler()
                    .handle(request, answer -> then.accept(command.names().get(0), answer));
        }
    }

    private static Page page(String name, AdminAnswer answer, Executor owner, Executor http) {
        AdminStream stream = answer.stream();
        return new Page(
                HttpResponseStatus.valueOf(answer.status()),
                stream == null ? "application/json" : "application/octet-stream",
                out -> answer.writeJson(name, out),
                answer.headers(),
                stream == null ? null : new OwnedStream(stream, owner, http),
                answer.connection());
    }

    private String list() {
        StringBuilder out = new StringBuilder("<!DOCTYPE html>\n<title>commands</title>\n");
        for (AdminCommand command : commands) {
            String name = command.names().get(0);
            if (name.startsWith("/")) {
                continue;
            }
            out.append("<a href=\"")
                    .append(root)
                    .append('/')
                    .append(name)
                    .append("\">")
                    .append(name)
                    .append("</a><br>\n");
        }
        return out.toString();
    }
}
