package synod.service.flow.load;

/**
 * Decides the step of a server from its load. It changes by one step at a time, and only after the load was above or below a
 * threshold for a while. So a load that swings around a threshold does not change the step. An idle server leaves all
 * steps at once.
 */
@SuppressWarnings("EnumOrdinal") // The indexes never leave this object.
public final class OverloadSteps {
    private static final OverloadStep[] ALL = OverloadStep.values();

    /** A server is idle if no single measurement reaches this load for {@link #IDLE_NANOS}. */
    private static final double IDLE = 0.25;

    private static final long IDLE_NANOS = 1_000_000_000L;

    private OverloadStep step = OverloadStep.NORMAL;

    /** Since when the load allows the next step up or down; -1 if it does not. */
    private long aboveSince = -1;

    private long belowSince = -1;
    private long idleSince = -1;

    private OverloadStep lowest = OverloadStep.NORMAL;
    private OverloadStep highest = OverloadStep.RELEASE_ONLY;
    private long forcedUntil;

    /** Returns the step in force. */
    public OverloadStep step() {
        OverloadStep least = step.includes(lowest) ? step : lowest;
        return highest.includes(least) ? least : highest;
    }

    /** Returns the step that an operator has asked for. It applies to all clients. */
    public OverloadStep forced() {
        return lowest;
    }

    /** Limits the steps until a time. */
    public void force(OverloadStep newLowest, OverloadStep newHighest, long untilNanos) {
        lowest = newLowest;
        highest = newHighest;
        forcedUntil = untilNanos;
    }

    /**
     * Takes the present load, where 1 is the limit of the server.
     *
     * @param load the smoothed load
     * @param latest the last measurement alone
     */
    public void onLoad(long now, double load, double latest) {
        if (now >= forcedUntil) {
            lowest = OverloadStep.NORMAL;
            highest = OverloadStep.RELEASE_ONLY;
        }
        boolean canRise = step != OverloadStep.RELEASE_ONLY && load >= ALL[step.ordinal() + 1].up;
        boolean canFall = step != OverloadStep.NORMAL && load < step.down;
        aboveSince = canRise ? (aboveSince < 0 ? now : aboveSince) : -1;
        belowSince = canFall ? (belowSince < 0 ? now : belowSince) : -1;
        idleSince = latest < IDLE ? (idleSince < 0 ? now : idleSince) : -1;
        if (idleSince >= 0 && now - idleSince >= IDLE_NANOS) {
            change(-step.ordinal());
        } else if (canRise && now - aboveSince >= ALL[step.ordinal() + 1].upNanos) {
            change(1);
        } else if (canFall && now - belowSince >= step.downNanos) {
            change(-1);
        }
    }

    private void change(int by) {
        step = ALL[step.ordinal() + by];
        aboveSince = -1;
        belowSince = -1;
    }
}
