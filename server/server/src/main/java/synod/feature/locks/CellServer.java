package synod.feature.locks;

import java.net.InetAddress;
import java.util.List;
import synod.kernel.HostPort;

/**
 * A server of a cell, as DNS publishes it.
 *
 * @param id the number of the server
 * @param locks its host and its lock port
 * @param addresses the IP addresses of the host; empty if its name is unknown
 */
public record CellServer(int id, HostPort locks, List<InetAddress> addresses, boolean isMaster) {}
