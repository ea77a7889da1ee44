package synod.feature.doctor;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import synod.feature.doctor.CheckedMachine.PortOwner;
import synod.feature.doctor.CheckedMachine.PortProbe;
import synod.feature.doctor.CheckedMachine.Reach;
import synod.kernel.HostPort;
import synod.replica.members.list.ServerLine;
import synod.server.config.OwnPort;
import synod.server.files.ShellWord;

/** Checks of names, of this server's ports, and of the paths to the other servers. */
record NetworkChecks(ServerSetup setup, ProcessState process, CheckedMachine machine, List<DoctorFinding> findings) {
    private static final int PORTS_TO_TRY = 100;

    /** Returns for the number of each other server whether this one can connect to it. */
    SortedMap<String, Boolean> run() {
        SortedMap<String, Boolean> reached = new TreeMap<>();
        SortedMap<String, List<String>> votersByHost = new TreeMap<>();
        boolean hasRemotePeer = false;
        for (ServerLine line : setup.servers().servers()) {
            String number = Integer.toString(line.id().value());
            List<InetAddress> addresses = machine.addresses(line.peerAddress().host());
            ServerLine own = setup.own();
            if (own == null || !line.id().equals(own.id())) {
                hasRemotePeer |= addresses.stream().anyMatch(address -> !address.isLoopbackAddress());
                reached.put(number, checkPeer(line, addresses));
            }
            if (!line.isObserver() && !addresses.isEmpty()) {
                InetAddress first = addresses.get(0);
                votersByHost
                        .computeIfAbsent(
                                machine.isOwn(first) ? "this machine" : first.getHostAddress(),
                                host -> new ArrayList<>())
                        .add(number);
            }
        }
        votersByHost.forEach((host, voters) -> {
            if (voters.size() > 1) {
                findings.add(sharedHost(voters, host));
            }
        });
        for (OwnPort port : setup.ports()) {
            checkOwn(port, hasRemotePeer);
        }
        return reached;
    }

    static DoctorFinding sharedHost(List<String> voters, String host) {
        return FindingKind.SHARED_HOST.of(
                "The voters " + String.join(", ", voters) + " are on " + host + ".",
                "This is fine for tests. In production, give each voter its own machine, and change its server.N entry on all servers.",
                voters.stream()
                        .skip(1)
                        .map(voter -> Fix.set("server." + voter, "HOST-" + voter + ":2888:3888"))
                        .toArray(Fix[]::new));
    }

    private boolean checkPeer(ServerLine line, List<InetAddress> addresses) {
        String server = "server " + line.id().value();
        String host = line.peerAddress().host();
        if (addresses.isEmpty()) {
            findings.add(unknown(FindingKind.UNKNOWN_NAME, host, "The name " + host + " of " + server));
            return false;
        }
        // One address of each IP version is usual.
        long version4 = addresses.stream()
                .distinct()
                .filter(Inet4Address.class::isInstance)
                .count();
        if (version4 > 1 || addresses.stream().distinct().count() - version4 > 1) {
            findings.add(FindingKind.SEVERAL_ADDRESSES.of(
                    "The name " + host + " of " + server + " has the addresses "
                            + addresses.stream()
                                    .map(InetAddress::getHostAddress)
                                    .collect(Collectors.joining(", ")) + ".",
                    "Use a name of this one server, in the files of all servers.",
                    Fix.set(
                            "server." + line.id().value(),
                            line.value().replaceFirst("^\\[[^]]*]|^[^:]*", "ITS-OWN-NAME"))));
        }
        // With ZAB, only the leader listens on the first port.
        HostPort target = setup.hasZooKeeperPeers() ? line.electionAddress() : line.peerAddress();
        boolean isRefused = false;
        for (InetAddress address : addresses) {
            PortProbe probe = machine.probe(new InetSocketAddress(address, target.port()));
            if (probe.reach() == Reach.OPEN) {
                checkRoundTrip(server, probe.nanos() / 1_000_000);
                return true;
            }
            isRefused |= probe.reach() == Reach.REFUSED;
        }
        findings.add(
                isRefused
                        ? FindingKind.PEER_REFUSES.of(
                                "The port " + target + " of " + server + " refuses connections.",
                                "Start the server on " + host + ".",
                                Fix.run("synod server ZOO.CFG"))
                        : FindingKind.PEER_SILENT.of(
                                "The port " + target + " of " + server + " cannot be reached.",
                                "Check the network. Open the port on " + host + ", for example with ufw.",
                                Fix.run("sudo ufw allow " + target.port() + "/tcp")));
        return false;
    }

