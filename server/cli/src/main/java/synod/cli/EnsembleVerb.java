package synod.cli;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.client.LocalEnsemble;
import synod.cli.output.HumanText;
import synod.feature.console.LoginLinks;
import synod.kernel.HostPort;
import synod.server.files.DurableFile;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;

/** Implements {@code synod ensemble}, which runs several servers on this machine, each in its own process. */
@Command(
        name = "ensemble",
        description = "Runs a local ensemble, with one process per server, until Ctrl-C.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Server N uses client port P+N-1, lock port P+100+N-1, admin port P+200+N-1 (web",
            "console and HTTP API), and peer port P+1000+N-1. If SYNOD_OPTS sets a JMX port",
            "J, it uses J+10*N. The ports accept only local connections unless you set",
            "--listen, and your own commands need no token. Reusing the directory keeps the",
            "data. To restart a killed server, run synod server DIR/N/zoo.cfg.",
            "",
            "Examples:",
            "  synod ensemble",
            "  synod ensemble --servers 5 --base-port 3181 --dir /tmp/five",
            "  synod ensemble -D synod.reads=lease -D 4lw.commands.whitelist=*"
        })
final class EnsembleVerb implements Callable<Integer> {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String WHITELIST = "4lw.commands.whitelist";

    /** Lines of {@code -D} with which the printed link would not work. */
    private static final String OWN_ADMIN_PORT =
            "(admin\\.(enableServer=false|serverPort|forceHttps)|synod\\.admin\\.(tokens|console=false)).*";

