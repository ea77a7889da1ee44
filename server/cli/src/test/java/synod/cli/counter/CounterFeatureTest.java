package synod.cli.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import synod.cli.LocalServers;
import synod.cli.Main;
import synod.cli.Verb;
import synod.cli.Verbs;
import synod.cli.admin.AdminOptions;
import synod.replica.Services;
import synod.server.Features;
import synod.server.Server;
import synod.server.config.ServerConfiguration;
import synod.server.process.HostEnvironment;
import synod.testkit.Http;
import synod.testkit.ZooCfg;

/** A new service needs one line in each of three lists. The test gives the longer lists to a real server and command line. */
@Timeout(120)
final class CounterFeatureTest {
    private static final HostEnvironment SERVICES = HostEnvironment.real()
            .withServices(settings -> Services.all(settings).with(new SumService()));
    private static final Features FEATURES = Features.ALL.with(new CounterFeature());
    private static final List<Verb> VERBS = withVerb(Verb.of("plus", Verb.Group.RUN, PlusVerb.class));

    @Command(name = "plus", description = "Adds one step to the counter.")
    static final class PlusVerb implements Callable<Integer> {
        @Mixin
        private AdminOptions admin = new AdminOptions();

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Override
        public Integer call() throws InterruptedException {
            spec.commandLine().getOut().print(admin.client().run("counter_add").number("sum"));
            return 0;
        }
    }

    @TempDir
    Path folder;

    private static List<Verb> withVerb(Verb added) {
        return Stream.concat(Verbs.ALL.stream(), Stream.of(added)).toList();
    }

    private ServerConfiguration read(String more) {
        return FEATURES.parser().parse(ZooCfg.of(folder).with(more).text(), "test", new TreeMap<>(), data -> null);
    }

    private Server start(LocalServers servers, String more) throws IOException {
        Server server = servers.start(ZooCfg.of(folder).with(ZooCfg.SUPER_USER, more), FEATURES, SERVICES);
        servers.awaitServing();
        return server;
    }

    private String plus(Server server) throws IOException {
        Path login = Files.writeString(folder.resolve("login"), "digest:super:test\n");
        StringWriter out = new StringWriter();
        int code = Main.line(VERBS)
                .setOut(new PrintWriter(out))
                .execute("plus", "--admin", "127.0.0.1:" + server.adminPort(), "--auth-file", login.toString());
        assertThat(code).isZero();
        return out.toString();
    }

    private static HttpResponse<String> get(Server server, String path) throws IOException {
        return Http.at(server.adminPort()).get(path);
    }

    @Test
    void serviceGetsKeyRouteMetricAndVerb() throws Exception {
        try (LocalServers servers = new LocalServers()) {
            Server server = start(servers, "synod.counter.step=5");
            assertThat(plus(server)).isEqualTo("5");
            assertThat(plus(server)).isEqualTo("10");

            assertThat(get(server, "/commands/counter_add").statusCode()).isEqualTo(401);
            assertThat(get(server, "/metrics").body())
                    .contains("# TYPE synod_counter_added_total counter\nsynod_counter_added_total 10\n");
            assertThat(get(server, "/api/v1/openapi.json").body())
                    .containsPattern("/commands/counter_add\"[^}]*Adds one step[^}]*\"x-role\" : \"operator\"");
            assertThat(get(server, "/commands/initial_configuration").body()).contains("synod.counter.step=5");
        }
        try (LocalServers servers = new LocalServers()) {
            Server server = start(servers, "");
            assertThat(plus(server)).as("the log has kept the sum").isEqualTo("11");
        }
    }

    @Test
    void keyIsCheckedLikeTheOthers() {
        assertThatThrownBy(() -> read("synod.counter.step=0"))
                .hasMessageContaining("synod.counter.step must be from 1");
        assertThatThrownBy(() -> read("synod.counter.stp=2")).hasMessageContaining("did you mean synod.counter.step?");
    }
}
