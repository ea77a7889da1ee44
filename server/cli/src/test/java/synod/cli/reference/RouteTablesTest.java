package synod.cli.reference;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.RouteDescriptions;
import synod.server.json.JsonReader;
import synod.testkit.GeneratedTable;

/**
 * Generates the endpoints in {@code docs/reference/http-api.md} and the permissions in {@code docs/operate/security.md} from the
 * declared routes. {@code RightsIT} compares the permissions with the answers to each caller.
 */
@Timeout(120)
final class RouteTablesTest {
    private static final String API = "docs/reference/http-api.md";
    private static final String COMMANDS = "/commands/";
    private static final List<Operation> DECLARED = new ArrayList<>();

    /** One row of the permissions. The cells are in the order of the columns. */
    private enum Access {
        NONE("yes yes yes yes yes yes yes"),
        /** The HTTP thread answers these pages alone, and it cannot check the super user. */
        PAGE("open open yes yes yes yes open"),
        VIEWER("open open yes yes yes yes yes"),
        LOGIN("no no yes yes yes yes yes"),
        MIRROR("no no no yes no yes yes"),
        ROOT_OWNER("no open no no yes yes yes"),
        OPERATOR("no no no no yes yes yes"),
        ADMIN("no no no no no yes yes");

        private final String cells;

        Access(String cells) {
            this.cells = cells;
        }

        String role() {
            return switch (this) {
                case NONE -> "none";
                case PAGE, VIEWER -> "open";
                case LOGIN -> "`viewer`";
                case ROOT_OWNER -> "`operator`";
                case MIRROR, OPERATOR, ADMIN -> "`" + name().toLowerCase(Locale.ROOT) + "`";
            };
        }
    }

    /** Filters in front of the routes serve these paths, except for the last one, which is a stricter case of its route. */
    private static final Map<Access, List<String>> UNDECLARED = Map.of(
            Access.NONE, List.of("/", "/learn/", "/commands", "POST /api/v1/logout"),
            Access.LOGIN, List.of("POST /api/v1/login"),
            Access.OPERATOR, List.of("/api/v1/backups/NAME"));

    /** @param examples each argument as {@code name=value} */
    private record Operation(String method, String path, Access access, String summary, List<String> examples) {
        String shortName() {
            if (!method.equals("GET")) {
                return method + " " + path;
            }
            return path.startsWith(COMMANDS) ? path.substring(COMMANDS.length()) : path;
        }
    }

    @BeforeAll
    static void readTheDescription(@TempDir Path folder) throws IOException {
        AdminTokens.Created token = AdminTokens.NONE.with("reader", AdminRole.VIEWER);
        Path tokens = Files.writeString(folder.resolve("tokens"), token.all().text());
        // An open server would describe the routes for viewers like those for everyone.
        try (PageServer server =
                PageServer.serving(folder, "synod.admin.open=health\nsynod.admin.tokens=" + tokens + "\n")) {
            String json = server.admin()
                    .as("Bearer " + token.secret())
                    .get(RouteDescriptions.PATH)
                    .body();
            Object paths = JsonReader.parse(json).get("paths");
            for (String path : Fields.top(paths)) {
                for (String method : Fields.top(Fields.at(paths, path))) {
                    DECLARED.add(operation(method, path, Fields.at(Fields.at(paths, path), method)));
                }
            }
        }
        assertThat(DECLARED).hasSizeGreaterThan(50);
    }

    private static Operation operation(String method, String path, Object json) {
        Access access = Access.valueOf(text(json, "x-role").toUpperCase(Locale.ROOT));
        if (Fields.top(json).contains("x-root-owner")) {
            access = Access.ROOT_OWNER;
        } else if (List.of("/metrics", RouteDescriptions.PATH).contains(path)) {
            access = Access.PAGE;
        }
        List<String> examples = ((List<?>) Fields.at(json, "parameters").get(0))
                .stream()
                        .map(each -> text(each, "name") + "=" + text(each, "example"))
                        .toList();
        return new Operation(method.toUpperCase(Locale.ROOT), path, access, text(json, "summary"), examples);
    }

    private static String text(Object json, String field) {
        return Fields.at(json, field).get(0).toString();
    }

    private static String code(Stream<String> names) {
        return names.map(name -> "`" + name + "`").collect(joining(", "));
    }

    @Test
    void apiPageHasTheDeclaredEndpoints() throws IOException {
        GeneratedTable table = new GeneratedTable("Endpoint", "Role", "Purpose", "Arguments, with examples");
        for (Operation each : DECLARED) {
            if (!each.path.startsWith(COMMANDS)) {
                table.add(List.of(
                        "`" + each.method + " " + each.path + "`",
                        each.access.role(),
                        each.summary,
                        code(each.examples.stream())));
            }
        }
        table.check(API, "endpoints");
    }

    @Test
    void apiPageExplainsOnlyDeclaredArguments() {
        List<String> declared = DECLARED.stream()
                .flatMap(each -> each.examples.stream())
                .map(example -> example.substring(0, example.indexOf('=')))
                .toList();
        assertThat(PageText.read(API).all("[`?&]([a-z]\\w*)=")).isNotEmpty().isSubsetOf(declared);
    }

    @Test
    void securityPageHasTheDeclaredPermissions() throws IOException {
        GeneratedTable table = new GeneratedTable(
                "Routes",
                "No login",
                "Owner of the root",
                "`viewer`",
                "`mirror`",
                "`operator`",
                "`admin`",
                "Super user");
        for (Access access : Access.values()) {
            Stream<String> names =
                    DECLARED.stream().filter(each -> each.access == access).map(Operation::shortName);
            List<String> cells = new ArrayList<>(List.of(access.cells.split(" ", -1)));
            cells.add(0, code(Stream.concat(names, UNDECLARED.getOrDefault(access, List.of()).stream())));
            table.add(cells);
        }
        table.check("docs/operate/security.md", "permissions");
    }
}
