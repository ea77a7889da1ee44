package synod.feature.migration;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.config.ConfigurationValues;
import synod.server.config.Key;
import synod.server.config.KeyGroup;
import synod.service.zookeeper.ReadMode;

/** The configuration key for ZooKeeper's data at the first start, and the checks of a server that uses ZAB. */
public final class MigrationKeys {
    private enum Import {
        /** The server does not start. */
        NO,
        /** The server imports the data. */
        AUTO
    }

    private static final Key<Import> IMPORT = Key.choice(
            "synod.import", Import.NO, "`auto`: a standalone server imports the data of ZooKeeper at its first start");

    /** The key. True if a server alone may import the data of ZooKeeper in its folder. */
    public static final KeyGroup<Boolean> GROUP = new KeyGroup<>(List.of(IMPORT), MigrationKeys::read);

    /** Settings that must not be true with ZAB, with the reasons. */
    private static final SortedMap<String, String> NOT_WITH_ZAB = new TreeMap<>(Map.of(
            "localSessionsEnabled",
            "remove it on all servers",
            "readonlymode.enabled",
            "remove it on this server",
            "multiAddress.enabled",
            "give each server one address, and remove it on all servers"));

    private MigrationKeys() {}

    private static Boolean read(ConfigurationValues values, KeyGroup.Basics basics) {
        if (basics.protocol() == ServerProtocol.ZAB) {
            checkZab(values, basics);
        }
        return values.get(IMPORT) == Import.AUTO;
    }

    /** Reports the settings that do not work with ZooKeeper's protocol. */
    private static void checkZab(ConfigurationValues values, KeyGroup.Basics basics) {
        if (basics.isAlone()) {
            values.problem("synod.protocol=zab needs an ensemble: add the server lines of all members");
            return;
        }
        if (basics.reads() != ReadMode.LOCAL) {
            values.problem("synod.reads must be local with synod.protocol=zab: its leaders have no leases");
        }
        if (values.find("synod.locks.port") != null) {
            values.problem("synod.locks.port does not work with synod.protocol=zab: ZooKeeper's protocol has no locks");
        }
        if (values.find("observerMasterPort") != null) {
            values.problem(
                    "observerMasterPort does not work with synod.protocol=zab: remove it on all servers, so that observers connect to the leader");
        }
        if (values.find("oraclePath") != null) {
            values.problem(
                    "oraclePath does not work with synod.protocol=zab: add a third voter, and remove it on all servers");
        }
        for (Map.Entry<String, String> refused : NOT_WITH_ZAB.entrySet()) {
            if ("true".equalsIgnoreCase(values.text(refused.getKey(), "false").strip())) {
                values.problem(refused.getKey() + " does not work with synod.protocol=zab: " + refused.getValue());
            }
        }
    }
}
