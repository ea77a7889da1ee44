package synod.server.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.server.config.PropertiesText;

/**
 * An Apache ZooKeeper that is configured on this machine. It need not run.
 *
 * @param logDirectory {@code dataDirectory} if the file names none
 * @param clientPort empty if the file names none
 */
public record ApacheInstallation(Path config, Path dataDirectory, Path logDirectory, String clientPort) {
    /** The script {@code postinst} of the package looks at the same files. */
    public static final List<Path> USUAL_FILES = List.of(
            Path.of("/etc/zookeeper/conf/zoo.cfg"),
            Path.of("/etc/zookeeper/zoo.cfg"),
            Path.of("/opt/zookeeper/conf/zoo.cfg"));

    /** Returns those of the readable files that name another data directory than {@code own}. */
    public static List<ApacheInstallation> besides(Path own, List<Path> files) throws IOException {
        return select(own, files, false);
    }

    /** Returns those of the readable files that name this data directory. */
    public static List<ApacheInstallation> on(Path data, List<Path> files) throws IOException {
        return select(data, files, true);
    }

    private static List<ApacheInstallation> select(Path own, List<Path> files, boolean wantsOwn) throws IOException {
        List<ApacheInstallation> found = new ArrayList<>();
        for (Path file : files.stream().filter(Files::isReadable).toList()) {
            Map<String, String> keys = new HashMap<>();
            PropertiesText.parse(PropertiesText.read(file))
                    .forEach(entry -> keys.put(entry.key(), entry.value().strip()));
            Path data = Path.of(keys.getOrDefault("dataDir", ""));
            if (data.isAbsolute() && isSame(data, own) == wantsOwn) {
                String logs = keys.getOrDefault("dataLogDir", "");
                found.add(new ApacheInstallation(
                        file, data, logs.isEmpty() ? data : Path.of(logs), keys.getOrDefault("clientPort", "")));
            }
        }
        return found;
    }

    private static boolean isSame(Path one, Path other) throws IOException {
        return one.equals(other) || (Files.exists(one) && Files.exists(other) && Files.isSameFile(one, other));
    }
}
