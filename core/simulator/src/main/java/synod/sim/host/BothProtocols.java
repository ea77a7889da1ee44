package synod.sim.host;

import synod.journal.JournalSettings;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.files.NextProtocol;
import synod.replica.migration.files.ProtocolFiles;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.zab.ZabReplicaSettings;

/** Server that begins with ZAB. After a switch, the last one on its disk decides. */
final class BothProtocols extends ServerProtocols {
    private final ZabReplicaSettings zab;

    BothProtocols(ZabReplicaSettings zab) {
        this.zab = zab;
    }

    @Override
    SimProcess process(SimServer server, ServerSetup setup) {
        ProtocolSwitch since = files(server).recover();
        ServerSetup named = new ServerSetup(setup.replica(), setup.services(), journal(server, setup), this);
        return since == null || since.to() == ServerProtocol.ZAB
                ? new ZabProcess(server, named, since, zab)
                : new PaxosProcess(server, named, since, port -> zab.wayBack(since, port));
    }

    @Override
    void writeNext(SimServer server, ServerSetup setup, ProtocolEnd end) {
        NextProtocol.write(server.id, end, files(server), journal(server, setup));
    }

    private static ProtocolFiles files(SimServer server) {
        return new ProtocolFiles(server.disk(), server.disk());
    }

    /** A switch names disks, so each new journal needs its own identity. */
    private static JournalSettings journal(SimServer server, ServerSetup setup) {
        return setup.journal().withIdentity(server.machine.coin());
    }
}
