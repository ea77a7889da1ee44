package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockList;
import synod.testkit.Cluster;
import synod.testkit.JavaCommand;
import synod.testkit.Product;
import synod.testkit.Relay;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.Waiting;

/** {@code synod lock} with the real launcher, in the layout of a release, and with the empty environment of cron. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
// The class starts its server before all tests.
@SuppressWarnings("NullAway.Init")
class LockCommandIT {
    private static final Path PROJECT = Path.of("../..").toAbsolutePath().normalize();
    private static final int NOT_FREE = 1;
    private static final int NO_ANSWER = 3;
    private static final int LOST = 4;

    /** Starts a worker that has no parent and ignores SIGTERM, and prints its id. */
    private static final String WORKER = "(sh -c 'trap \"\" TERM; echo $$; exec tail -f /dev/null' &); read line";

    /** After SIGTERM, this job waits for a line. The shell would miss a signal that arrives just before a {@code read}. */
    private static final String SLOW_END =
            "trap 'echo TERM; read line; exit 0' TERM; echo ready; while :; do sleep 0.1 & wait; done";

    private final List<ProcessHandle> started = new ArrayList<>();
    private Path home;
    private Cluster cluster;
    private ServerProcess server;

    @BeforeAll
    void install(@TempDir Path folder) throws IOException {
        home = folder;
        Files.createDirectory(home.resolve("bin"));
        for (String file : List.of("bin/synod", "bin/lock-job.pl")) {
            Files.copy(PROJECT.resolve(file), home.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createSymbolicLink(home.resolve("lib"), PROJECT.resolve("server/cli/target/lib"));
        cluster = Cluster.start(new Shape(Product.SYNOD, 1), 1_000, List.of("synod.locks.port=0"));
        cluster.awaitServing();
        server = cluster.servers().get(0);
    }

    @AfterEach
    void endProcesses() {
        started.forEach(ProcessHandle::destroyForcibly);
        started.clear();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /** Starts a program with the default actions for all signals, whatever the caller of the tests ignores. */
    private Process start(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("env", "--default-signal"));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH",
                        home.resolve("bin") + ":/usr/bin:/bin",
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "SYNOD_CACHE",
                        "",
                        "SYNOD_LOCKS",
                        server.addressOf("locks")));
        Process process = builder.redirectErrorStream(true).start();
        started.add(process.toHandle());
        return process;
    }

    private Process lock(String options, String script) throws IOException {
        List<String> words = new ArrayList<>(List.of(("synod lock " + options + " -- sh -c").split(" ", -1)));
        words.add(script);
        return start(words.toArray(String[]::new));
    }

    private LockClient connect() throws InterruptedException {
        return LockClient.connect(LockClientSettings.of(server.addressOf("locks")));
    }

    private boolean isFree(String name) throws InterruptedException {
        try (LockClient client = connect()) {
            return client.tryAcquire(name, Duration.ZERO).isPresent();
        }
    }

    private static String line(Process process) throws IOException {
        return String.valueOf(process.inputReader(StandardCharsets.ISO_8859_1).readLine());
    }

    private static List<String> rest(Process process) {
        return process.inputReader(StandardCharsets.ISO_8859_1).lines().toList();
    }

    private static void type(Process process, String text) throws IOException {
        process.outputWriter(StandardCharsets.UTF_8).append(text).flush();
    }

    private static void signal(long pid, String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(pid))
                        .start()
                        .waitFor())
                .isZero();
    }

    private ProcessHandle worker(Process job) throws IOException {
        ProcessHandle worker = ProcessHandle.of(Long.parseLong(line(job))).orElseThrow();
        started.add(worker);
        return worker;
    }

    /** A zombie has no command. */
    private static boolean runs(ProcessHandle process) {
        return process.info().command().isPresent();
    }

    private static ProcessHandle holder(Process launcher) {
        return launcher.children()
                .filter(child -> child.info().command().orElse("").endsWith("/java"))
                .findAny()
                .orElseThrow();
    }

    private static void letPass(int seconds) {
        Waiting.until(System.nanoTime() + Duration.ofSeconds(seconds).toNanos());
    }

    /** The master by itself renews the lease after 13 seconds, so the outage would end after the first lease. */
    @Test
    void slowShutdownKeepsLockAlsoThroughOutageOfMoreThanHalfTheLease() throws Exception {
        Process job = lock("--lease 20 slow", SLOW_END);
        assertThat(line(job)).isEqualTo("ready");
        // A service manager sends the signal to Java too.
        signal(holder(job).pid(), "TERM");
        signal(job.pid(), "TERM");
        assertThat(line(job)).isEqualTo("TERM");
        letPass(9);
        server.pause();
        try {
            letPass(11);
        } finally {
            server.resume();
        }
        assertThat(isFree("slow")).isFalse();
        type(job, "\n");
        assertThat(rest(job)).isEmpty();
        assertThat(job.waitFor()).isZero();
        assertThat(isFree("slow")).isTrue();
    }

    @Test
    void wholeGroupEndsBeforeNextHolderBegins() throws Exception {
        Process job;
        ProcessHandle worker;
        try (Relay link = new Relay(Integer.parseInt(server.addressOf("locks").replaceFirst(".*:", "")))) {
            job = lock("--locks 127.0.0.1:" + link.port() + " lost", WORKER);
            worker = worker(job);
        }
        assertEndsBeforeNextHolder(worker, "lost");
        assertThat(line(job)).contains("the lock lost may belong to another client");
        assertThat(job.waitFor()).isEqualTo(LOST);
    }

    /** Pauses the Java of a command. It is ended after the test, because it may have no parent then. */
    private ProcessHandle pause(ProcessHandle holder) throws IOException, InterruptedException {
        started.add(holder);
        signal(holder.pid(), "STOP");
        return holder;
    }

    private void assertEndsBeforeNextHolder(ProcessHandle worker, String name) throws InterruptedException {
        try (LockClient next = connect();
                HeldLock held = next.acquire(name)) {
            assertThat(runs(worker))
                    .as("the worker runs next to the holder of " + held.path())
                    .isFalse();
        }
    }

    /** The second worker is in the tree of the command, but not in its group. */
    @ParameterizedTest
    @ValueSource(strings = {WORKER, "timeout 600 sh -c 'trap \"\" TERM; echo $$; exec tail -f /dev/null'; read line"})
    void jobEndsBeforeNextHolderBeginsWhileJavaIsPaused(String script) throws Exception {
        Process job = lock("--lease 6 paused", script);
        ProcessHandle worker = worker(job);
        ProcessHandle holder = pause(holder(job));
        assertEndsBeforeNextHolder(worker, "paused");
        assertThat(rest(job)).singleElement().asString().contains("has not renewed it in time");
        assertThat(job.waitFor()).isEqualTo(LOST);
        await().until(() -> !runs(holder));
    }

    @Test
    void workerInBackgroundEndsBeforeNextHolderBeginsWhileJavaIsPaused() throws Exception {
        // The output closes when the launcher exits, and tail would end by itself then.
        Process job = lock("--lease 6 detached", WORKER.replace("tail -f /dev/null", "sleep 600"));
        ProcessHandle worker = worker(job);
        ProcessHandle holder = holder(job);
        type(job, "\n");
        assertThat(job.waitFor()).isZero();
        pause(holder);
        assertEndsBeforeNextHolder(worker, "detached");
    }

    @Test
    void jobThatEndsWithinItsLeaseKeepsItsExitCodeWhileJavaIsPaused() throws Exception {
        Process job = lock("--lease 6 finished", "echo ready; read line; exit 7");
        assertThat(line(job)).isEqualTo("ready");
        pause(holder(job));
        type(job, "\n");
        assertThat(job.waitFor()).isEqualTo(7);
    }

    @Test
    void pauseGivesJobItsLockDelayAndIsNoSuccessAfterJavaHasContinued() throws Exception {
        Process job = lock("--lease 6 --lock-delay 20 delayed", SLOW_END);
        assertThat(line(job)).isEqualTo("ready");
        ProcessHandle holder = pause(holder(job));
        assertThat(line(job)).isEqualTo("TERM");
        type(job, "\n");
        signal(holder.pid(), "CONT");
        assertThat(rest(job)).last().asString().endsWith("the command was stopped");
        assertThat(job.waitFor()).isEqualTo(LOST);
    }

    /** Java renews the lease meanwhile, so the launcher must not act on the one that it remembers. */
    @Test
    void jobSurvivesPauseOfLauncherBeyondTheLease() throws Exception {
        Process job = lock("--lease 6 resumed", "echo ready; read line; exit 7");
        assertThat(line(job)).isEqualTo("ready");
        signal(job.pid(), "STOP");
        letPass(7);
        signal(job.pid(), "CONT");
        letPass(2);
        assertThat(isFree("resumed")).isFalse();
        type(job, "\n");
        assertThat(job.waitFor()).isEqualTo(7);
    }

    @Test
    void eachSignalReachesJobAsItIs() throws Exception {
        List<String> names = List.of("HUP", "INT", "QUIT", "USR1", "USR2", "ALRM", "PIPE", "ABRT", "WINCH", "TERM");
        Process job = start(
                "synod",
                "lock",
                "signals",
                "--",
                "perl",
                "-e",
                "$| = 1; $SIG{$_} = sub { print qq($_[0]\\n) } for qw(" + String.join(" ", names) + ");"
                        + " print qq(ready\\n); select undef, undef, undef, 0.1 while 1");
        assertThat(line(job)).isEqualTo("ready");
        for (String name : names) {
            signal(job.pid(), name);
            assertThat(line(job)).isEqualTo(name);
        }
        assertThat(isFree("signals")).isFalse();
        signal(job.pid(), "VTALRM");
        assertThat(job.waitFor()).isEqualTo(128 + 26);
        assertThat(isFree("signals")).isTrue();
    }

    @Test
    void workerInBackgroundKeepsLockAfterCommandHasReturned() throws Exception {
        Process job = lock("background", WORKER + "; exit 7");
        ProcessHandle worker = worker(job);
        type(job, "\n");
        assertThat(job.waitFor()).isEqualTo(7);
        assertThat(isFree("background")).isFalse();
        worker.destroyForcibly();
        await().until(() -> isFree("background"));
    }

    @Test
    void killedLauncherEndsGroupAndFreesLock() throws Exception {
        Process job = lock("--lease 60 launcher", WORKER);
        ProcessHandle worker = worker(job);
        signal(job.pid(), "KILL");
        await().until(() -> isFree("launcher"));
        assertThat(runs(worker)).isFalse();
    }

    @Test
    void killedJavaEndsGroup() throws Exception {
        Process job = lock("java", WORKER);
        ProcessHandle worker = worker(job);
        holder(job).destroyForcibly();
        assertThat(job.waitFor()).isEqualTo(LOST);
        await().until(() -> !runs(worker));
    }

    @Test
    void optionsAfterTheFirstWordOfTheCommandAreItsOwn() throws Exception {
        Process job = start("synod", "lock", "dump", "--wait", "60", "echo", "-h", "db1", "--help", "--", "--shared");
        assertThat(rest(job)).containsExactly("-h db1 --help -- --shared");
        assertThat(job.waitFor()).isZero();
    }

    @Test
    void onlyOurOwnOptionKeepsTheCommandRunning() throws Exception {
        Process stopped = start("synod", "lock", "theirs", "sh", "-c", WORKER, "--keep-running");
        worker(stopped);
        holder(stopped).destroyForcibly();
        assertThat(line(stopped)).endsWith("stopping the command");
        assertThat(stopped.waitFor()).isEqualTo(LOST);

        Process kept = start("synod", "lock", "ours", "--keep-running", "sh", "-c", WORKER);
        worker(kept);
        holder(kept).destroyForcibly();
        assertThat(line(kept)).endsWith("the command continues");
        type(kept, "\n");
        assertThat(kept.waitFor()).isZero();
    }

    /** The same program runs without and with the lock. It prints all that it has got, as bytes. */
    @Test
    void argumentsEnvironmentDescriptorsAndIgnoredSignalsArriveUnchanged() throws Exception {
        String script = """
                report='print "$_\\n" for @ARGV, sort(grep { !/^SYNOD_(LOCK|LOCK_TOKEN|SEQUENCER|FENCE_.*)=/ } map { "$_=$ENV{$_}" } keys %ENV),
                    "descriptors @{[map { readlink } glob q(/dev/fd/{3,9,12})]}", "open @{[grep { -e qq(/dev/fd/$_) } 0..99]}";
                    open my $status, "/proc/self/status"; print grep { /^Sig(Ign|Blk)/ } <$status>; print "end\\n"'
                trap '' HUP
                for prefix in "" "synod lock "$'M\\xc3\\xbcller'" --"; do
                    env a.b=$'\\xfc%41\\n' home=mine lib= PERL5LIB=/none 'BASH_FUNC_f%%=() { :; }' \\
                        $prefix perl -e "$report" $'M\\xc3\\xbcller' $'\\xff' '' ' a  b ' -- '*' 3</dev/null 9</dev/zero 12</dev/full
                done
                synod lock $'M\\xc3\\xbcller' -- printenv SYNOD_LOCK
                """;
        List<String> lines = rest(start("bash", "-c", script));
        int length = lines.indexOf("end") + 1;
        assertThat(lines.subList(0, length))
                .contains("M\u00c3\u00bcller", "\u00ff", "a.b=\u00fc%41", "descriptors /dev/null /dev/zero /dev/full");
        assertThat(lines.subList(length, lines.size() - 1)).isEqualTo(lines.subList(0, length));
        assertThat(lines).last().isEqualTo("/M\u00c3\u00bcller");
    }

    @Test
    void waitEndsWhileServersAreSilent() throws Exception {
        try (LockClient client = LockClient.connect(
                        LockClientSettings.of(server.addressOf("locks")).withLease(Duration.ofMinutes(1)));
                HeldLock held = client.acquire("silent")) {
            Process job = lock("--wait 10 " + held.path(), "echo started");
            await().until(() -> label(client, "/silent").isPresent());
            server.pause();
            try {
                assertThat(rest(job)).singleElement().asString().contains("within the time of --wait");
                assertThat(job.waitFor()).isEqualTo(NO_ANSWER);
            } finally {
                server.resume();
            }
        }
    }

    @Test
    void waitingCommandGivesUpOrEndsWithItsSignal() throws Exception {
        try (LockClient client = connect();
                HeldLock held = client.acquire("taken")) {
            Process once = lock("--wait 0 " + held.path(), "echo started");
            assertThat(rest(once)).singleElement().asString().contains("is not free");
            assertThat(once.waitFor()).isEqualTo(NOT_FREE);

            Process job = lock("taken", "echo started");
            await().until(() -> label(client, "/taken").isPresent());
            assertThat(label(client, "/taken")).get().asString().contains(" pid " + job.pid() + " ");
            signal(job.pid(), "INT");
            assertThat(rest(job)).isEmpty();
            assertThat(job.waitFor()).isEqualTo(128 + 2);
            await().until(() -> label(client, "/taken").isEmpty());
        }
    }

    /** Returns the description of a client that waits for a lock. */
    private static Optional<String> label(LockClient client, String path) throws InterruptedException {
        LockList list = client.locks();
        return list.locks().stream()
                .filter(lock -> lock.path().equals(path))
                .flatMap(lock -> lock.queue().stream())
                .map(use -> list.owners().get(use.session()))
                .map(LockList.Owner::label)
                .findAny();
    }

    @Test
    void jobReadsFromTerminalAndObeysItsKeys() throws Exception {
        Process terminal = start("script", "-qefc", "bash --norc --noediting -i", "/dev/null");
        type(terminal, "synod lock terminal -- sh -c 'while read word; do echo \"<$word>\"; done'\none\n");
        awaitText(terminal, "<one>");
        type(terminal, "\032");
        awaitText(terminal, "Stopped");
        assertThat(isFree("terminal")).isFalse();
        type(terminal, "fg\ntwo\n");
        awaitText(terminal, "<two>");
        type(terminal, "\003");
        await().until(() -> isFree("terminal"));
        type(terminal, "exit $?\n");
        assertThat(terminal.waitFor()).isEqualTo(128 + 2);
    }

    private static void awaitText(Process process, String text) {
        assertThat(process.inputReader(StandardCharsets.ISO_8859_1).lines().anyMatch(line -> line.contains(text)))
                .as(text)
                .isTrue();
    }

    @Test
    void withoutPerlCommandAlsoEndsByItselfAfterSigterm() throws Exception {
        List<String> words = JavaCommand.ofSynod();
        words.addAll(List.of("lock", "plain", "--", "sh", "-c", SLOW_END));
        Process job = start(words.toArray(String[]::new));
        assertThat(line(job)).isEqualTo("ready");
        signal(job.pid(), "TERM");
        assertThat(line(job)).isEqualTo("TERM");
        assertThat(isFree("plain")).isFalse();
        type(job, "\n");
        assertThat(job.waitFor()).isZero();
        assertThat(isFree("plain")).isTrue();
    }

    @Test
    void missingCommandReleasesLock() throws Exception {
        Process job = start("synod", "lock", "missing", "--", "./none");
        assertThat(rest(job)).containsExactly("synod: cannot start ./none: No such file or directory");
        assertThat(job.waitFor()).isEqualTo(127);
        assertThat(isFree("missing")).isTrue();
    }
}
