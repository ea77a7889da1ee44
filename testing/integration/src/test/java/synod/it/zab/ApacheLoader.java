package synod.it.zab;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** A program that loads a data directory with the ZooKeeper release on its class path, and prints the lines of {@link StateFacts}. */
public final class ApacheLoader {
    private ApacheLoader() {}

    /** @param arguments the data directory, and the file to write */
    public static void main(String[] arguments) throws IOException, KeeperException {
        File directory = new File(arguments[0]);
        ZKDatabase database = new ZKDatabase(new FileTxnSnapLog(directory, directory));
        List<String> lines = new ArrayList<>(List.of("last zxid=" + database.loadDataBase()));
        database.getSessionWithTimeOuts().forEach((id, timeout) -> lines.add(id + " session=" + timeout));
        describe(database, "", lines);
        Files.write(Path.of(arguments[1]), lines);
    }

    private static void describe(ZKDatabase database, String path, List<String> lines) throws KeeperException {
        StatPersisted stat = database.getNode(path).stat;
        lines.add(path + " data=" + Arrays.toString(database.getData(path, new Stat(), null)));
        lines.add(path + " stat="
                + Arrays.toString(new long[] {
                    stat.getCzxid(),
                    stat.getMzxid(),
                    stat.getCtime(),
                    stat.getMtime(),
                    stat.getVersion(),
                    stat.getAversion(),
                    stat.getEphemeralOwner()
                }));
        lines.add(path + " cversion=" + stat.getCversion());
        lines.add(path + " pzxid=" + stat.getPzxid());
        lines.add(path + " acl=" + aclOf(database, path));
        for (String child : database.getChildren(path, null, null)) {
            describe(database, path + "/" + child, lines);
        }
    }

    private static String aclOf(ZKDatabase database, String path) throws KeeperException {
        try {
            return database.getACL(path, new Stat()).stream()
                    .map(entry -> entry.getPerms() + ":" + entry.getId().getScheme() + ":"
                            + entry.getId().getId())
                    .toList()
                    .toString();
        } catch (RuntimeException e) {
            // The comparison reports it, together with the other differences.
            return e.toString();
        }
    }
}
