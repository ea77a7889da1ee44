package synod.cli.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.InetAddress;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.client.Servers;
import synod.server.files.DurableFile;

/**
 * A running {@code synod ensemble} of this user, as other commands find it. The ensemble describes itself in a file that only the
 * user can read, and locks the file. Commands ignore a file without a lock, because another program can have the ports by then.
 *
 * @param servers the client ports, as HOST:PORT
 * @param admins the admin ports that accept the token; empty if the user has configured them
 * @param isLoopback true if only this machine can connect
 */
public record LocalEnsemble(
        List<String> servers, List<String> admins, Path tokenFile, String token, boolean isLoopback) {
    private static final int MAX_BYTES = 1 << 16;

    /** Returns the ensemble that has all these client ports. */
    public static Optional<LocalEnsemble> withServers(Servers named) {
        List<String> wanted =
                named.all().stream().map(server -> numeric(server.toString())).toList();
        return running()
                .filter(ensemble -> ensemble.servers.containsAll(wanted))
                .findFirst();
    }

    /** Returns the ensemble that has this admin port. */
    public static Optional<LocalEnsemble> withAdmin(String address) {
        String wanted = numeric(address.replaceFirst("^http://", ""));
        return running().filter(ensemble -> ensemble.admins.contains(wanted)).findFirst();
    }

    private static String numeric(String address) {
        return address.replaceFirst(
                "^localhost:", InetAddress.getLoopbackAddress().getHostAddress() + ":");
    }

    private static Path folder() {
        return StateFolder.path().resolve("ensembles");
    }

    private static Stream<LocalEnsemble> running() {
        String[] names;
        try {
            names = folder().toFile().list();
        } catch (InvalidPathException e) {
            // The locale cannot express the home directory, as under cron. No command needs it otherwise.
            return Stream.empty();
        }
        return Arrays.stream(names == null ? new String[0] : names)
                .map(name -> read(folder().resolve(name)))
                .filter(Objects::nonNull);
    }

    private static @Nullable LocalEnsemble read(Path file) {
        Properties fields = new Properties();
        try (FileChannel channel = FileChannel.open(file)) {
            if (channel.tryLock(0, Long.MAX_VALUE, true) != null) {
                return null;
            }
            byte[] text = Channels.newInputStream(channel).readNBytes(MAX_BYTES);
            fields.load(new StringReader(new String(text, StandardCharsets.UTF_8)));
        } catch (IOException e) {
            // The ensemble has just stopped, or the file belongs to another user.
            return null;
        }
        return new LocalEnsemble(
                list(fields, "servers"),
                list(fields, "admins"),
                Path.of(fields.getProperty("tokenFile", "")),
                fields.getProperty("token", ""),
                Boolean.parseBoolean(fields.getProperty("loopback")));
    }

    private static List<String> list(Properties fields, String name) {
        String text = fields.getProperty(name, "");
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

    /** Lets other processes find this ensemble, until the result is closed or this process ends. */
    public Closeable announce() throws IOException {
        Properties fields = new Properties();
        fields.setProperty("servers", String.join(",", servers));
        fields.setProperty("admins", String.join(",", admins));
        fields.setProperty("tokenFile", tokenFile.toString());
        fields.setProperty("token", token);
        fields.setProperty("loopback", Boolean.toString(isLoopback));
        StringWriter text = new StringWriter();
        fields.store(text, "Written by synod ensemble");
        Path file = Files.createDirectories(folder()).resolve(servers.get(0).replaceAll("[^\\w.]", "-"));
        DurableFile.secret(file).replace(text.toString());
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        channel.lock();
        return () -> {
            try (channel) {
                Files.deleteIfExists(file);
            }
        };
    }

    @Override
    public String toString() {
        return "the ensemble at " + String.join(",", servers);
    }
}
