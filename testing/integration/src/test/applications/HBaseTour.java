import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.LocalHBaseCluster;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Get;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;
import org.apache.hadoop.hbase.master.HMaster;
import org.apache.hadoop.hbase.util.Bytes;
import synod.it.thirdparty.TestControl;

/** Two masters and a region server of Apache HBase, on local files. They lose the leader of the ensemble, and then the active master. */
public final class HBaseTour {
    private static final byte[] KEY = Bytes.toBytes("k");

    /** @param arguments the connect string */
    public static void main(String[] arguments) {
        TestControl.run(() -> run(arguments[0]));
    }

    private static void run(String servers) throws Exception {
        Configuration settings = settings(servers);
        LocalHBaseCluster hbase = new LocalHBaseCluster(settings, 2, 1);
        hbase.startup();
        HMaster active = hbase.getActiveMaster();
        Connection client = ConnectionFactory.createConnection(settings);
        createTable(client, "before");
        TestControl.done("a table");

        TestControl.killLeader();
        createTable(client, "between");
        TestControl.check("the active master", active, hbase.getActiveMaster());
        TestControl.done("a new table after the loss of the leader");

        active.stop("the tour stops it");
        TestControl.await("the next master", () -> {
            HMaster next = hbase.getActiveMaster();
            return next != null && next != active && next.isInitialized();
        });
        createTable(client, "after");
        for (String name : List.of("before", "between", "after")) {
            byte[] value = client.getTable(TableName.valueOf(name)).get(new Get(KEY)).value();
            TestControl.check("the row", name, Bytes.toString(value));
        }
        TestControl.done("all rows at the next master");
    }

    private static Configuration settings(String servers) {
        Configuration settings = HBaseConfiguration.create();
        settings.set("hbase.zookeeper.quorum", servers);
        settings.set("hbase.rootdir", Path.of("root").toUri().toString());
        settings.set("hbase.tmp.dir", Path.of("tmp").toAbsolutePath().toString());
        // Local files have no hflush.
        settings.set("hbase.unsafe.stream.capability.enforce", "false");
        settings.set("hbase.wal.provider", "filesystem");
        for (String role : List.of("master", "regionserver")) {
            settings.set("hbase." + role + ".ipc.address", "127.0.0.1");
            settings.set("hbase." + role + ".port", "0");
            settings.set("hbase." + role + ".info.port", "-1");
        }
        settings.set("hbase.master.hostname", "localhost");
        settings.set("hbase.unsafe.regionserver.hostname", "localhost");
        settings.set("hbase.master.wait.on.regionservers.maxtostart", "1");
        return settings;
    }

    /** Creates a table with one row, whose value is the name of the table. */
    private static void createTable(Connection client, String name) throws Exception {
        TableName table = TableName.valueOf(name);
        client.getAdmin()
                .createTable(TableDescriptorBuilder.newBuilder(table)
                        .setColumnFamily(ColumnFamilyDescriptorBuilder.of(KEY))
                        .build());
        client.getTable(table).put(new Put(KEY).addColumn(KEY, KEY, Bytes.toBytes(name)));
    }
}