    private static final int LOCK_DISTANCE = 100;
    private static final int ADMIN_DISTANCE = 200;
    private static final int PEER_DISTANCE = 1000;
    private static final int ELECTION_DISTANCE = 2000;
    private static final int STOP_SECONDS = 10;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory for configuration and data (${DEFAULT-VALUE}).",
            defaultValue = "synod-ensemble")
    private Path folder = Path.of("synod-ensemble");

    @Option(
            names = "--servers",
            paramLabel = "N",
            description = "Number of servers, 1 to 9 (${DEFAULT-VALUE}).",
            defaultValue = "3")
    private int servers = 3;

    @Option(
            names = "--base-port",
            paramLabel = "P",
            description = "First client port (${DEFAULT-VALUE}).",
            defaultValue = "2181")
    private int basePort = 2181;

    @Option(
            names = "--listen",
            paramLabel = "ADDRESS",
            description = "Bind address (${DEFAULT-VALUE}). 0.0.0.0 exposes the client, lock and admin ports on"
                    + " all interfaces. The client and lock ports require no authentication.",
            defaultValue = LOOPBACK)
    private InetAddress listen = InetAddress.getLoopbackAddress();

    @Option(names = "-D", paramLabel = "KEY=VALUE", description = "Setting for every server's zoo.cfg. Repeatable.")
    private List<String> lines = new ArrayList<>();

    // Picocli sets it before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private final List<Process> processes = new CopyOnWriteArrayList<>();
    private final List<Thread> readers = new CopyOnWriteArrayList<>();
    private volatile boolean isStopping;
    private volatile Closeable announcement = () -> {};

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (servers < 1 || servers > 9) {
            throw new UserErrorException("--servers must be 1 to 9, not " + servers);
        }
        if (basePort < 1 || basePort + ELECTION_DISTANCE + servers > 0xffff) {
            throw new UserErrorException(
                    "--base-port must leave room for " + (ELECTION_DISTANCE + servers) + " ports above it");
        }
        refuseDataOfOtherSize();
        refusePortsInUse();
        PrintWriter out = spec.commandLine().getOut();
        CountDownLatch ready = new CountDownLatch(servers);
        announce(out);
        Runtime.getRuntime().addShutdownHook(new Thread(this::stopAll, "synod-ensemble-stop"));
        for (int number = 1; number <= servers; number++) {
            start(number, ready, out);
        }
        ready.await();
        if (processes.stream().anyMatch(Process::isAlive)) {
            printSummary(out);
        }
        int worst = CommandLine.ExitCode.OK;
        for (Process process : processes) {
            worst = Math.max(worst, process.waitFor());
        }
        return worst;
    }

    /** Checks the number of servers in an existing folder. A restart cannot change the voters of an ensemble. */
    private void refuseDataOfOtherSize() {
        int size = 0;
        while (Files.exists(folder.resolve(Integer.toString(size + 1)).resolve("synod"))) {
            size++;
        }
        if (size != 0 && size != servers) {
            throw new UserErrorException(folder + " contains the data of " + size + " servers, not " + servers
                    + ": use --servers " + size + ", or choose another --dir");
        }
    }

    private void refusePortsInUse() {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(listen, 0));
        } catch (IOException e) {
            throw new UserErrorException("--listen must be an address of this machine, not " + listen.getHostAddress());
        }
        for (int number = 1; number <= servers; number++) {
            List<Integer> ports = List.of(
                    basePort + number - 1,
                    basePort + LOCK_DISTANCE + number - 1,
                    basePort + ADMIN_DISTANCE + number - 1,
                    basePort + PEER_DISTANCE + number - 1);
            for (int port : ports) {
                try (ServerSocket probe = new ServerSocket()) {
                    probe.setReuseAddress(true);
                    probe.bind(new InetSocketAddress(listen, port));
                } catch (IOException e) {
                    throw new UserErrorException("port " + port
                            + " is in use; stop the server that has it, or choose others with --base-port");
                }
            }
        }
    }

    private boolean hasUsualAdminPorts() {
        return lines.stream().noneMatch(line -> line.matches(OWN_ADMIN_PORT));
    }

    /** Gives the other commands of this user the addresses and a new token. */
    private void announce(PrintWriter out) throws IOException {
        Files.createDirectories(folder);
        TokenFile tokens = new TokenFile(tokenFile());
        AdminTokens.Created created = tokens.read().with("ensemble", AdminRole.ADMIN);
        tokens.write(created.all());
        try {
            announcement = new LocalEnsemble(
                            addresses(0),
                            hasUsualAdminPorts() ? addresses(ADMIN_DISTANCE) : List.of(),
                            tokenFile(),
                            created.secret(),
                            listen.isLoopbackAddress())
                    .announce();
        } catch (IOException e) {
            out.println("Other commands need --auth-file, because the token cannot be saved: " + e);
        }
    }

    private void printSummary(PrintWriter out) throws IOException {
        Path home = folder.toAbsolutePath().normalize();
        Path last = home.resolve(Integer.toString(servers));
        List<String> summary = new ArrayList<>(List.of(
                "",
                "The ensemble is ready.",
                "  connect string   " + connectString(),
                "  use it           export SYNOD_SERVER=" + connectString()));
        if (hasUsualAdminPorts()) {
            String admin = address(basePort + ADMIN_DISTANCE);
            String link = new LoginLinks(tokenFile())
                    .create("http://" + admin, "ensemble" + AdminTokens.LOGIN_SUFFIX, AdminRole.ADMIN, Instant.now());
            summary.add("  web console      " + link);
            summary.add("  log in again     " + launcher() + " login --data-dir " + quoted(home) + " --admin " + admin);
        }
        if (listen.isAnyLocalAddress()) {
            summary.add("  other machines   can use the same ports at every address of this machine");
        }
        summary.addAll(List.of(
                "  data             " + home + ", one directory for each server",
                "  logs             in this terminal, after the server's number",
                "  kill server " + servers + "    kill -9 $(cat "
                        + quoted(last.resolve("synod").resolve("lock")) + ")",
                "  start it again   " + launcher() + " server " + quoted(last.resolve("zoo.cfg")),
                "  stop all         Ctrl-C",
                ""));
        synchronized (out) {
            summary.forEach(out::println);
            out.flush();
        }
    }

    /** Returns the token file, which all servers share. */
    private Path tokenFile() {
        return folder.toAbsolutePath().resolve(TokenFile.NAME);
    }

    /** Returns the start script, as the user's shell has found it. */
    private static String launcher() {
        return quoted(Path.of(System.getenv().getOrDefault("SYNOD_LAUNCHER", "bin/synod")));
    }

    /** Quotes a path for a shell. */
    private static String quoted(Path path) {
        String text = path.toString();
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Returns the address at which programs on this machine reach a port. The servers use it too. */
    private String address(int port) {
        return new HostPort(listen.isAnyLocalAddress() ? LOOPBACK : listen.getHostAddress(), port).toString();
    }

    private String connectString() {
        return String.join(",", addresses(0));
    }

    private List<String> addresses(int distance) {
        return IntStream.range(0, servers)
                .mapToObj(i -> address(basePort + distance + i))
                .toList();
    }

    private void start(int number, CountDownLatch ready, PrintWriter out) throws IOException {
        Path home = folder.toAbsolutePath().resolve(Integer.toString(number));
        Files.createDirectories(home);
        DurableFile.of(home.resolve("myid")).replace(number + "\n");
        Path file = home.resolve("zoo.cfg");
        DurableFile.of(file).replace(configuration(home, number));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            command.add(MonitorPorts.forServer(number, option));
        }
        command.add("-cp");
        command.add(System.getProperty("java.class.path"));
        command.add("synod.server.Main");
        command.add(file.toString());
        ProcessBuilder builder = new ProcessBuilder(command);
        // The command has their options already, and an agent must not start twice.
        builder.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        Process process = builder.redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.PIPE)
                .start();
        processes.add(process);
        Thread reader = new Thread(() -> copyLog(number, process, ready, out), "synod-ensemble-" + number);
        reader.setDaemon(true);
        readers.add(reader);
        reader.start();
    }

    private String configuration(Path home, int number) {
        StringBuilder text =
                new StringBuilder("# Written by synod ensemble, which replaces this file at its next start.\n");
        text.append("tickTime=2000\n");
        text.append("dataDir=").append(home.toString().replace("\\", "\\\\")).append('\n');
        for (String key : addressKeys()) {
            text.append(key).append('=').append(listen.getHostAddress()).append('\n');
        }
        text.append("admin.serverPort=")
                .append(basePort + ADMIN_DISTANCE + number - 1)
                .append('\n');
        text.append("synod.admin.tokens=")
                .append(tokenFile().toString().replace("\\", "\\\\"))
                .append('\n');
        // The servers stop together, so none has to wait for the others.
        text.append("synod.stop.patienceMillis=0\n");
        if (lines.stream().noneMatch(line -> line.startsWith(WHITELIST))) {
            // synod status needs mntr to show which servers vote.
            text.append(WHITELIST).append("=srvr,sess,mntr\n");
        }
        text.append("clientPort=").append(basePort + number - 1).append('\n');
        text.append("synod.locks.port=")
                .append(basePort + LOCK_DISTANCE + number - 1)
                .append('\n');
        text.append(ports("synod.locks.serverPorts", LOCK_DISTANCE));
        text.append(ports("synod.admin.serverPorts", ADMIN_DISTANCE));
        if (servers == 1) {
            text.append("standaloneEnabled=false\n");
        }
        for (int other = 1; other <= servers; other++) {
            text.append("server.").append(other).append('=');
            text.append(address(basePort + PEER_DISTANCE + other - 1)).append(':');
            text.append(basePort + ELECTION_DISTANCE + other - 1).append('\n');
        }
        for (String line : lines) {
            text.append(line).append('\n');
        }
        return text.toString();
    }

    /** Returns the keys for the addresses of all ports, also of those that {@code -D} opens, unless {@code -D} sets them. */
    private List<String> addressKeys() {
        List<String> keys = new ArrayList<>(List.of("clientPortAddress", "admin.serverAddress", "synod.locks.address"));
        if (isGiven("secureClientPort")) {
            keys.add("secureClientPortAddress");
        }
        if (isGiven("metricsProvider.className")) {
            keys.add("metricsProvider.httpHost");
        }
        keys.removeIf(this::isGiven);
        return keys;
    }

    private boolean isGiven(String key) {
        return lines.stream()
                .anyMatch(line -> line.strip().split("[=:\\s]", 2)[0].equals(key));
    }

    /** Returns a line with one port of each server. */
    private String ports(String key, int distance) {
        return IntStream.rangeClosed(1, servers)
                .mapToObj(number -> number + ":" + (basePort + distance + number - 1))
                .collect(Collectors.joining(",", key + "=", "\n"));
    }

    private void copyLog(int number, Process process, CountDownLatch ready, PrintWriter out) {
        boolean isReady = false;
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            String line = in.readLine();
            while (line != null) {
                print(out, number, line);
                if (!isReady && line.contains("ready: serving clients")) {
                    isReady = true;
                    ready.countDown();
                }
                line = in.readLine();
            }
            int code = process.waitFor();
            if (!isStopping) {
                print(
                        out,
                        number,
                        "this server has stopped with exit code " + code + "; start it again: " + launcher()
                                + " server "
                                + quoted(folder.toAbsolutePath().normalize().resolve(number + "/zoo.cfg")));
            }
        } catch (IOException e) {
            print(out, number, "cannot read the log: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (!isReady) {
                ready.countDown();
            }
        }
    }

    private static void print(PrintWriter out, int number, String line) {
        synchronized (out) {
            out.println("[" + number + "] " + HumanText.escaped(line));
            out.flush();
        }
    }

    /** Stops all servers. Ctrl-C reaches them directly, but a SIGTERM reaches only this process. */
    private void stopAll() {
        isStopping = true;
        try {
            announcement.close();
        } catch (IOException e) {
            spec.commandLine().getErr().println("synod: cannot delete the saved login: " + e);
        }
        for (Process process : processes) {
            // Process.destroy() would close the pipe with the last log lines of the server.
            process.toHandle().destroy();
        }
        try {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
            for (Process process : processes) {
                if (!process.waitFor(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    process.destroyForcibly();
                }
            }
            for (Thread reader : readers) {
                reader.join(TimeUnit.SECONDS.toMillis(1));
            }
        } catch (InterruptedException e) {
            processes.forEach(Process::destroyForcibly);
            Thread.currentThread().interrupt();
        }
    }
}
