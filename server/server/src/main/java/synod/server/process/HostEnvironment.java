package synod.server.process;

import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import synod.journal.Disk;
import synod.kernel.HostPort;
import synod.replica.Services;
import synod.service.zookeeper.ZooKeeperSettings;

/**
 * Disks and wall clock of the machine, and the services. Tests of whole servers replace them to inject faults, or to add a service.
 *
 * @param disks receives each opened folder and returns the disk to use instead; called from any thread
 * @param wallMillis returns milliseconds since 1970; only for times that clients see
 * @param services creates the services without data, each time that a node loads its data
 * @param peerAddress receives the address of the server's own line, and returns the address on which it listens for peers with
 *     Multi-Paxos. They differ if a relay has the first one
 */
public record HostEnvironment(
        UnaryOperator<Disk> disks,
        LongSupplier wallMillis,
        Function<ZooKeeperSettings, Services> services,
        UnaryOperator<HostPort> peerAddress) {
    /** Creates an environment with the services of this release. */
    public HostEnvironment(UnaryOperator<Disk> disks, LongSupplier wallMillis) {
        this(disks, wallMillis, Services::all, address -> address);
    }

    /** Returns the real disks and the real clock. */
    public static HostEnvironment real() {
        return new HostEnvironment(disk -> disk, System::currentTimeMillis);
    }

    /** Returns the same environment with other services. */
    public HostEnvironment withServices(Function<ZooKeeperSettings, Services> others) {
        return new HostEnvironment(disks, wallMillis, others, peerAddress);
    }

    /** Returns the same environment for a server that listens for its peers on this address, behind a relay. */
    public HostEnvironment withPeerAddress(HostPort address) {
        return new HostEnvironment(disks, wallMillis, services, own -> address);
    }
}
