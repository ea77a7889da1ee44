package synod.server.gateway;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.server.gateway.stats.ConnectionStats;
import synod.server.gateway.stats.ExpiryDump;
import synod.server.metrics.Latencies;
import synod.service.zookeeper.watch.Watches;

/** Replies to ZooKeeper's four-letter commands. Existing tools parse them, so the format must not change. */
final class FourLetterWords {
    static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";

    private static final String BUSY =
            "Clients have not read earlier answers, so there is no memory for a long one. Try again\n";
    private static final int SHORT_ANSWER_BYTES = 16 << 10;

    /** A command that ZooKeeper does not have: it shows the history of the session whose id follows in eight bytes. */
    private static final String SESSION = "sess";

    /**
     * Another command that ZooKeeper does not have: it names the other ports. The whitelist does not apply, because a caller could
     * also find them by trying.
     */
    private static final String PORTS = "port";

    /** The state of a move from Apache ZooKeeper. The whitelist does not apply, because a move must need no edit of it. */
    private static final String MIGRATION = "migr";

    /** These and Keeper's are all four-letter commands. Any other first four bytes are the length of a frame. */
    static final List<String> KNOWN = List.of(
            "ruok", "srvr", "stat", "mntr", "isro", "conf", "cons", "crst", "srst", "dirs", "envi", "dump", "wchs",
            "wchc", "wchp", "hash", "gtmk", "stmk", SESSION, PORTS, MIGRATION);

    /** The commands of ClickHouse Keeper. */
    static final List<String> OF_KEEPER = List.of("apiv", "ftfl", "lgif", "csnp", "rqld", "ydld");

    /** The bytes that telnet sends when the user interrupts it. */
    private static final int TELNET_CLOSE = 0xfff4fffd;

    /** ZooKeeper's default. A client can read and set the mask, but this server writes no trace. */
    private static final long FIRST_TRACE_MASK = 306;

    private final ClientGateway gateway;
    private final FourLetterData data;
    private final WordLists lists;
    private final SortedMap<String, Long> refusedNanos = new TreeMap<>();
    private long traceMask = FIRST_TRACE_MASK;

    FourLetterWords(ClientGateway gateway, FourLetterData data, ScheduledExecutorService loop) {
        this.gateway = gateway;
        this.data = data;
        this.lists = new WordLists(loop, (connection, text) -> send(connection, text.length(), text.pieces()));
    }

    Executor background() {
        return data.background();
    }

    /** Replies to a command and closes the connection. Returns false if the bytes are not a command. */
    boolean answer(ClientConnection connection, String word, int bytes) {
        if (bytes == TELNET_CLOSE) {
            connection.stopReading();
            connection.closeNow();
            return true;
        }
        if (!KNOWN.contains(word) && !OF_KEEPER.contains(word)) {
            return false;
        }
        connection.stats().onWord();
        gateway.counters().onWord();
        if (!PORTS.equals(word)
                && !MIGRATION.equals(word)
                && !gateway.settings().allows(word)) {
            refusedNanos.put(word, gateway.events().now());
            connection.stopReading();
            send(connection, word + " is not executed because it is not in the whitelist.\n");
            return true;
        }
        if ("stmk".equals(word) || SESSION.equals(word)) {
            connection.awaitArgument();
            return true;
        }
        connection.stopReading();
        switch (word) {
            case "ruok" -> send(connection, data.isRepairing() ? "This server does not vote yet\n" : "imok");
            case PORTS -> send(connection, ports(connection.socket().localAddress()));
            case MIGRATION -> send(connection, data.migration());
            case "isro" -> send(connection, service());
            case "gtmk" -> send(connection, Long.toString(traceMask));
            case "envi" -> sendLater(connection, this::environment);
            // ZooKeeper refuses mntr without a quorum, but operators need the metrics most at that time.
            case "mntr" -> send(connection, MonitorReport.text(gateway, data));
            default -> {
                if (OF_KEEPER.contains(word)) {
                    send(connection, data.keeperCommand(word));
                } else if (gateway.events().isServing() || gateway.events().isReadOnly()) {
                    answerServing(connection, word);
                } else {
                    send(connection, NOT_SERVING);
                }
            }
        }
        return true;
    }

    private String ports(@Nullable InetSocketAddress reached) {
        return reached == null
                ? ""
                : "clientPort=" + reached.getPort() + "\n" + lines(data.otherPorts(reached.getAddress())) + "mntr="
                        + gateway.settings().allows("mntr") + "\n";
    }

