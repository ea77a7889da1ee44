package synod.service.capacity;

import java.util.List;
import java.util.Set;
import synod.kernel.SectionLoader;
import synod.replica.log.ClientSide;
import synod.replica.log.Service;
import synod.replica.log.ServiceContext;
import synod.service.zookeeper.clients.ZooKeeperService;

/** The limit of the replicated state: the state in {@link VoterCapacities}, and each server's part in {@link CapacityAnnouncer}. */
public final class CapacityService implements Service<VoterCapacities> {
    /** The id of the service in the log and in snapshots. */
    public static final int ID = 18;

    private final ZooKeeperService zookeeper;

    /** @param zookeeper counts the memory of all services */
    public CapacityService(ZooKeeperService zookeeper) {
        this.zookeeper = zookeeper;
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
    public void onLoaded(VoterCapacities capacities) {
        zookeeper.state().memory().limitBy(capacities::smallest);
        zookeeper.state().memory().showCapacities(capacities.all());
    }

    @Override
    public ClientSide clientSide(VoterCapacities capacities, ServiceContext context) {
        return new CapacityAnnouncer(zookeeper.loans(), zookeeper.state().memory(), capacities, context);
    }

    /** The voters announce their capacities again. */
    @Override
    public boolean isUnwritten(VoterCapacities capacities) {
        return true;
    }

    /** The voters announce their capacities again after a return to Multi-Paxos. */
    @Override
    public List<String> obstaclesToZab(VoterCapacities capacities, Set<String> dropped) {
        return List.of();
    }
}
