package synod.server.http;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Delays for addresses that have sent many wrong logins. A client cannot avoid the delay by ignoring slow answers, because
 * right logins from the same address wait too. For one thread.
 */
final class AddressDelays {
    /** Wrong logins that an address may send in a minute without a delay. */
    static final int FREE = 50;

    private static final long WINDOW_NANOS = 60_000_000_000L;
    private static final int MAX_ADDRESSES = 1024;

    /** Wrong logins of one address since {@code sinceNanos}. */
    private record Failures(long sinceNanos, int count) {}

    private final Map<String, Failures> failures = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Failures> eldest) {
            return size() > MAX_ADDRESSES;
        }
    };

    /** Returns true if the next login from this address must wait. */
    boolean isDelayed(String address, long now) {
        Failures known = failures.get(address);
        return known != null && now - known.sinceNanos < WINDOW_NANOS && known.count >= FREE;
    }

    /** Counts a wrong login. */
    void onFailure(String address, long now) {
        Failures known = failures.remove(address);
        failures.put(
                address,
                known == null || now - known.sinceNanos >= WINDOW_NANOS
                        ? new Failures(now, 1)
                        : new Failures(known.sinceNanos, known.count + 1));
    }
}
