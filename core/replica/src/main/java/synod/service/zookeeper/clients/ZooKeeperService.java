package synod.service.zookeeper.clients;

import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.SectionLoader;
import synod.replica.log.ClientPort;
import synod.replica.log.CommandLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.StateMemory;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperLoader;
import synod.service.zookeeper.session.LocalSessions;
import synod.service.zookeeper.session.SessionSecrets;
import synod.service.zookeeper.tree.Tree;

/** ZooKeeper: znodes, sessions and watches. */
public final class ZooKeeperService implements Service<ZooKeeperCommands> {
    private final ZooKeeperSettings settings;
    private final Supplier<StateMemory.Others> others;
    private @Nullable ZooKeeperLoader latest;

    public ZooKeeperService(ZooKeeperSettings settings) {
        this(settings, () -> StateMemory.Others.NONE);
    }

    /** Creates the service for a server whose memory it shares with others. */
    public ZooKeeperService(ZooKeeperSettings settings, Supplier<StateMemory.Others> others) {
        this.others = others;
        this.settings = settings;
    }

    @Override
    public int id() {
        return ZOOKEEPER;
    }

    @Override
    public SectionLoader<ZooKeeperCommands> loader() {
        latest = new ZooKeeperLoader(settings.sessionSecret());
        latest.shareMemoryWith(others);
        return latest;
    }

    /** Returns the tree of the latest loader, as far as it is loaded. Only its size may be used. */
    public Tree partialTree() {
        return Objects.requireNonNull(latest).partialTree();
    }

    @Override
    public ZooKeeperClients clientSide(ZooKeeperCommands state, CommandLog log, ClientPort port, ServerStart start) {
        LocalSessions locals =
                new LocalSessions(start.self().value(), start.wallMillis(), start.coin(), settings.tickNanos());
        return new ZooKeeperClients(settings, state, locals, new SessionSecrets(start.key()), log, port, start.now());
    }
}
