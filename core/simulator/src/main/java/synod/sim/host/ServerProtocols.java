package synod.sim.host;

import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchRule;
import synod.replica.zab.ZabReplicaSettings;

/** The key {@code synod.protocol} of a simulated server. It selects the process for the files on the disk. */
public abstract class ServerProtocols {
    /** The server uses only Multi-Paxos. The script of the playground then needs no code of servers with ZAB. */
    public static final ServerProtocols PAXOS = new ServerProtocols() {
        @Override
        SimProcess process(SimServer server, ServerSetup setup) {
            return new PaxosProcess(server, setup, null, null);
        }

        @Override
        void writeNext(SimServer server, ServerSetup setup, ProtocolEnd end) {
            throw SwitchRule.ALL_MEMBERS_READY.broken(server + " switches without settings for ZAB");
        }
    };

    ServerProtocols() {}

    /** Returns a server that begins with ZAB, and follows all switches. */
    public static ServerProtocols fromZab(ZabReplicaSettings settings) {
        return new BothProtocols(settings);
    }

    /** Returns a process that has not loaded its data yet. */
    abstract SimProcess process(SimServer server, ServerSetup setup);

    /** Replaces the closed files of a server by those of the next protocol. */
    abstract void writeNext(SimServer server, ServerSetup setup, ProtocolEnd end);
}
