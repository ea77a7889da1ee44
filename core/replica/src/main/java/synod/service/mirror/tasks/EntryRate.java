package synod.service.mirror.tasks;

import synod.service.mirror.state.Position;

/** The speed of a position, in entries per second, over the last second or more. */
final class EntryRate {
    private Position earlier = Position.NONE;
    private long earlierAt;
    private long perSecond;

    void add(Position position, long now) {
        if (earlier.isNone() || now - earlierAt >= TaskContext.SECOND) {
            perSecond = earlier.isNone()
                    ? 0
                    : Math.max(
                            0,
                            Math.round((position.number() - earlier.number())
                                    * (double) TaskContext.SECOND
                                    / (now - earlierAt)));
            earlier = position;
            earlierAt = now;
        }
    }

    long perSecond() {
        return perSecond;
    }
}