    private void checkRoundTrip(String server, long millis) {
        long lease = setup.number("synod.electionTimeoutMillis") * 2 / 3;
        if ("lease".equalsIgnoreCase(setup.settings().get("synod.reads")) && millis > lease) {
            findings.add(FindingKind.LONG_ROUND_TRIP.of(
                    "A round trip to " + server + " takes " + millis + " ms, and a leader lease lasts " + lease
                            + " ms.",
                    "Nothing fails because of this. If reads must be fast, raise the timeout on all servers. Failover then takes longer.",
                    Fix.set("synod.electionTimeoutMillis", Math.max(1_500, (millis * 3 / 100 + 1) * 100))));
        }
    }

    private static DoctorFinding unknown(FindingKind kind, String host, String subject) {
        return kind.of(
                subject + " does not resolve.",
                "Correct the name, or add it to the DNS or to /etc/hosts.",
                Fix.run("echo " + ShellWord.of("ADDRESS " + host) + " | sudo tee -a /etc/hosts"));
    }

    private void checkOwn(OwnPort port, boolean hasRemotePeer) {
        String host = port.address().host();
        boolean isForPeers = port.key().startsWith("server.");
        Fix everywhere = isForPeers ? Fix.set("quorumListenOnAllIPs", true) : Fix.set(addressKey(port), "0.0.0.0");
        InetSocketAddress address = new InetSocketAddress(port.address().port());
        if (!host.isEmpty()) {
            List<InetAddress> known = machine.addresses(host);
            if (known.isEmpty()) {
                findings.add(unknown(FindingKind.UNKNOWN_OWN_NAME, host, "The name " + host + " of this server"));
                return;
            }
            InetAddress first = known.get(0);
            if (!machine.isOwn(first)) {
                findings.add(FindingKind.FOREIGN_ADDRESS.of(
                        "This machine does not have the address " + first.getHostAddress() + " of "
                                + (isForPeers ? port.key() : addressKey(port)) + ".",
                        (isForPeers ? "Check myid. " : "")
                                + "If a router forwards this address, listen on all addresses.",
                        everywhere));
                return;
            }
            if (isForPeers && hasRemotePeer && first.isLoopbackAddress()) {
                findings.add(FindingKind.LOOPBACK_NAME.of(
                        "The name " + host + " of this server resolves to " + first.getHostAddress() + " here.",
                        "Remove it from the loopback line of /etc/hosts, or listen on all addresses.",
                        everywhere));
            }
            address = new InetSocketAddress(first, port.address().port());
        }
        checkFree(port, address);
    }

    private static String addressKey(OwnPort port) {
        return switch (port.key()) {
            case "admin.serverPort" -> "admin.serverAddress";
            case "metricsProvider.httpPort" -> "metricsProvider.httpHost";
            case "synod.locks.port", "synod.locks.dnsPort" -> "synod.locks.address";
            default -> port.key() + "Address";
        };
    }

    private void checkFree(OwnPort port, InetSocketAddress address) {
        // A running server has the ports that it needs. The others it can only have missed at its start.
        if (address.getPort() == 0 || (process.isRunning() && port.isNeeded())) {
            return;
        }
        PortOwner owner = machine.owner(address);
        if (owner == null || (process.isRunning() && (owner.pid() == 0 || owner.pid() == process.pid()))) {
            return;
        }
        int free = freePort(address);
        String line = setup.text(port.key());
        boolean isInLine = port.key().startsWith("server.");
        findings.add((port.isNeeded() ? FindingKind.PORT_TAKEN : FindingKind.HTTP_PORT_TAKEN)
                .of(
                        "Port " + address.getPort() + " of " + port.key()
                                + (owner.pid() == 0
                                        ? " is not available: " + owner.command() + "."
                                        : " is used by process " + owner.pid() + " (" + owner.command() + ")."),
                        advice(owner, address) + (isInLine ? " in the files of all servers." : "."),
                        Fix.set(
                                port.key(),
                                isInLine
                                        ? line.replaceFirst("(?<=[:;])" + address.getPort() + "\\b", "" + free)
                                        : free)));
    }

    private static String advice(PortOwner owner, InetSocketAddress address) {
        if (owner.pid() != 0) {
            return "Stop that process, or use another port";
        }
        return address.getPort() < 1024
                ? "Ports below 1024 are privileged. Use another port"
                : "Stop the process that \"sudo ss -ltnp\" names, or use another port";
    }

    private int freePort(InetSocketAddress taken) {
        int first = taken.getPort() < 1024 || taken.getPort() > 0xffff - PORTS_TO_TRY ? 12_000 : taken.getPort() + 1;
        for (int port = first; port < first + PORTS_TO_TRY; port++) {
            if (machine.owner(new InetSocketAddress(taken.getAddress(), port)) == null) {
                return port;
            }
        }
        return first;
    }
}
