package synod.lab.play;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.log.CloseReason;
import synod.replica.paxos.PaxosReplica;
import synod.sim.disk.SimDisk;
import synod.sim.host.Machine;
import synod.sim.host.Peers;
import synod.sim.host.ServerOwner;
import synod.sim.host.ServerSetup;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;
import synod.sim.host.Timeline;

/** A {@link SimServer} as one process of a scenario. Its work takes no time. The scenario carries its messages and gives it its ticks. */
abstract class LabServer implements ServerOwner, Peers {
    final ReplicaSettings settings;

    /** Has only the work of the present step, so its time stands still. */
    private final Timeline work = new Timeline();

    private final SimServer server;
    private long now;

    LabServer(ReplicaSettings settings, SimDisk disk, LongSupplier coins) {
        this.settings = settings;
        Machine machine = new Machine() {
            @Override
            public long nanos() {
                return now;
            }

            @Override
            public long wallMillis() {
                return wallMillisAt(now);
            }

            @Override
            public long coin() {
                return coins.getAsLong();
            }

            @Override
            public SimDisk newDisk() {
                return disk;
            }

            @Override
            public boolean hasTimer() {
                return false;
            }
        };
        this.server = new SimServer(settings.self(), work, machine, this, this);
    }

    /** Returns the wall clock at a time of the scenario. */
    abstract long wallMillisAt(long nanos);

    /** The replica has written frames to a connection. */
    abstract void onFrames(long connection, Bytes frames);

    /** The replica has closed a connection. */
    abstract void onConnectionClosed(long connection);

    /** Loads the disk. The constructor of the subclass calls this at its end. */
    final void start(long nanos) {
        now = nanos;
        server.start();
    }

    final PaxosReplica replica() {
        return Objects.requireNonNull(server.replica(), "the server is down");
    }

    /** Runs a turn with one input, and then the turns for the answers of the disk. */
    final void run(long nanos, Consumer<PaxosReplica> input) {
        now = nanos;
        server.input(input);
        work.runUntil(0);
    }

    /** Opens the server's end of a connection. */
    final void attach(long number) {
        server.attach(new SimConnection() {
            @Override
            public long connection() {
                return number;
            }

            @Override
            public void receive(Bytes frames, long connection) {
                onFrames(connection, frames);
            }

            @Override
            public void closedByServer(long connection, CloseReason reason) {
                onConnectionClosed(connection);
            }

            @Override
            public void onClosed(String why) {
                onConnectionClosed(number);
            }
        });
    }

    @Override
    public final ServerSetup setup(SimServer starting) {
        return ServerSetup.of(settings, JournalSettings.tiny());
    }

    @Override
    public final void relink(SimServer from, NodeId peer) {
        // The scenario decides which messages arrive.
    }

    /** Returns the time of the next tick. */
    public final long deadline() {
        return replica().deadline();
    }
}
