package synod.server.http;

import java.util.HashMap;
import java.util.Map;

/** An amount of something that all addresses share. One address gets only a part of it. For one thread. */
final class AddressBudget {
    private final long max;
    private final long maxOfAddress;
    private final Map<String, Long> taken = new HashMap<>();
    private long total;

    AddressBudget(long max, long maxOfAddress) {
        this.max = max;
        this.maxOfAddress = maxOfAddress;
    }

    long maxOfAddress() {
        return maxOfAddress;
    }

    /** Returns the amount that an address can take now. */
    long free(String address) {
        return Math.min(max - total, maxOfAddress - taken.getOrDefault(address, 0L));
    }

    /** Returns false, and takes nothing, if too little is left for this address. */
    boolean take(String address, long amount) {
        boolean hasRoom = amount <= free(address);
        if (hasRoom) {
            add(address, amount);
        }
        return hasRoom;
    }

    void giveBack(String address, long amount) {
        add(address, -amount);
    }

    private void add(String address, long amount) {
        total += amount;
        if (taken.merge(address, amount, Long::sum) == 0) {
            taken.remove(address);
        }
    }

    /** Describes the limits, for a message. */
    @Override
    public String toString() {
        return max + " in all, " + maxOfAddress + " for one address";
    }
}
