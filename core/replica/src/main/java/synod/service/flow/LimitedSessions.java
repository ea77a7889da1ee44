package synod.service.flow;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.replica.log.CallLimits;
import synod.service.zookeeper.ClientView;
import synod.service.zookeeper.clients.ClientControl;
import synod.tree.Identity;

/**
 * The sessions of this server with their budgets; none while there are no limits. Sessions and watches end in many ways, so this
 * class does not follow them. It counts them again every second, and when a limit seems to be reached.
 */
final class LimitedSessions {
    private static final long MILLISECOND = 1_000_000L;
    private static final long INTERVAL_NANOS = 1_000 * MILLISECOND;

    /** A count is followed by a pause of this time for each entry, so that a refused client cannot keep the server counting. */
    private static final long PAUSE_NANOS = 5_000;

    /** A connection of ZooKeeper's protocol. */
    static final class Entry {
        final ClientView view;

        /** The identities that {@link #limited} was made for. */
        List<Identity> identities;

        LimitedClient limited;

        /** After the end of the connection: the time at which its session has expired, or belongs to another server. */
        long untilNanos;

        Entry(ClientView view, LimitedClient limited) {
            this.view = view;
            this.identities = view.identities();
            this.limited = limited;
        }
    }

    private final LimitTable table;
    private final ClientControl clients;
    private final LongMap<Entry> connected = new LongMap<>();

    /** The sessions that have lost their connection, by id. */
    private final Map<Long, Entry> abandoned = new LinkedHashMap<>();

    private CallLimits.@Nullable Limited service;
    private LongMap<LimitedClient> ofService = new LongMap<>();
    private long countedNanos;
    private long pauseNanos;

    LimitedSessions(LimitTable table, ClientControl clients, long now) {
        this.table = table;
        this.clients = clients;
        this.countedNanos = now;
    }

    void include(CallLimits.Limited other) {
        service = other;
    }

    @Nullable
    Entry find(long connection) {
        return connected.find(connection);
    }

    /** Adds a connection. Its session is not counted yet. */
    void add(Entry entry) {
        connected.put(entry.view.id(), entry);
    }

    private void forgetAbandoned(long session) {
        Entry earlier = abandoned.remove(session);
        if (earlier != null) {
            earlier.limited.release();
        }
    }

    void onGone(long connection, long now) {
        Entry entry = connected.remove(connection);
        if (entry == null) {
            return;
        }
        if (clients.isSessionOpen(entry.view.session())) {
            forgetAbandoned(entry.view.session());
            entry.untilNanos = now + entry.view.timeoutMillis() * MILLISECOND;
            abandoned.put(entry.view.session(), entry);
        } else {
            entry.limited.release();
        }
    }

    /** Returns the budgets of a session of the other service. */
    LimitedClient ofService(long session, List<Bytes> principals, long now) {
        LimitedClient limited = ofService.find(session);
        if (limited == null) {
            limited = create(principals, now);
            ofService.put(session, limited);
        }
        return limited;
    }

    /** Returns the budgets for some identities. The caller releases them. */
    LimitedClient create(List<Bytes> principals, long now) {
        List<String> names = new ArrayList<>(principals.size());
        principals.forEach(principal -> names.add(LimitTable.text(principal)));
        LimitedClient limited = new LimitedClient(names);
        table.assign(limited, now);
        return limited;
    }

    /** Applies changed limits to all sessions. */
    void onLimitsChanged(long now) {
        connected.forEach(entry -> table.assign(entry.limited, now));
        abandoned.values().forEach(entry -> table.assign(entry.limited, now));
        ofService.forEach(limited -> table.assign(limited, now));
        if (table.isEmpty()) {
            connected.clear();
            abandoned.clear();
            ofService.clear();
        } else {
            count(now);
        }
    }

    void onTick(long now) {
        if (now - countedNanos >= INTERVAL_NANOS) {
            countIfRested(now);
        }
    }

    /** Counts the sessions and watches of all budgets, unless the last count is too recent. */
    void countIfRested(long now) {
        if (now - countedNanos >= pauseNanos) {
            count(now);
        }
    }

    private void count(long now) {
        for (LimitBudget budget : table.budgets()) {
            if (budget instanceof CountBudget counted) {
                counted.used = 0;
            }
        }
        connected.forEach(entry -> {
            if (!entry.view.isGone()) {
                forgetAbandoned(entry.view.session());
                entry.limited.count(clients.watches().countOf(entry.view.id()));
            }
        });
        abandoned.values().removeIf(entry -> {
            boolean isOver = now >= entry.untilNanos || !clients.isSessionOpen(entry.view.session());
            if (isOver) {
                entry.limited.release();
            } else {
                entry.limited.count(0);
            }
            return isOver;
        });
        countService(now);
        countedNanos = now;
        pauseNanos = PAUSE_NANOS * (connected.size() + abandoned.size() + ofService.size());
    }

    private void countService(long now) {
        LongMap<LimitedClient> open = new LongMap<>();
        if (service != null) {
            service.forEachSession((session, principals, watches) -> {
                LimitedClient known = ofService.remove(session);
                LimitedClient limited = known != null ? known : create(principals, now);
                limited.count(watches);
                open.put(session, limited);
            });
        }
        ofService.forEach(LimitedClient::release);
        ofService = open;
    }
}
