package synod.service.zookeeper.clients;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.SectionLoader;
import synod.replica.log.ClientPort;
import synod.replica.log.CommandLog;
import synod.replica.log.ServerStart;
import synod.replica.log.Service;
import synod.service.zookeeper.PoolLoans;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperLoader;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.LocalSessions;
import synod.service.zookeeper.session.SessionSecrets;
import synod.service.zookeeper.tree.Tree;

/**
 * ZooKeeper: znodes, sessions and watches, during one start of a server. It is the only service of both protocols, and each {@link
 * Service} builds on it: they share its client port, its memory and its znodes.
 */
public final class ZooKeeperService {
    private final ZooKeeperSettings settings;
    private final PoolLoans loans;
    private @Nullable ZooKeeperLoader latest;
    private @Nullable ZooKeeperCommands loaded;

    public ZooKeeperService(ZooKeeperSettings settings) {
        this.settings = settings;
        this.loans = new PoolLoans(settings.limits());
    }

    /** Returns the memory that this server's clients have borrowed from the replicated state. */
    public PoolLoans loans() {
        return loans;
    }

    public ZooKeeperSettings settings() {
        return settings;
    }

    /** See {@link Service#loader}. */
    public SectionLoader<ZooKeeperCommands> loader() {
        latest = new ZooKeeperLoader(settings.sessionSecret());
        return latest;
    }

    /** Returns the tree of the latest loader, as far as it is loaded. Only its size may be used. */
    public Tree partialTree() {
        return Objects.requireNonNull(latest).partialTree();
    }

    /** Takes the result of the loader. */
    public void onLoaded(ZooKeeperCommands commands) {
        loaded = commands;
    }

    /** Returns the state machine, when it is loaded. */
    public ZooKeeperCommands commands() {
        return Objects.requireNonNull(loaded, "the znodes are not loaded yet");
    }

    /** Returns the state, when it is loaded. */
    public ZooKeeperState state() {
        return commands().state();
    }

    /** Creates the client side of a state. */
    public ZooKeeperClients clientSide(ZooKeeperCommands state, CommandLog log, ClientPort port, ServerStart start) {
        LocalSessions locals =
                new LocalSessions(start.self().value(), start.wallMillis(), start.coin(), settings.tickNanos());
        return clientSide(state, locals, log, port, start);
    }

    /** Creates the client side of a state, with an empty table for its local sessions. */
    public ZooKeeperClients clientSide(
            ZooKeeperCommands state, LocalSessions locals, CommandLog log, ClientPort port, ServerStart start) {
        return new ZooKeeperClients(
                settings, state, locals, loans, new SessionSecrets(start.key()), log, port, start.now());
    }
}
