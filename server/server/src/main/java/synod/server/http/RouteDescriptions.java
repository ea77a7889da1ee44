package synod.server.http;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Description of the admin port in the format of OpenAPI 3.0, derived from its routes. */
public final class RouteDescriptions {
    /** The path of the description. */
    public static final String PATH = "/api/v1/openapi.json";

    private static final String NO_ROLE = "none";

    private final String root;
    private final boolean isOpen;
    private final String version;
    private final List<PageRoute> pages = new ArrayList<>();
    private final List<Route> routes;

    /**
     * Creates the description of these pages and routes, and of itself.
     *
     * @param root the path of the commands
     * @param isOpen true if the routes for viewers need no login
     * @param version the version of the release
     */
    public RouteDescriptions(String root, boolean isOpen, String version, List<PageRoute> pages, List<Route> routes) {
        this.root = root;
        this.isOpen = isOpen;
        this.version = version;
        this.pages.addAll(pages);
        this.pages.add(route());
        this.routes = List.copyOf(routes);
    }

    /** Returns the route of the description. */
    public PageRoute route() {
        return new PageRoute(PATH, RouteRole.OPEN, "Returns this description", (accept, authorization) -> page());
    }

    private AdminPage.Text page() {
        SortedMap<String, Map<String, Object>> byName = new TreeMap<>();
        for (PageRoute page : pages) {
            byName.put(page.path(), Map.of("get", operation(page.description(), page.role(), List.of())));
        }
        for (Route route : routes) {
            Map<String, Object> methods = new LinkedHashMap<>();
            for (Route.Operation each : route.operations()) {
                methods.put(each.method(), operation(each.description(), each.role(), each.examples()));
            }
            byName.put(route.name(), methods);
        }
        Map<String, Object> paths = new LinkedHashMap<>();
        byName.forEach((name, methods) -> paths.put(name.startsWith("/") ? name : root + "/" + name, methods));
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("openapi", "3.0.3");
        all.put("info", new TreeMap<>(Map.of("title", "Synod", "version", version)));
        all.put("paths", paths);
        Map<String, String> token = new TreeMap<>(Map.of("type", "http", "scheme", "bearer"));
        all.put("components", Map.of("securitySchemes", Map.of("token", token)));
        return AdminPage.Text.ofJson(all);
    }

    private Map<String, Object> operation(String summary, RouteRole callers, List<String> arguments) {
        String role = callers.described(isOpen);
        Map<String, Object> responses = new TreeMap<>();
        responses.put("200", Map.of("description", "The answer. A command has failed if its field error is not null"));
        responses.put("default", Map.of("description", "The check has failed, or the server refuses the request"));
        Map<String, Object> operation = new LinkedHashMap<>();
        operation.put("summary", summary);
        operation.put("x-role", role);
        if (callers == RouteRole.ROOT_OWNER) {
            operation.put("x-root-owner", true);
        }
        if (!role.equals(NO_ROLE)) {
            operation.put("security", List.of(Map.of("token", List.of())));
            responses.put("401", Map.of("description", "The login is missing or wrong"));
            responses.put(
                    "403",
                    Map.of(
                            "description",
                            role.equals("login")
                                    ? "The login is neither a token nor the super user"
                                    : "The login does not have the role " + role));
        }
        operation.put(
                "parameters",
                arguments.stream().map(RouteDescriptions::parameter).toList());
        operation.put("responses", responses);
        return operation;
    }

    private static Map<String, Object> parameter(String example) {
        String[] parts = example.split("=", 2);
        Map<String, Object> parameter = new LinkedHashMap<>();
        parameter.put("name", parts[0]);
        parameter.put("example", parts[1]);
        parameter.put("in", "query");
        parameter.put("schema", Map.of("type", "string"));
        return parameter;
    }
}
