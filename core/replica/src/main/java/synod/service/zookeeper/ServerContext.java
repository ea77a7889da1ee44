package synod.service.zookeeper;

import synod.replica.log.ServingMode;

/** The time and the serving mode, as the client side of the ZooKeeper service last heard of them. */
final class ServerContext {
    /** Monotonic nanoseconds. */
    long now;

    /** Milliseconds since 1970. */
    long wallMillis;

    /** With ZAB, the zxid {@code (epoch, 0)} of the leader that this server is in sync with. No transaction has it. */
    long epochStart;

    ServingMode mode = ServingMode.NONE;
    boolean isLeading;
    ClientMeter meter = ClientMeter.NONE;

    final HeldReplies held;

    ServerContext(HeldReplies held) {
        this.held = held;
    }

    /** Returns true if new clients of all kinds are taken. */
    boolean isServing() {
        return mode == ServingMode.ALL;
    }

    /** Returns true if only clients are taken that accept a read-only server. */
    boolean isReadOnly() {
        return mode == ServingMode.READ_ONLY;
    }

    /** Counts an applied transaction, unless the server replays its journal or catches up. */
    void countTransaction() {
        if (isServing()) {
            meter.onTransaction(isLeading);
        }
    }
}
