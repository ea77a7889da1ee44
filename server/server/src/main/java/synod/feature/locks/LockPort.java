package synod.feature.locks;

import java.io.IOException;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.feature.FeatureContext;
import synod.server.config.ConfigurationException;
import synod.server.config.ServerConfiguration;
import synod.server.gateway.ServiceGateway;
import synod.server.loop.NodeView;
import synod.server.net.ConnectionBudget;
import synod.server.net.ConnectionBudget.Port;
import synod.server.net.PortProbe;
import synod.server.process.Background;
import synod.service.locks.master.LockService;

/** The port of the lock service. Its gateway is in a library of its own, which a server without this port does not load. */
final class LockPort implements AutoCloseable {
    private static final long REFRESH_MILLIS = 100;

    private final ServiceGateway gateway;
    private final Background lookups = new Background("synod-dns-lookups");
    private @Nullable DnsResponder dns;
    private int number;

    private LockPort(ServiceGateway gateway) {
        this.gateway = gateway;
    }

    /**
     * Opens the port, before the node starts.
     *
     * @throws IOException if the address is in use
     */
    static LockPort open(LockSettings settings, FeatureContext context, ServiceGateway gateway) throws IOException {
        context.host().connect(LockService.ID, gateway);
        LockPort port = new LockPort(gateway);
        try {
            port.start(settings, context);
        } catch (IOException e) {
            port.close();
            throw e;
        }
        return port;
    }

    /** Fails as {@link #open} would, and leaves nothing open. */
    static void rehearse(LockSettings settings, ServiceGateway gateway) throws IOException {
        gateway.close();
        try (PortProbe probe = new PortProbe()) {
            probe.bind(settings.address(), "on " + settings.address() + ", the address of synod.locks.port");
            if (settings.dns() != null) {
                probe.bindWithUdp(settings.dns(), "on " + settings.dns() + ", the address of synod.locks.dnsPort");
            }
        }
    }

    /** @throws ConfigurationException if the library with the gateway is missing */
    static ServiceGateway installedGateway() {
        for (ServiceGateway gateway : ServiceLoader.load(ServiceGateway.class)) {
            if (gateway.service() == LockService.ID) {
                return gateway;
            }
        }
        throw new ConfigurationException(
                "synod.locks.port needs the library lock-gateway on the class path: add its jar, or remove the line");
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The task ends with the event loop.
    private void start(LockSettings settings, FeatureContext context) throws IOException {
        ServerConfiguration configuration = context.configuration();
        ConnectionBudget connections = context.connections();
        NodeView node = context.node();
        CellView view = new CellView(settings, node, lookups, context.sockets().loop());
        number = gateway.open(
                new ServiceGateway.Settings(
                        settings.address(),
                        context.security().clients(),
                        context.security().logins(),
                        configuration.transport(),
                        configuration.rules(),
                        settings.cell(),
                        view::master,
                        () -> view.servers().stream().map(CellServer::locks).toList(),
                        connections.quota(Port.LOCKS),
                        configuration.memory()),
                node);
        node.ownPorts().onLockPortOpen(number);
        node.follow(REFRESH_MILLIS, node::portsVersion, () -> view.refresh(number));
        if (settings.dns() != null) {
            context.sockets().every(1, TimeUnit.SECONDS, () -> view.refresh(number));
            dns = new DnsResponder(
                    settings.dns(),
                    settings.cell(),
                    view::servers,
                    connections.quota(Port.DNS),
                    configuration.transport());
        }
    }

    /** Returns null if the server has no DNS port. */
    @Nullable
    DnsResponder dns() {
        return dns;
    }

    /** Returns the ports, for a log line. */
    String describe() {
        return "locks on port " + number + (dns == null ? "" : " and DNS on port " + dns.port());
    }

    @Override
    public void close() {
        if (dns != null) {
            dns.close();
        }
        lookups.close();
        gateway.close();
    }
}
