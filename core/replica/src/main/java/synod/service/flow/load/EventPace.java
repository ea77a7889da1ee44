package synod.service.flow.load;

/**
 * Paces watch events while the reads that they cause overload the server. Most clients read a znode again after its event. Fair
 * queueing does not protect other clients from these reads, because each watcher sends only one.
 *
 * <p>The pacing begins when a turn leaves both requests and events waiting. It ends when no event waits. An answer still takes the
 * earlier events of its connection with it.
 */
public final class EventPace {
    /** The watchers get half of the time that the server has for reads. */
    private static final int UNITS_PER_CONNECTION = 2;

    private final FlowSettings settings;
    private final TurnWork work;
    private boolean isPacing;
    private long nextNanos;

    public EventPace(FlowSettings settings, TurnWork work) {
        this.settings = settings;
        this.work = work;
    }

    /** Returns the number of connections that may get their events in this turn. */
    public int take(long now) {
        if (!isPacing) {
            return settings.isOn() ? settings.events() : Integer.MAX_VALUE;
        }
        if (now < nextNanos) {
            return 0;
        }
        long interval = Math.max(1, UNITS_PER_CONNECTION * settings.turnNanos() / work.limit());
        long due = 1 + (now - nextNanos) / interval;
        nextNanos += due * interval;
        return (int) Math.min(due, settings.events());
    }

    /** Ends a turn. */
    public void onTurn(long now, boolean hasRequests, boolean hasEvents) {
        nextNanos = isPacing ? nextNanos : now;
        isPacing = hasEvents && (isPacing || hasRequests);
    }

    /** Returns the time for the next event that waits. */
    public long deadline(long now) {
        return isPacing ? Math.max(now, nextNanos) : now;
    }
}
