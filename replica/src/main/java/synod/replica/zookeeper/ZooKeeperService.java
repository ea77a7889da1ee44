package synod.replica.zookeeper;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.SectionLoader;
import synod.replica.log.ClientPort;
import synod.replica.log.CommandLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.session.LocalSessions;
import synod.tree.Tree;

/** ZooKeeper: znodes, sessions and watches. */
public final class ZooKeeperService implements Service<ZooKeeperCommands> {
    private final ZooKeeperSettings settings;
    private @Nullable ZooKeeperLoader latest;

    public ZooKeeperService(ZooKeeperSettings settings) {
        this.settings = settings;
    }

    @Override
    public int id() {
        return ZOOKEEPER;
    }

    @Override
    public SectionLoader<ZooKeeperCommands> loader() {
        latest = new ZooKeeperLoader(settings.sessionSecret());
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
        return new ZooKeeperClients(settings, state, locals, log, port, start.now());
    }
}
