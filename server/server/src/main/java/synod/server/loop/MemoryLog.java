package synod.server.loop;

import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.service.zookeeper.ClientNote;

/** Log lines about the limits of memory. */
final class MemoryLog {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long LOG_INTERVAL_NANOS = 10_000_000_000L;
    private static final String ADVICE = "Delete znodes, or raise -Xmx or synod.memory.dataMiB on all voters";

    private final RateLimitedLog lineLimit = new RateLimitedLog(LOG_INTERVAL_NANOS);

    void onLimit(ClientNote.LimitReached reached, long now) {
        long omitted = lineLimit.allows(reached.limit().name(), now);
        if (omitted >= 0) {
            String address = new String(reached.address().toArray(), StandardCharsets.UTF_8);
            log.warn(
                    "{}{}",
                    reached.limit().text(address, reached.value()),
                    omitted > 0 ? " (" + omitted + " similar lines omitted)" : "");
        }
    }

    void onData(ClientNote.DataLevel data) {
        long used = data.usedBytes() >> 20;
        long limit = data.limitBytes() >> 20;
        switch (data.level()) {
            case NORMAL -> log.info("the data has enough room again: it uses {} of {} MiB", used, limit);
            case HIGH ->
                log.warn(
                        "the data uses {} of {} MiB. At this limit, writes that add data are refused. {}",
                        used,
                        limit,
                        ADVICE);
            case FULL ->
                log.error(
                        "the data has reached its limit of {} MiB: writes that add data are refused. {}",
                        limit,
                        ADVICE);
        }
    }
}