    private String service() {
        if (gateway.events().isServing()) {
            return "rw";
        }
        return gateway.events().isReadOnly() ? "ro" : "null";
    }

    /** Returns the commands that the whitelist has refused in the last hour. */
    List<String> refusedWords() {
        long now = gateway.events().now();
        refusedNanos.values().removeIf(nanos -> now - nanos > TimeUnit.HOURS.toNanos(1));
        return List.copyOf(refusedNanos.keySet());
    }

    long traceMask() {
        return traceMask;
    }

    void traceMask(long mask) {
        traceMask = mask;
    }

    /** Replies to a command after its argument has arrived: a trace mask or a session id. */
    void answerArgument(ClientConnection connection, String word, long argument) {
        connection.stopReading();
        if (SESSION.equals(word)) {
            send(connection, sessionReport(argument));
        } else {
            traceMask(argument);
            send(connection, Long.toString(argument));
        }
    }

    private String sessionReport(long session) {
        String setting = data.againstSessionWord();
        return setting == null
                ? lines(data.session(session))
                : SESSION + " is not executed because of " + setting + ". Use the console, or /api/v1/sessions/0x"
                        + Long.toHexString(session) + " at the admin port with a token.\n";
    }

    private void answerServing(ClientConnection connection, String word) {
        switch (word) {
            case "srvr" -> send(connection, server(false));
            case "stat" -> send(connection, server(true));
            case "cons" -> send(connection, connections());
            case "crst" -> {
                gateway.resetConnectionStats();
                send(connection, "Connection stats reset.\n");
            }
            case "srst" -> {
                gateway.resetStats();
                data.resetStats();
                send(connection, "Server stats reset.\n");
            }
            case "dump" -> lists.answer(connection, this::dump);
            case "conf" -> sendLater(connection, data::configuration);
            case "wchs" -> send(connection, watchSummary());
            case "wchc" -> lists.answer(connection, this::watchesBySession);
            case "wchp" -> lists.answer(connection, this::watchesByPath);
            case "hash" -> send(connection, lines(data.digests()));
            case "dirs" -> sendLater(connection, this::directories);
            default -> throw new IllegalArgumentException("no answer to " + word);
        }
    }

    private void send(ClientConnection connection, String text) {
        send(connection, text.length(), List.of(text.getBytes(StandardCharsets.UTF_8)));
    }

    private void send(ClientConnection connection, long length, List<byte[]> pieces) {
        gateway.counters().onSent();
        boolean fits = length <= SHORT_ANSWER_BYTES
                || gateway.unsent().bytes() < gateway.settings().maxOutstandingBytes();
        connection.answerAndClose(fits ? pieces : List.of(BUSY.getBytes(StandardCharsets.UTF_8)));
    }

    private void sendLater(ClientConnection connection, Supplier<String> text) {
        gateway.runInBackground(text, answer -> send(connection, answer));
    }

    private String server(boolean withClients) {
        FourLetterData.Node node = data.node();
        StringBuilder out = new StringBuilder();
        out.append("Zookeeper version: ").append(data.version());
        out.append(", built on ").append(data.builtOn()).append('\n');
        if (gateway.events().isReadOnly()) {
            out.append("READ-ONLY mode; serving only read-only clients\n");
        }
        if (withClients) {
            out.append("Clients:\n");
            gateway.connections()
                    .forEach(connection ->
                            line(out, connection, connection.stats().brief()));
            out.append('\n');
        }
        Latencies latencies = gateway.latencies();
        out.append("Latency min/avg/max: ").append(latencies.minMillis()).append('/');
        out.append(latencies.meanMillis())
                .append('/')
                .append(latencies.maxMillis())
                .append('\n');
        out.append("Received: ").append(gateway.counters().received()).append('\n');
        out.append("Sent: ").append(gateway.counters().sent()).append('\n');
        out.append("Connections: ").append(gateway.connections().size()).append('\n');
        out.append("Outstanding: ").append(gateway.outstanding()).append('\n');
        out.append("Zxid: 0x").append(Long.toHexString(node.zxid())).append('\n');
        out.append("Mode: ").append(node.mode()).append('\n');
        if (node.isRecovering()) {
            out.append("Votes: not yet\n");
        } else if (!node.canWrite()) {
            out.append("Votes: no, cannot write\n");
        }
        if (node.areWritesStopped()) {
            out.append("Writes: stopped\n");
        }
        if (data.isDataFull()) {
            out.append("Data: full\n");
        }
        out.append("Node count: ").append(node.znodes()).append('\n');
        if ("leader".equals(node.mode())) {
            out.append("Proposal sizes last/min/max: ")
                    .append(node.lastProposalBytes())
                    .append('/');
            out.append(node.minProposalBytes())
                    .append('/')
                    .append(node.maxProposalBytes())
                    .append('\n');
        }
        return out.toString();
    }

