package synod.it.zab;

import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** Loads a data directory with the ZooKeeper release of its class loader, and returns the values of {@link StateFacts}. */
public final class ApacheLoader {
    private ApacheLoader() {}

    /** Uses only types of the JDK, because the caller has other classes of ZooKeeper. */
    public static Map<String, String> load(File directory) throws IOException, KeeperException {
        ZKDatabase database = new ZKDatabase(new FileTxnSnapLog(directory, directory));
        try {
            Map<String, String> values = new HashMap<>(Map.of("last zxid", "" + database.loadDataBase()));
            database.getSessionWithTimeOuts().forEach((id, timeout) -> values.put(id + " session", "" + timeout));
            describe(database, "", values);
            return values;
        } finally {
            database.close();
        }
    }

    private static void describe(ZKDatabase database, String path, Map<String, String> values) throws KeeperException {
        StatPersisted stat = database.getNode(path).stat;
        values.put(path + " data", Arrays.toString(database.getData(path, new Stat(), null)));
        values.put(path + " stat", Arrays.toString(new long[] {
            stat.getCzxid(),
            stat.getMzxid(),
            stat.getCtime(),
            stat.getMtime(),
            stat.getVersion(),
            stat.getAversion(),
            stat.getEphemeralOwner()
        }));
        values.put(path + " cversion", "" + stat.getCversion());
        values.put(path + " pzxid", "" + stat.getPzxid());
        values.put(path + " acl", aclOf(database, path));
        for (String child : database.getChildren(path, null, null)) {
            describe(database, path + "/" + child, values);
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
