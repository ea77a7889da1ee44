package synod.feature.migration;

import java.util.List;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.config.ConfigurationValues;
import synod.server.config.Key;
import synod.server.config.KeyGroup;

/** The configuration keys for ZooKeeper's data at the first start, and the checks of a server that uses ZAB. */
public final class MigrationKeys {
    private enum Import {
        /** The server does not start. */
        NO,
        /** The server imports the data. */
        AUTO
    }

    private static final Key<Import> IMPORT = Key.choice(
            "synod.import", Import.NO, "`auto`: a standalone server imports the data of ZooKeeper at its first start");

    private static final Key<Boolean> ACCEPTS_LOSS = Key.flag(
            "synod.import.acceptLoss",
            false,
            "`true`: a standalone server or a single voter takes the data of ZooKeeper although its transaction log is truncated");

    /** @param imports true if a server alone may import the data of ZooKeeper in its folder */
    record Settings(boolean imports, LossPolicy onLoss) {}

    static final KeyGroup<Settings> GROUP = new KeyGroup<>(List.of(IMPORT, ACCEPTS_LOSS), MigrationKeys::read);

    private MigrationKeys() {}

    private static Settings read(ConfigurationValues values, KeyGroup.Basics basics) {
        if (basics.protocol() == ServerProtocol.ZAB) {
            checkZab(values, basics);
        }
        return new Settings(
                values.get(IMPORT) == Import.AUTO,
                LossPolicy.unless(values.get(ACCEPTS_LOSS), "set synod.import.acceptLoss=true"));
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
