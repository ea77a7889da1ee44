package synod.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.server.Server;

/** With {@code --seen}, each command makes only the changes that its preview has shown. */
@Tag("full")
final class SeenPlanTest extends RestoreTestCase {
    /** Anyone may read and administer, but not write or create. A client must add itself to the list first. */
    private static final List<AccessRule> CLOSED = List.of(new AccessRule(17, "world", "anyone"));

    /** Saves /app, and returns the command that brings it back. */
    private String save(Server server, Client client, String source) throws Exception {
        Path file = folder.resolve("saved");
        Files.deleteIfExists(file);
        return switch (source) {
            case "backup" -> {
                run(0, server, "backup save " + file);
                yield "restore /app --from " + file;
            }
            case "export" -> {
                Files.write(
                        file,
                        run(0, server, "export /app")
                                .lines()
                                .filter(line -> line.startsWith("{"))
                                .toList());
                yield "import " + file + " --delete";
            }
            default -> "restore /app --at " + JsonText.hex(client.call(Call.sync("/app")));
        };
    }

    private String previewed(Server server, String command) throws Exception {
        return command + run(0, server, command).replaceFirst("(?s).*( --seen \\S+ --apply).*", "$1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "export", "history"})
    void laterChangeIsNotReverted(String source) throws Exception {
        Server server = alone("one", "");
        Client client = client(server);
        for (String path : List.of("/app", "/app/flag", "/app/password", "/app/old")) {
            create(client, path, "saved");
        }
        String command = save(server, client, source);
        client.call(Call.set("/app/flag", bytes("wrong"), -1));

        for (Call<?> write : List.of(
                Call.setAcl("/app/password", CLOSED, -1),
                Call.setAcl("/app/password", List.of(new AccessRule(19, "world", "anyone")), -1),
                Call.delete("/app/old", -1),
                Call.set("/app/flag", bytes("later"), -1),
                Call.createWithoutStat("/app/new", null, AccessRule.OPEN))) {
            String bound = previewed(server, command);
            client.call(write);

            assertThat(run(1, server, bound)).contains("since the preview");
            assertThat(data(client, "/app/flag")).isNotEqualTo("saved");
        }

        String bound = previewed(server, command);
        create(client, "/other", "");
        run(0, server, bound);
        assertThat(data(client, "/app/flag")).isEqualTo("saved");
        assertThat(client.call(Call.acl("/app/password")).acl()).isEqualTo(AccessRule.OPEN);
        run(0, server, bound);
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "export"})
    void replacedFileIsNotApplied(String source) throws Exception {
        Server server = alone("one", "");
        Client client = client(server);
        create(client, "/app", "first");
        String command = save(server, client, source);
        Path first = Files.move(folder.resolve("saved"), folder.resolve("first"));
        client.call(Call.set("/app", bytes("second"), -1));
        save(server, client, source);
        client.call(Call.set("/app", bytes("present"), -1));
        String bound = previewed(server, command);

        assertThat(run(1, server, bound.replace(folder.resolve("saved").toString(), first.toString())))
                .contains("since the preview");
        assertThat(data(client, "/app")).isEqualTo("present");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "export"})
    void ownChangesOfAnAclDoNotStopTheWrites(String source) throws Exception {
        Server server = alone("one", "");
        Client client = client(server);
        for (String path : List.of("/app", "/app/closed", "/app/closed/child")) {
            create(client, path, "saved");
        }
        client.call(Call.setAcl("/app/closed", CLOSED, -1));
        String command = save(server, client, source);
        run(0, server, "delete --recursive /app/closed");
        client.call(Call.setAcl("/app", CLOSED, -1));

        login = "digest:guest:guest";
        run(0, server, previewed(server, command));

        assertThat(data(client, "/app/closed/child")).isEqualTo("saved");
        assertThat(client.call(Call.acl("/app/closed")).acl()).isEqualTo(CLOSED);
        assertThat(client.call(Call.acl("/app")).acl()).isEqualTo(AccessRule.OPEN);
    }
}
