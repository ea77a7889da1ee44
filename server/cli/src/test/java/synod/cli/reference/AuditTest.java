package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.ServerErrorException;
import synod.kernel.JsonPart;
import synod.registry.Fingerprint;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryRequest;
import synod.server.json.JsonReader;
import synod.service.locks.state.LockCommand;
import synod.testkit.Await;
import synod.testkit.Http;
import synod.testkit.ZooCfg;
import synod.tree.Request;

/** Requires an audit line from each changing operation. A new kind of operation fails until it has a line, or a reason for none. */
@Tag("full")
@Timeout(120)
final class AuditTest {
    @TempDir
    Path folder;

    private String auditTo(String name) {
        return "audit.enable=true\nsynod.audit.file=" + folder.resolve(name) + "\n";
    }

    private void awaitLine(String file, String pattern) {
        Await.await(pattern)
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(folder.resolve(file)).content().containsPattern(pattern));
    }

    private static void assertCovers(Class<?> family, Set<Class<?>> audited, String others) {
        List<String> names = new ArrayList<>(List.of(others.split(" ", -1)));
        audited.forEach(kind -> names.add(kind.getSimpleName()));
        assertThat(Stream.of(family.getPermittedSubclasses()).map(Class::getSimpleName))
                .containsExactlyInAnyOrderElementsOf(names);
    }

    private record Step<T>(T action, String line) {}

    @Test
    void eachWriteOfZnodesHasALine() throws Exception {
        Map<Class<?>, Step<Call<?>>> writes = new LinkedHashMap<>();
        writes.put(
                Request.Create.class,
                new Step<>(Call.create("/a", null, AccessRule.OPEN, CreateOptions.PERSISTENT), "create\tznode=/a\t"));
        writes.put(
                Request.CreateIfMissing.class,
                new Step<>(
                        Call.createIfMissing("/b", null, AccessRule.OPEN, CreateOptions.PERSISTENT),
                        "create\tznode=/b\t"));
        writes.put(Request.SetData.class, new Step<>(Call.set("/a", null), "setData\tznode=/a\t"));
        writes.put(Request.SetAcl.class, new Step<>(Call.setAcl("/a", AccessRule.OPEN, -1), "setAcl\tznode=/a\t"));
        writes.put(
                Request.Multi.class,
                new Step<>(
                        Call.multi(List.of(Call.createWithoutStat("/c", null, AccessRule.OPEN))),
                        "create\tznode=/c\t"));
        writes.put(Request.Delete.class, new Step<>(Call.delete("/a"), "delete\tznode=/a\t"));
        writes.put(Request.TryDelete.class, new Step<>(Call.tryDelete("/b", -1), "delete\tznode=/b\t"));
        writes.put(
                Request.DeleteRecursive.class,
                new Step<>(Call.deleteRecursive("/c", 9), "deleteRecursive\tznode=/c\t"));
        assertCovers(Request.class, writes.keySet(), "Check CheckMissing CheckStat");

        try (PageServer server = PageServer.serving(folder, auditTo("audit"));
                Client client = server.connect()) {
            for (Step<Call<?>> step : writes.values()) {
                client.call(step.action);
                awaitLine("audit", "operation=" + step.line + ".*result=success");
            }
        }
    }

    @Test
    void eachChangeOfLockFilesHasALine() throws Exception {
        Map<Class<?>, Step<String>> changes = new LinkedHashMap<>();
        changes.put(LockCommand.Create.class, new Step<>("locks set /config secret-1", "create\tnode=/config"));
        changes.put(LockCommand.SetContent.class, new Step<>("locks set /config secret-2", "setContent\tnode=/config"));
        changes.put(
                LockCommand.SetAcl.class,
                new Step<>(
                        "locks acl set /config --write ops",
                        "setAcl\tnode=/config\tacl=read=\\* write=ops change=\\*"));
        changes.put(LockCommand.Delete.class, new Step<>("locks delete /config", "delete\tnode=/config"));
        changes.put(LockCommand.AddKey.class, new Step<>("locks keys rotate", "addKey"));
        // A Fenced has the line of its change, and a Revoke that of its endpoint. The others concern sessions and
        // holders.
        assertCovers(
                LockCommand.class,
                changes.keySet(),
                "Fenced Revoke OpenSession EndSession Acquire Release Renew MarkCached DeleteUnused EndDelay EndCellDelay"
                        + " SetStretch Adopt");

        try (PageServer server = PageServer.serving(folder, auditTo("audit"))) {
            server.json("locks acl add ops sasl:ann");
            for (Step<String> step : changes.values()) {
                CommandRun run = server.run(step.action);
                assertThat(run.code()).as(run.text()).isZero();
                awaitLine(
                        "audit",
                        "user=127.0.0.1,super\tip=127.0.0.1\toperation=lock\\." + step.line + "\tresult=success");
            }
            server.json("locks set /closed secret-3");
            server.json("locks acl set /closed --write ops");
            PageServer.json(1, "locks set /closed secret-4 --server " + server.address());
            awaitLine("audit", "user=127.0.0.1\tip=127.0.0.1\toperation=lock.\\w+\tnode=/closed\tresult=failure");
        }
        assertThat(folder.resolve("audit")).content().doesNotContain("secret-", "super:");
    }

    @Test
    void eachInterventionInTransactionsHasALine() throws Exception {
        GlobalId id = GlobalId.parse("a-1-7");
        Map<Class<?>, Step<RegistryCommand>> commands = new LinkedHashMap<>();
        commands.put(RegistryCommand.Abort.class, new Step<>(new RegistryCommand.Abort(id, "why"), "abort"));
        commands.put(RegistryCommand.Forget.class, new Step<>(new RegistryCommand.Forget(id, "", "why"), "forget"));
        commands.put(
                RegistryCommand.Relocate.class,
                new Step<>(
                        new RegistryCommand.Relocate(id, "db", Fingerprint.of(1), Fingerprint.of(2), "why"),
                        "relocate"));
        // Transaction managers send the others.
        assertCovers(
                RegistryCommand.class,
                commands.keySet(),
                "Open Close Decide Delegate Settle Resolve Report Sweep Read");

        try (PageServer server = PageServer.serving(folder, auditTo("audit"));
                Client client = server.connect()) {
            server.json("create --parents " + RegistryRequest.path("shop"));
            for (Step<RegistryCommand> step : commands.values()) {
                client.call(Call.registry(new RegistryRequest("shop", step.action)));
                awaitLine(
                        "audit", "operation=tx." + step.line + "\trealm=shop\ttransaction=" + id + "\tresult=invoked");
            }
        }
    }

    /** The audit log has every call that needs more than the role viewer. */
    @Test
    void eachChangingEndpointNeedsARoleThatIsAudited() throws Exception {
        try (PageServer server = PageServer.serving(folder, auditTo("audit"))) {
            JsonPart paths = new JsonPart(JsonReader.parse(
                            server.admin().get("/api/v1/openapi.json").body()))
                    .at("paths");
            List<String> unaudited = new ArrayList<>();
            for (String path : paths.names()) {
                for (String method : paths.at(path).names()) {
                    String role = paths.at(path, method, "x-role").text();
                    if (!method.equals("get") && !List.of("operator", "admin").contains(role)) {
                        unaudited.add(path);
                    }
                }
            }
            assertThat(paths.names()).contains("/api/v1/tree/");
            assertThat(unaudited).isEmpty();

            server.admin().get("/commands/mirror_add?name=west&credentials=ann:secret-1&unknown=secret-2");
            awaitLine("audit", "user=super\t.*operation=admin.mirror_add\targuments=name=west\tresult=success");
            server.admin().send("POST", "/api/v1/tree/none?op=move&to=/synod/limits/principal/digest:ann:secret-3");
            awaitLine("audit", "arguments=path=/none op=move to=/synod/limits/principal/digest:ann\tresult=");
        }
    }

    private void startThree(LocalServers servers, String protocol) throws IOException {
        List<ZooCfg> files = servers.prepare(folder, 3, true);
        for (int i = 0; i < files.size(); i++) {
            servers.start(files.get(i)
                    .with("synod.protocol=" + protocol, "reconfigEnabled=true", "standaloneEnabled=false")
                    .with(ZooCfg.SUPER_USER, auditTo("audit" + (i + 1))));
        }
        servers.awaitServing();
    }

    @ParameterizedTest
    @ValueSource(strings = {"paxos", "zab"})
    void writesAndReconfigHaveLinesWithBothProtocols(String protocol) throws Exception {
        try (LocalServers servers = new LocalServers()) {
            startThree(servers, protocol);
            try (Client client = LocalServers.connect(servers.address(1))) {
                client.call(Call.create("/a", null, AccessRule.OPEN, CreateOptions.PERSISTENT));
                assertThatThrownBy(() -> client.call(Call.delete("/b"))).isInstanceOf(ServerErrorException.class);
                assertThatThrownBy(() -> client.call(Call.reconfig(null, "3")))
                        .isInstanceOf(ServerErrorException.class);
                String reconfig = "\tip=127.0.0.1\toperation=reconfig\tznode=/zookeeper/config\tleaving=3\tresult=";
                awaitLine("audit1", "operation=create\tznode=/a\tznode_type=persistent\tresult=success");
                awaitLine("audit1", "operation=delete\tznode=/b\tresult=failure");
                awaitLine("audit1", "user=127.0.0.1" + reconfig + "failure");
                assertThat(Files.readString(folder.resolve("audit2"))).doesNotContain("znode=");
            }
        }
    }

    @Test
    void aChangeOfMembersNamesTheMemberAndTheChange() throws Exception {
        try (LocalServers servers = new LocalServers()) {
            startThree(servers, "paxos");
            Http.at(servers.adminPort(1)).as("digest super:test").get("/commands/member_change?leaving=3");
            awaitLine("audit1", "user=super\t.*operation=admin.member_change\targuments=leaving=3\tresult=success");
            awaitLine("audit2", "operation=membersChanged\tremoved=server.3=\\S+\tresult=success");
        }
    }
}
