package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.server.Server;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/** Runs every command with the chroot {@code /shop}, next to the application {@code /shop-other}. It must honour the chroot, or refuse it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
// The method with BeforeAll sets the fields.
@SuppressWarnings("NullAway.Init")
@Tag("full")
@Timeout(120)
final class ChrootTest {
    /** These report on the servers, and show no znode, session or lock. */
    private static final List<String> OF_SERVERS =
            List.of("doctor", "member list", "member wait", "upgrade check", "upgrade status", "migrate status");

    /** Without these, the command would refuse its arguments first. */
    private static final Map<String, List<String>> FURTHER_WORDS =
            Map.of("locks set", List.of("data"), "locks acl set", List.of("--read=list"));

    private final LocalServers servers = new LocalServers();
    private final List<Client> clients = new ArrayList<>();
    private Path folder;
    private String address;
    private String own;
    private String other;

    @BeforeAll
    void start(@TempDir Path shared) throws IOException, InterruptedException {
        folder = shared;
        AdminTokens.Created token = AdminTokens.parse("").with("ann", AdminRole.ADMIN);
        new TokenFile(folder.resolve("tokens")).write(token.all());
        Files.writeString(folder.resolve("auth"), "bearer:" + token.secret());
        Server server = servers.start(ZooCfg.of(folder.resolve("data"))
                .with("synod.admin.tokens=" + folder.resolve("tokens"))
                .with("synod.locks.address=127.0.0.1", "synod.locks.port=" + Ports.free()));
        servers.awaitServing();
        address = "127.0.0.1:" + server.clientPort();
        own = holdLock("/shop");
        other = holdLock("/shop-other");
        // An ACL makes du use the admin port.
        clients.get(0).call(Call.createWithoutStat("/shop/hidden", null, List.of(AccessRule.parse("ip:10.0.0.1:r"))));
    }

    @AfterAll
    void stop() {
        clients.forEach(Client::close);
        servers.close();
    }

    /** Takes a lock as kazoo does, and returns the session. */
    private String holdLock(String application) throws InterruptedException {
        Client client = LocalServers.connect(address);
        clients.add(client);
        client.call(Call.createWithoutStat(application, null, AccessRule.OPEN));
        client.call(Call.createWithoutStat(application + "/job", null, AccessRule.OPEN));
        client.call(Call.create(
                application + "/job/" + "f".repeat(32) + "__lock__",
                null,
                AccessRule.OPEN,
                CreateOptions.EPHEMERAL_SEQUENTIAL));
        return JsonText.hex(client.sessionId());
    }

    private CommandRun run(String command, String arguments) {
        String line =
                command + " --server " + address + "/shop --auth-file " + folder.resolve("auth") + " " + arguments;
        return CommandRun.of(List.of(line.strip().split(" +", -1)));
    }

    private String output(String command, String arguments) {
        CommandRun run = run(command, arguments);
        assertThat(run.code()).as(command + ": " + run.text()).isZero();
        assertThat(run.text()).as(command).doesNotContain("/shop", other);
        return run.text();
    }

    @Test
    void locksListsAndExpireEndsOnlySessionsBelowTheChroot() {
        assertThat(output("locks", "")).contains("/job ", own);
        assertThat(output("locks", "--recipes /job --json")).contains("\"path\":\"/job\"");
        assertThat(output("expire", own + " --dry-run")).contains("  /job/");

        CommandRun refused = run("expire", other + " --apply");
        assertThat(refused.code()).isOne();
        assertThat(refused.text()).contains("may belong to another application", "--server " + address);
    }

    @Test
    void znodeCommandsSeeOnlyTheSubtree() {
        for (String command : List.of("ls", "du")) {
            assertThat(output(command, "/")).contains("job").doesNotContain("zookeeper");
        }
        for (String command : List.of("tree", "find")) {
            CommandRun withoutHidden = run(command, "/");
            assertThat(withoutHidden.text()).contains("job").doesNotContain("zookeeper", "/shop", other);
            assertThat(withoutHidden.code()).isOne();
        }
        assertThat(output("du", "/")).contains("/hidden");
        assertThat(output("count", "/job").strip()).isEqualTo("1");
        for (String line : List.of("history /", "undo / --all-authors", "restore /job --at 0s", "guard", "quota")) {
            assertThat(run(line, "").text()).as(line).contains("chroot");
        }
    }

    @Test
    void allOtherCommandsRefuseIt() {
        List<CommandSpec> commands = Verbs.ALL.stream()
                .filter(verb -> verb.kind() == Verb.Kind.PLAIN)
                .flatMap(verb -> leaves(Main.line(List.of(verb))))
                .filter(command -> command.findOption("--server") != null)
                .filter(command ->
                        !OF_SERVERS.contains(name(command)) && !name(command).equals("expire"))
                .toList();
        assertThat(commands).hasSizeGreaterThan(40);
        assertThat(commands).allSatisfy(command -> {
            List<String> words = new ArrayList<>(List.of(name(command).split(" ", -1)));
            words.add("--server=" + address + "/shop");
            command.options().stream()
                    .filter(OptionSpec::required)
                    .forEach(option -> words.add(option.longestName() + "=" + valueOf(option)));
            command.positionalParameters().stream()
                    .filter(ArgSpec::required)
                    .forEach(parameter -> words.add(valueOf(parameter)));
            words.addAll(FURTHER_WORDS.getOrDefault(name(command), List.of()));
            CommandRun run = CommandRun.of(words);
            assertThat(run.text()).as(words.toString()).contains("not only the chroot /shop");
            assertThat(run.code()).as(words.toString()).isNotZero();
        });
        assertThat(run("locks", "--graph").text()).contains("not only the chroot /shop");
        assertThat(run("locks", "--json").text()).contains("the locks of the lock service are not shown");
        assertThat(run("member list", "").text()).doesNotContain("chroot");
        assertThat(run("sessions", "--help").code()).isZero();
    }

    private static String valueOf(ArgSpec argument) {
        return switch (argument.paramLabel()) {
            case "COMMAND" -> "true";
            case "IDENTITY" -> "sasl:ann";
            default -> "1";
        };
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("synod ".length());
    }

    private static Stream<CommandSpec> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec())
                : command.getSubcommands().values().stream().flatMap(ChrootTest::leaves);
    }
}