    private static void line(StringBuilder out, ClientConnection connection, String counters) {
        out.append(" /").append(connection.remote()).append('[').append(Integer.toHexString(connection.interest()));
        out.append("](").append(counters).append(")\n");
    }

    private String connections() {
        StringBuilder out = new StringBuilder();
        gateway.connections()
                .forEach(connection -> line(out, connection, connection.stats().full()));
        return out.append('\n').toString();
    }

    private BooleanSupplier dump(WordLists.Text out) {
        BooleanSupplier step = data.dump(out::line);
        return () -> {
            boolean isDone = step.getAsBoolean();
            if (isDone) {
                dumpConnections(out);
            }
            return isDone;
        };
    }

    private void dumpConnections(WordLists.Text out) {
        ExpiryDump ends = new ExpiryDump();
        gateway.connections()
                .forEach(connection -> ends.add(
                        endMillis(connection),
                        "ip: /" + connection.remote() + " sessionId: 0x"
                                + Long.toHexString(connection.stats().session())));
        out.line("Connections dump:");
        ends.lines("Connections Sets").forEach(out::line);
    }

    /**
     * Returns the time when the connection ends if the client stays silent. It is the end of the session timeout, or of
     * the time allowed without a session. It is rounded up to the interval of the gateway's check.
     */
    private long endMillis(ClientConnection connection) {
        ConnectionStats stats = connection.stats();
        long interval = gateway.settings().handshakeTimeoutMillis();
        long wall = gateway.wallMillis();
        long silent = stats.answeredNanos() == 0
                ? wall - stats.establishedMillis()
                : (gateway.events().now() - stats.answeredNanos()) / 1_000_000;
        long end = wall - silent + (stats.session() == 0 ? interval : stats.timeoutMillis());
        return (end / interval + 1) * interval;
    }

    private String watchSummary() {
        Watches watches = data.watches();
        Watches.Summary summary = watches == null ? new Watches.Summary(0, 0, 0) : watches.summary();
        return summary.connections() + " connections watching " + summary.paths() + " paths\nTotal watches:"
                + summary.watches() + "\n";
    }

    private BooleanSupplier watchesBySession(WordLists.Text out) {
        long[] last = {-1};
        return list(out, data.listWatches(Watches::byConnection), (path, connection) -> {
            if (connection != last[0]) {
                last[0] = connection;
                out.line(session(connection));
            }
            out.line("\t" + text(path));
        });
    }

    private BooleanSupplier watchesByPath(WordLists.Text out) {
        Bytes[] last = {Bytes.EMPTY};
        return list(out, data.listWatches(Watches::byPath), (path, connection) -> {
            if (isFull(out)) {
                return;
            }
            if (!path.equals(last[0])) {
                last[0] = path;
                out.line(text(path));
            }
            out.line("\t" + session(connection));
        });
    }

    private BooleanSupplier list(WordLists.Text out, Watches.Listing watches, Watches.Visitor writer) {
        return () -> {
            if (!watches.step(writer) && !isFull(out)) {
                return false;
            }
            if (isFull(out)) {
                out.line(gateway.settings().cutAnswerLine());
            }
            out.line("");
            return true;
        };
    }

    private boolean isFull(WordLists.Text list) {
        return list.length() > gateway.settings().maxAnswerBytes();
    }

    private String session(long number) {
        ClientConnection connection = gateway.connections().find(number);
        return "0x"
                + Long.toHexString(connection == null ? 0 : connection.stats().session());
    }

    private static String text(Bytes path) {
        return new String(path.toArray(), StandardCharsets.UTF_8);
    }

    private static String lines(List<String> lines) {
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }

    private String directories() {
        long[] sizes = data.directorySizes();
        return "datadir_size: " + sizes[0] + "\nlogdir_size: " + sizes[1] + "\n";
    }

    private String environment() {
        return "Environment:\n" + String.join("\n", data.environment()) + "\n";
    }
}
