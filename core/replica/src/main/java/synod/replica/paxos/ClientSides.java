package synod.replica.paxos;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.replica.log.LogApplier;
import synod.replica.log.ServerTask;
import synod.replica.log.Service;
import synod.replica.log.ServingMode;

/** The client sides of all services, and the tasks of mirrors. What concerns the whole server is passed on to each of them. */
public final class ClientSides implements LogApplier.Listener {
    private final List<ServerTask> all = new ArrayList<>();
    private final @Nullable ServerTask[] byService = new @Nullable ServerTask[Service.LAST_ID + 1];

    /** Adds the client side of a service. */
    public void add(int service, ServerTask side) {
        all.add(side);
        byService[service] = side;
    }

    /**
     * Returns the client side of a service.
     *
     * @throws IllegalArgumentException if there is no service with this id
     */
    public ServerTask of(int service) {
        ServerTask side = byService[service];
        if (side == null) {
            throw new IllegalArgumentException("there is no service " + service);
        }
        return side;
    }

    /** Sets the time, see {@link ServerTask#advance}. */
    public void advance(long now, long wallMillis) {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).advance(now, wallMillis);
        }
    }

    @Override
    public void onApplied(int service, long waiter) {
        of(service).onApplied(waiter);
    }

    /** This server serves other clients than before. */
    public void onServing(ServingMode mode) {
        all.forEach(side -> side.onServing(mode));
    }

    /** See {@link ServerTask#onHeld}. */
    public void onHeld(boolean isHeld) {
        all.forEach(side -> side.onHeld(isHeld));
    }

    /** This server begins to lead, or it has stopped to. */
    public void onLeading(boolean isLeading) {
        all.forEach(side -> side.onLeading(isLeading));
    }

    /** Time has passed. */
    public void onTick(boolean isFollowed, boolean isLeaderWorking) {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).measureLeader(isLeaderWorking);
            all.get(i).onTick(isFollowed);
        }
    }

    /** Ends a batch of inputs. */
    public void endOfBatch() {
        for (int i = 0; i < all.size(); i++) {
            all.get(i).endOfBatch();
        }
    }

    /** Returns when {@link #onTick} is due. */
    public long deadline() {
        long due = Long.MAX_VALUE;
        for (int i = 0; i < all.size(); i++) {
            due = Math.min(due, all.get(i).deadline());
        }
        return due;
    }
}
