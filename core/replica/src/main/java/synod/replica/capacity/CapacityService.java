package synod.replica.capacity;

import synod.kernel.SectionLoader;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;

/** The limit of the replicated state: the state in {@link VoterCapacities}, and each server's part in {@link CapacityAnnouncer}. */
public final class CapacityService implements Service<VoterCapacities> {
    /** The id of the service in the log and in snapshots. */
    public static final int ID = 18;

    private final long ownBytes;

    /** @param ownBytes the replicated state that this server can hold */
    public CapacityService(long ownBytes) {
        this.ownBytes = ownBytes;
    }

    @Override
    public int id() {
        return ID;
    }

    @Override
    public SectionLoader<VoterCapacities> loader() {
        return new VoterCapacities().loader();
    }

    @Override
    public ClientSide clientSide(VoterCapacities state, CommandLog log, ClientPort port, ServerStart start) {
        return new CapacityAnnouncer(start.self(), ownBytes, state, log);
    }
}
