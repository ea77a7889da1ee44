package synod.bench.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import synod.testkit.FileTrees;
import synod.testkit.FourLetters;
import synod.testkit.ZooCfg;

/**
 * Running servers of one system, in a new folder and on free loopback ports. The servers have indexes from 0. {@link #close}
 * stops the processes and deletes the folder.
 */
public final class RunningEnsemble implements AutoCloseable {
    private static final long READY_NANOS = TimeUnit.SECONDS.toNanos(120);
    private static final long POLL_MILLIS = 20;
    private static final long STOP_SECONDS = 10;
    private static final int LOG_TAIL_LINES = 30;
    private static final int PORTS_PER_SERVER = 5;
    private static final int FIRST_PORT = 10_000;
    private static final int PORTS = 2_000;

    /** Benchmarks that run at the same time begin at different ports. */
    private static final AtomicLong NEXT_PORT =
            new AtomicLong(ProcessHandle.current().pid() * 397);

    private static final String LOGBACK = """
            <configuration>
              <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d{ISO8601} [%t] %-5p %c{0} - %m%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="OUT"/></root>
            </configuration>
            """;

    private record Member(
            int id, Path folder, InetSocketAddress client, int peerPort, int electionPort, int httpPort, int lockPort) {
        Path log() {
            return folder.resolve("server.log");
        }

        Path data() {
            return folder.resolve("data");
        }
    }

    private final Contender contender;
    private final Path folder;
    private final List<Member> members = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private final Thread atExit = new Thread(this::destroyAll, "ensemble-at-exit");
    private final List<String> settings;
    private final boolean hasAllPorts;
    private final Surroundings surroundings;
    private int leader;
    private boolean isDestroyed;

    private RunningEnsemble(
            Contender contender, Path folder, List<String> settings, boolean hasAllPorts, Surroundings surroundings) {
        this.surroundings = surroundings;
        this.hasAllPorts = hasAllPorts;
        this.settings = List.copyOf(settings);
        this.contender = contender;
        this.folder = folder;
    }

    /**
     * Starts {@code size} servers and waits until all of them serve clients.
     *
     * @param parent parent of the new folder; the measured fsyncs go to its file system
     * @param javaOptions Java options of the servers
     * @param settings further lines of each configuration
     * @throws IOException if a server does not start; the message ends with the last lines of the logs
     */
    public static RunningEnsemble start(
            Contender contender, int size, Path parent, List<String> javaOptions, List<String> settings)
            throws IOException, InterruptedException {
        return start(contender, size, parent, javaOptions, settings, false, Surroundings.PLAIN);
    }

    /** Starts servers as {@link #start} does, with other names, links or disks. */
    public static RunningEnsemble startIn(
            Surroundings surroundings, Contender contender, int size, Path parent, List<String> javaOptions)
            throws IOException, InterruptedException {
        return start(contender, size, parent, javaOptions, List.of(), false, surroundings);
    }

    /** Starts servers as {@link #start} does. Those of Synod also open the HTTP port and the lock port. */
    public static RunningEnsemble startWithAllPorts(
            Contender contender, int size, Path parent, List<String> javaOptions, List<String> settings)
            throws IOException, InterruptedException {
        return start(contender, size, parent, javaOptions, settings, contender.isSynod(), Surroundings.PLAIN);
    }

    private static RunningEnsemble start(
            Contender contender,
            int size,
            Path parent,
            List<String> javaOptions,
            List<String> settings,
            boolean hasAllPorts,
            Surroundings surroundings)
            throws IOException, InterruptedException {
        Files.createDirectories(parent);
        Path folder = Files.createTempDirectory(parent, contender.kind().id + "-");
        RunningEnsemble ensemble = new RunningEnsemble(contender, folder, settings, hasAllPorts, surroundings);
        Runtime.getRuntime().addShutdownHook(ensemble.atExit);
        try {
            ensemble.createFolders(size);
            for (Member member : ensemble.members) {
                ensemble.launch(member, javaOptions);
            }
            ensemble.awaitReady();
            return ensemble;
        } catch (IOException | InterruptedException | RuntimeException e) {
            ensemble.close();
            throw e;
        }
    }

    public Contender contender() {
        return contender;
    }

    public int size() {
        return members.size();
    }

    /** Returns the index of the leader or of the standalone server, as of the last {@link #awaitReady}. */
    public int leader() {
        return leader;
    }

    /** Returns the client address of one server. */
    public InetSocketAddress address(int index) {
        return members.get(index).client;
    }

    /** Returns all client addresses, beginning with the leader. */
    public List<InetSocketAddress> servers() {
        return IntStream.range(0, members.size())
                .mapToObj(i -> members.get((leader + i) % members.size()).client)
                .toList();
    }

    /** Returns the addresses of the HTTP ports; none unless the servers have all ports. */
    public List<InetSocketAddress> httpPorts() {
        return addresses(Member::httpPort);
    }

