package synod.server.net;

import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides how many connections a listener accepts in one turn of the event loop. Netty's own choice is one, so that new clients would wait
 * for many seconds while turns are long. Without a limit, the handshakes of a crowd would make the next turns long for the present
 * clients. The limit is a time, because the first connections of a process cost much more than the later ones.
 */
@SuppressWarnings("deprecation") // Netty still requires its old interface of a handle.
final class AcceptPace implements RecvByteBufAllocator {
    private static final int MAX_ACCEPTS = 512;
    private static final long MIN_NANOS = 1_000_000;
    private static final long MAX_NANOS = 10_000_000;

    /** Accepting may take this part of the time since the last turn. It is small, because a handshake costs more than its accept. */
    private static final int PART = 32;

    private final LongSupplier nanos;

    AcceptPace(LongSupplier nanos) {
        this.nanos = nanos;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new Paced(new ServerChannelRecvByteBufAllocator()
                .respectMaybeMoreData(false)
                .maxMessagesPerRead(MAX_ACCEPTS)
                .newHandle());
    }

    private final class Paced extends DelegatingHandle implements ExtendedHandle {
        private long endsAt = nanos.getAsLong();

        Paced(Handle counting) {
            super(counting);
        }

        @Override
        public void reset(ChannelConfig config) {
            super.reset(config);
            long now = nanos.getAsLong();
            endsAt = now + Math.max(MIN_NANOS, Math.min(MAX_NANOS, (now - endsAt) / PART));
        }

        @Override
        public boolean continueReading() {
            return super.continueReading() && nanos.getAsLong() - endsAt < 0;
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return continueReading();
        }
    }
}
