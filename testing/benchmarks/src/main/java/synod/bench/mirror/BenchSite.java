package synod.bench.mirror;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;
import synod.client.Client;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.testkit.ZooCfg;

/** One server with an HTTP port, as a source or a mirror. */
final class BenchSite implements AutoCloseable {
    private static final long MAX_WAIT_NANOS = 120_000_000_000L;

    final int httpPort = RunningEnsemble.freePorts(1).get(0);
    final RunningEnsemble server;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    BenchSite(Contender synod, Path folder, List<String> javaOptions) throws IOException, InterruptedException {
        server = RunningEnsemble.start(
                synod,
                1,
                folder,
                javaOptions,
                List.of(
                        "admin.enableServer=true",
                        "admin.serverAddress=127.0.0.1",
                        "admin.serverPort=" + httpPort,
                        ZooCfg.SUPER_USER));
        Files.writeString(
                Files.createDirectories(server.data(0).resolve("mirror-logins")).resolve("main"), "digest:super:test");
    }

    /** Runs an HTTP command and returns its answer. */
    String command(String query) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/commands/" + query))
                .header("Authorization", "digest super:test")
                .build();
        String answer = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        if (!answer.contains("\"error\" : null")) {
            throw new IOException(query + " has failed: " + answer);
        }
        return answer;
    }

    /** Returns the first value of a field of the status. */
    String status(String field) throws IOException, InterruptedException {
        Matcher value = Pattern.compile("\"" + field + "\" : \"?([^\",\\s]+)").matcher(command("mirrors"));
        return value.find() ? value.group(1) : "";
    }

    /** Waits until this mirror has applied everything that its source has now. */
    void awaitEqual(BenchSite source) throws IOException, InterruptedException {
        long until = System.nanoTime() + MAX_WAIT_NANOS;
        while (!status("apply").equals("caught-up") || !status("applied").equals(source.status("position"))) {
            if (System.nanoTime() - until > 0) {
                throw new IOException("the mirror does not catch up: " + command("mirrors"));
            }
            Thread.sleep(10);
        }
    }

    Client client(Consumer<Event> events) throws InterruptedException {
        return Client.connect(
                Servers.parse("127.0.0.1:" + server.address(0).getPort()),
                Transport.PLAIN,
                30_000,
                List.of(),
                new Client.Listener() {
                    @Override
                    public void onEvent(Event event) {
                        events.accept(event);
                    }

                    @Override
                    public void onState(Client.State state, String detail) {}
                });
    }

    /** Writes values of 100 bytes at a fixed rate; as fast as possible for the rate 0. */
    LoadResult load(long warmUpMillis, long millis, int perSecond) throws IOException {
        return LoadGenerator.run(plan(warmUpMillis, millis), perSecond);
    }

    LoadPlan plan(long warmUpMillis, long millis) {
        LoadScenario writes = LoadScenario.SET;
        return new LoadPlan(server.servers(), writes, "mirror", 1_000, 0, 100, warmUpMillis, millis, server.pids(), "");
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
