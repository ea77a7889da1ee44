package synod.feature.migration;

import java.util.List;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.config.ConfigurationValues;
import synod.server.config.Key;
import synod.server.config.KeyGroup;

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

    private MigrationKeys() {}

    private static Boolean read(ConfigurationValues values, KeyGroup.Basics basics) {
        if (basics.protocol() == ServerProtocol.ZAB) {
            checkZab(values, basics);
        }
        return values.get(IMPORT) == Import.AUTO;
    }

    /** Reports the settings with which the other members would expect behaviour that Synod has with no protocol. */
    private static void checkZab(ConfigurationValues values, KeyGroup.Basics basics) {
        if (basics.isAlone()) {
            values.problem(
                    "synod.protocol=zab needs an ensemble: add the server lines of all members. A single voter needs its line and standaloneEnabled=false");
            return;
        }
        if (values.find("observerMasterPort") != null) {
            values.problem(
                    "observerMasterPort does not work with synod.protocol=zab: remove it on all servers, so that observers connect to the leader");
        }
        if (values.find("oraclePath") != null) {
            values.problem(
                    "oraclePath does not work with synod.protocol=zab: add a third voter, and remove it on all servers");
        }
        if ("true".equalsIgnoreCase(values.text("multiAddress.enabled", "false").strip())) {
            values.problem("multiAddress.enabled does not work with synod.protocol=zab: give each server one address,"
                    + " and remove it on all servers");
        }
    }
}
