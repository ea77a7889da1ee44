package synod.replica.port;

/**
 * Token bucket that limits connect requests. The caller supplies the time and the random numbers.
 *
 * <p>A share of the requests is refused at random. The share grows while the bucket is empty and shrinks while it is
 * nearly full. The idea is from W. Feng, K. Shin, D. Kandlur and D. Saha, <i>The BLUE active queue management
 * algorithms</i>, IEEE/ACM Transactions on Networking 10(4), 2002.
 */
final class TokenBucket {
    private final ThrottleSettings.Connects settings;
    private int tokens;
    private long filledMillis;
    private long changedMillis;
    private double refusedShare;

    TokenBucket(ThrottleSettings.Connects settings, long nowMillis) {
        this.settings = settings;
        this.tokens = settings.tokens();
        this.filledMillis = nowMillis;
        this.changedMillis = nowMillis;
    }

    /**
     * Takes {@code price} tokens for a connect request. Returns false if the request is refused.
     *
     * @param nowMillis monotonic milliseconds
     * @param random a new random number from 0 to 1, without 1
     */
    boolean take(int price, long nowMillis, double random) {
        if (settings.tokens() == 0) {
            return true;
        }
        fill(nowMillis);
        if (settings.freezeMillis() >= 0) {
            adjust(nowMillis);
            if (random < refusedShare) {
                return false;
            }
        }
        if (tokens < price) {
            return false;
        }
        tokens -= price;
        return true;
    }

    private void fill(long nowMillis) {
        long passed = nowMillis - filledMillis;
        if (passed >= settings.fillMillis()) {
            long more = passed * settings.fillTokens() / settings.fillMillis();
            tokens = (int) Math.min(settings.tokens(), tokens + more);
            filledMillis = nowMillis;
        }
    }

    private void adjust(long nowMillis) {
        if (nowMillis - changedMillis <= settings.freezeMillis()) {
            return;
        }
        changedMillis = nowMillis;
        int missing = settings.tokens() - tokens;
        if (missing == settings.tokens()) {
            refusedShare = Math.min(1, refusedShare + settings.increase());
        } else if (missing <= Math.round(settings.tokens() * settings.fullShare())) {
            refusedShare = Math.max(0, refusedShare - settings.decrease());
        }
    }

    /** Returns the number of missing tokens. */
    int deficit() {
        return settings.tokens() - tokens;
    }

    /** Returns the share of connect requests that are refused at random, from 0 to 1. */
    double refusedShare() {
        return refusedShare;
    }
}