    /** Returns the addresses of the lock ports; none unless the servers have all ports. */
    public List<InetSocketAddress> lockPorts() {
        return addresses(Member::lockPort);
    }

    private List<InetSocketAddress> addresses(ToIntFunction<Member> port) {
        return members.stream()
                .filter(member -> hasAllPorts)
                .map(member -> new InetSocketAddress(member.client.getAddress(), port.applyAsInt(member)))
                .toList();
    }

    /** Returns true if the process of a server runs. */
    public boolean isRunning(int index) {
        return processes.get(index).isAlive();
    }

    /** Returns the line of one server, as {@code reconfig} needs it. */
    public String serverLine(int index) {
        Member member = members.get(index);
        return "server." + member.id + "=127.0.0.1:" + member.peerPort + ":" + member.electionPort + ";127.0.0.1:"
                + member.client.getPort();
    }

    /** Returns the log of one server. */
    public Path log(int index) {
        return members.get(index).log();
    }

    public long pid(int index) {
        return processes.get(index).pid();
    }

    /** Returns the process ids of all servers. */
    public List<Long> pids() {
        return processes.stream().map(Process::pid).toList();
    }

    /** Returns the parent of all servers' folders. */
    public Path folder() {
        return folder;
    }

    /** Returns the data folder of one server. */
    public Path data(int index) {
        return members.get(index).data();
    }

    /** Returns the number of fsyncs of all servers since their start. Empty if the system does not report it. */
    public OptionalLong fsyncs() throws IOException {
        long sum = 0;
        for (Member member : members) {
            OptionalLong fsyncs = FourLetters.metric(FourLetters.ask(member.client, "mntr"), Contender.FSYNC_METRIC);
            if (fsyncs.isEmpty()) {
                return OptionalLong.empty();
            }
            sum += fsyncs.getAsLong();
        }
        return OptionalLong.of(sum);
    }

    /** Stops one server with SIGKILL, and waits for the end of its process. */
    public void kill(int index) throws InterruptedException {
        processes.get(index).destroyForcibly().waitFor();
    }

    /** Stops one server with SIGTERM, and waits for the end of its process. */
    public void stop(int index) throws InterruptedException {
        Process process = processes.get(index);
        process.destroy();
        if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }

    /**
     * Sends a signal to one server.
     *
     * @param signal name without SIG, such as STOP
     */
    public void signal(int index, String signal) throws IOException, InterruptedException {
        signal(processes.get(index), signal);
    }

    /** Sends a signal to any process. */
    public static void signal(Process process, String signal) throws IOException, InterruptedException {
        int code = new ProcessBuilder("kill", "-" + signal, String.valueOf(process.pid()))
                .inheritIO()
                .start()
                .waitFor();
        if (code != 0) {
            throw new IOException("SIG" + signal + " could not be sent to process " + process.pid() + ", code " + code);
        }
    }

    /** Restarts a stopped server in the same folder. Does not wait until it serves clients. */
    public void launchAgain(int index, List<String> javaOptions) throws IOException {
        if (processes.get(index).isAlive()) {
            throw new IllegalStateException("server " + (index + 1) + " has not ended");
        }
        launch(members.get(index), javaOptions);
    }

