package synod.feature.members;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.internal.text.TypedText;
import synod.kernel.HostPort;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerLine;
import synod.server.config.PropertiesText;
import synod.server.files.DurableFile;

/**
 * The files in which ZooKeeper stores changed members, for tools that read them: {@code zoo.cfg.dynamic.VERSION} has the server
 * lines, and {@code dynamicConfigFile} in {@code zoo.cfg} names it. The pointer is the last line, because some tools replace
 * exactly the last line. {@code zoo.cfg.bak} keeps the file as the operator wrote it.
 *
 * <p>With Multi-Paxos, Synod itself does not need these files: the log has the members.
 */
public final class DynamicConfigFiles {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final String VERSION = "version=";
    private static final String POINTER = "dynamicConfigFile=";

    private final Path file;
    private final NodeId self;
    private volatile String written = "";
    private boolean isClosed;

    /** @param file the configuration file of the server {@code self} */
    public DynamicConfigFiles(Path file, NodeId self) {
        this.self = self;
        this.file = file.toAbsolutePath();
    }

    /**
     * Returns true if a server may write the members of its {@code /zookeeper/config}. With ZAB, the next start takes the members
     * from the files. The znode is out of date until the server is in sync, and a server that joins needs its own line.
     *
     * @param areStored see {@code Capability.STORED_MEMBERS}
     */
    public static boolean isReliable(boolean areStored, boolean isServing, boolean isMember) {
        return areStored || (isServing && isMember);
    }

    /** Returns true if the files have these members, or need not have them. */
    public boolean isCurrent(String members) {
        return members.isEmpty() || members.endsWith(VERSION + "0") || members.equals(written);
    }

    /**
     * Writes the members. If this is impossible, for example because a ConfigMap is mounted there, a line in the log says so.
     *
     * @param members the content of {@code /zookeeper/config}
     * @return true if the files were written
     */
    public synchronized boolean write(String members) {
        if (isClosed || isCurrent(members)) {
            return false;
        }
        int end = members.lastIndexOf(VERSION);
        Path dynamic =
                file.resolveSibling(file.getFileName() + ".dynamic." + members.substring(end + VERSION.length()));
        written = members;
        try {
            DurableFile.of(dynamic).orNewLike(file).replace(members.substring(0, end));
            // One character for each byte keeps the other lines in their encoding.
            byte[] before = TypedText.bytes(file, TypedText.SMALL_BYTES);
            Path backup = file.resolveSibling(file.getFileName() + ".bak");
            if (!Files.exists(backup)) {
                DurableFile.of(backup).orNewLike(file).replace(before);
            }
            String text = new String(before, StandardCharsets.ISO_8859_1);
            List<String> outdated = outdatedKeys(text, members);
            String kept = text.lines()
                    .filter(line -> !outdated.contains(line.strip().split("[=:\\s]", 2)[0]))
                    .filter(line -> !line.strip().matches("(?s)((server|group|weight)\\.|dynamicConfigFile[=:\\s]).*"))
                    .map(line -> line + "\n")
                    .collect(Collectors.joining());
            DurableFile.of(file)
                    .replace((kept + POINTER + escaped(dynamic) + "\n").getBytes(StandardCharsets.ISO_8859_1));
            if (!outdated.isEmpty()) {
                log.info("removed {} from {}: the line of this server has another address", outdated, file);
            }
            return true;
        } catch (IOException e) {
            log.warn(
                    "cannot write the new members to {} ({}). The ensemble does not need this file",
                    dynamic,
                    e.toString());
            return false;
        }
    }

    /** Writes the members, and ignores later calls. These come from tasks that were queued earlier, with older members. */
    public synchronized boolean writeLast(String members) {
        boolean isWritten = write(members);
        isClosed = true;
        return isWritten;
    }

    /** Returns the keys for client ports that the line of this server contradicts. They would stop the next start. */
    private List<String> outdatedKeys(String text, String members) {
        String start = "server." + self.value() + "=";
        ServerLine own = members.lines()
                .filter(line -> line.startsWith(start))
                .map(line -> ServerLine.parse(self, line.substring(start.length())))
                .findFirst()
                .orElse(null);
        if (own == null) {
            return List.of();
        }
        Map<String, String> keys = new TreeMap<>();
        PropertiesText.parse(text).forEach(entry -> keys.put(entry.key(), entry.value()));
        return Stream.concat(
                        contradicted(keys, "clientPort", own.clientAddress()),
                        contradicted(keys, "secureClientPort", own.secureAddress()))
                .filter(keys::containsKey)
                .toList();
    }

    private static Stream<String> contradicted(Map<String, String> keys, String portKey, @Nullable HostPort ofLine) {
        String hostKey = portKey + "Address";
        String port = keys.get(portKey);
        if (ofLine == null || port == null) {
            return Stream.empty();
        }
        String host = keys.get(hostKey);
        boolean hostAgrees = host == null || host.equals("0.0.0.0") || host.equals(ofLine.host());
        return hostAgrees && port.equals(Integer.toString(ofLine.port()))
                ? Stream.empty()
                : Stream.of(portKey, hostKey);
    }

    /** Returns a path as a value of a property that is the same in every encoding. */
    private static String escaped(Path path) {
        return path.toString()
                .chars()
                .mapToObj(c -> c == '\\' || c > '~' ? String.format(Locale.ROOT, "\\u%04x", c) : Character.toString(c))
                .collect(Collectors.joining());
    }
}