    /** Returns the index of the server that leads now; -1 during an election. */
    public int findLeader() {
        for (int i = 0; i < members.size(); i++) {
            if (List.of("leader", "standalone")
                    .contains(FourLetters.mode(address(i)).orElse(""))) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Starts a stopped server with an empty data folder, so that it can join an ensemble.
     *
     * @param present the indexes of the members of that ensemble
     */
    public void launchEmpty(int index, List<Integer> present, List<String> javaOptions) throws IOException {
        Member member = members.get(index);
        FileTrees.delete(member.folder);
        createFolder(
                member,
                Stream.concat(present.stream().map(members::get), Stream.of(member))
                        .toList());
        launchAgain(index, javaOptions);
    }

    /**
     * Waits until all servers serve clients and one of them leads.
     *
     * @throws IOException after two minutes; the message ends with the last lines of the logs
     */
    public void awaitReady() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + READY_NANOS;
        while (!isReady()) {
            for (int i = 0; i < members.size(); i++) {
                if (!processes.get(i).isAlive()) {
                    throw new IOException(contender.title() + " ended with code "
                            + processes.get(i).exitValue() + " while starting\n" + logTail(members.get(i)));
                }
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(contender.title() + " does not serve after "
                        + TimeUnit.NANOSECONDS.toSeconds(READY_NANOS) + " s\n" + logTails());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Returns the last lines of all logs. */
    public String logTails() {
        return members.stream().map(RunningEnsemble::logTail).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() throws IOException {
        processes.forEach(Process::destroy);
        boolean isInterrupted = false;
        for (Process process : processes) {
            try {
                if (isInterrupted || !process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                }
            } catch (InterruptedException e) {
                isInterrupted = true;
                process.destroyForcibly();
            }
            // A running process could still write to the folder.
            process.onExit().join();
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        surroundings.release();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            // The benchmark is exiting, so the hook deletes the folder.
            return;
        }
        FileTrees.delete(folder);
    }

    /** Kills the servers and deletes the folder. Runs when the benchmark exits. */
    private synchronized void destroyAll() {
        isDestroyed = true;
        for (Process process : processes) {
            process.destroyForcibly();
            process.onExit().join();
        }
        try {
            surroundings.release();
            FileTrees.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot clean up after the servers in " + folder, e);
        }
    }

    private synchronized void createFolders(int size) throws IOException, InterruptedException {
        List<Integer> ports = freePorts(size * PORTS_PER_SERVER);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        for (int i = 0; i < size; i++) {
            int first = PORTS_PER_SERVER * i;
            members.add(new Member(
                    i + 1,
                    Files.createDirectory(folder.resolve("server" + (i + 1))),
                    new InetSocketAddress(loopback, ports.get(first)),
                    ports.get(first + 1),
                    ports.get(first + 2),
                    ports.get(first + 3),
                    ports.get(first + 4)));
        }
        Files.writeString(folder.resolve("logback.xml"), LOGBACK);
        surroundings.prepare(
                folder,
                members.stream()
                        .map(member -> List.of(member.peerPort, member.electionPort))
                        .toList());
        for (Member member : members) {
            createFolder(member, members);
        }
    }

    /**
     * Writes a server's files. They have the required settings, and allow any number of connections from one address.
     * Each system uses its defaults for all other settings, also for fsync.
     */
    private void createFolder(Member member, List<Member> listed) throws IOException {
        ZooCfg file = ZooCfg.member(member.data(), member.id).with("tickTime=2000", "initLimit=10", "syncLimit=5");
        if (hasAllPorts) {
            file.with("admin.serverPort=" + member.httpPort);
            file.with("synod.locks.address=127.0.0.1", "synod.locks.port=" + member.lockPort);
        } else {
            file.withoutHttp();
        }
        // The servers stop together, so none has to wait for the others.
        file.with("synod.stop.patienceMillis=0");
        file.with("clientPort=" + member.client.getPort(), "maxClientCnxns=0", "4lw.commands.whitelist=srvr,mntr");
        file.with(settings).with(surroundings.settings());
        if (members.size() > 1) {
            if (contender.ofServer(member.id).kind() == Contender.Kind.ZAB) {
                file.with("synod.protocol=zab");
            }
            for (Member each : listed) {
                String host = surroundings.host(each.id - 1);
                file.with("server." + each.id + "=" + host + ":" + each.peerPort + ":" + each.electionPort);
            }
        }
        file.writeTo(member.folder);
    }

    private synchronized void launch(Member member, List<String> javaOptions) throws IOException {
        if (isDestroyed) {
            throw new IOException("the benchmark is exiting");
        }
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(javaOptions);
        Contender own = contender.ofServer(member.id);
        command.addAll(own.ownOptions());
        if (!own.isSynod()) {
            // The start script of Apache ZooKeeper also uses such a file. Synod's has none.
            command.add("-Dlogback.configurationFile=" + folder.resolve("logback.xml"));
        }
        command.add("-cp");
        command.add(own.library().resolve("*").toString());
        command.add(own.main());
        command.add(member.folder.resolve("zoo.cfg").toString());
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(member.folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(member.log().toFile()));
        int index = member.id - 1;
        surroundings.onLaunch(index, builder);
        if (index < processes.size()) {
            processes.set(index, builder.start());
        } else {
            processes.add(builder.start());
        }
    }

    private boolean isReady() {
        int leaders = 0;
        for (int i = 0; i < members.size(); i++) {
            switch (FourLetters.mode(members.get(i).client).orElse("")) {
                case "leader", "standalone" -> {
                    leaders++;
                    leader = i;
                }
                case "follower" -> {}
                default -> {
                    return false;
                }
            }
        }
        return leaders == 1;
    }

    private static String logTail(Member member) {
        try {
            List<String> lines = Files.readAllLines(member.log(), StandardCharsets.UTF_8);
            return "--- last lines of server " + member.id + "\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + member.log(), e);
        }
    }

    /**
     * Returns different free ports. A port must stay free until its server starts, and while that server is down. So the ports are below the
     * range from which the system serves relays and outgoing connections, and a port comes again only after all others.
     */
    public static List<Integer> freePorts(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int tried = 0; tried < PORTS && ports.size() < count; tried++) {
            int port = FIRST_PORT + Math.floorMod(NEXT_PORT.getAndIncrement(), PORTS);
            if (isFree(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IOException("no " + count + " free ports from " + FIRST_PORT + " to " + (FIRST_PORT + PORTS - 1));
        }
        return ports;
    }

    private static boolean isFree(int port) throws IOException {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (BindException e) {
            return false;
        }
    }
}
