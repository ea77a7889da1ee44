package synod.feature.zookeeper;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.LogReplay;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.log.UnusableStateException;
import synod.server.api.ApiCall;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SideThread;
import synod.server.api.SlicedWork;
import synod.server.disk.HistoryFiles;
import synod.server.http.AdminAnswer;
import synod.server.process.SpareMemory;
import synod.service.zookeeper.ClientMemory;
import synod.service.zookeeper.commands.ChangeTracer;
import synod.snapshot.DamagedSnapshotException;
import synod.tree.Acl;
import synod.tree.ErrorCode;

/**
 * Reads the history in periods from one snapshot to the next, newest first. The snapshot at the start of a period gives the digest
 * that proves the replay of the period before. So the history ends at a gap, and never shows a state that did not exist.
 */
final class History {
    private static final Logger log = LoggerFactory.getLogger("admin");

    /** A server can apply a slot before its own journal has it, and it can reuse a file during a replay. */
    private static final int ATTEMPTS = 4;

    private static final long PAUSE_NANOS = 250_000_000L;

    /** Receives the periods, on the thread of the history. Within a period, the oldest change comes first. */
    interface Reader extends ChangeTracer.Receiver {
        /**
         * Begins a period, and forgets the changes of one that has not ended.
         *
         * @param baseMillis a time at which the state at its start existed already; {@link Long#MAX_VALUE} if that is unknown
         */
        void onPeriod(long baseMillis);

        /** Ends a period whose changes are proved. Returns true to continue with the one before. */
        boolean onProved(LogReplay.Result period);
    }

    private final HistoryFiles files;
    private final SlicedWork work;
    private final SideThread thread;
    private final SpareMemory spare;
    private final NodeId self;

    History(HistoryFiles files, SlicedWork work, SideThread thread, SpareMemory spare, NodeId self) {
        this.self = self;
        this.files = files;
        this.work = work;
        this.thread = thread;
        this.spare = spare;
    }

    /** The rest of a route. It runs on the thread of the history, and returns a part for the event loop. */
    interface Rest {
        /**
         * @param call must get the answer, which gives the memory of the reader back and names the other members
         * @param reach the fields that say how far the history of this server reaches
         */
        Runnable after(ApiCall call, JsonObject reach);
    }

    /** Passes the history of the znode in the URL to a reader. For the event loop only. */
    void read(ApiCall original, boolean isSubtree, Reader reader, Rest rest) {
        Node node = work.node();
        ChangeTracer.Scope scope = new ChangeTracer.Scope(
                original.path(), isSubtree, acl -> original.caller().may(Acl.READ, acl));
        Status status = node.status();
        List<Integer> others = node.membership().all().stream()
                .filter(id -> !id.equals(self))
                .map(NodeId::value)
                .toList();
        Bytes serverLines = node.membership().addresses();
        SpareMemory.Loan loan = spare.lend();
        ApiCall call = new ApiCall(original.request(), original.caller(), answer -> {
            loan.close();
            Map<String, @Nullable Object> fields = new LinkedHashMap<>(answer.fields());
            fields.put("others", others);
            original.then().accept(new AdminAnswer(answer.status(), fields, answer.error()));
        });
        Supplier<Runnable> replays = () -> {
            Walk walk = new Walk(scope, reader, serverLines, loan);
            for (int attempt = 1; !walk.run(new LogReplay.End(status.appliedSlot(), status.digest())); attempt++) {
                if (attempt == ATTEMPTS) {
                    throw ApiException.unavailable(
                            "the files of this server do not lead to its present state at the moment, or the earlier tree is too"
                                    + " large for its heap: try again, or ask another server");
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            if (!loan.covers(reader.bytes())) {
                throw tooLarge(reader.bytes());
            }
            Long since = walk.sinceMillis == Long.MAX_VALUE ? null : Long.valueOf(walk.sinceMillis);
            return rest.after(call, JsonObject.of("sinceMillis", since).with("isTooLarge", walk.isTooLarge));
        };
        ApiCall.attempt(call.then(), () -> {
            admit(call, node);
            thread.run(call, replays);
        });
    }

    private void admit(ApiCall call, Node node) {
        Bytes root = call.path();
        if (call.caller().firstHidden(node.tree(), root, root) != null
                || !call.caller().isAdmitted()) {
            throw ApiException.of(ErrorCode.NO_AUTH, root);
        }
        ClientMemory used = node.figures().memory();
        spare.onState(used.data().bytes() + used.sessions().bytes());
        long needed = LogReplay.bytesOf(node.tree());
        if (needed > spare.unusedBytes()) {
            throw tooLarge(needed);
        }
    }

    private ApiException tooLarge(long needed) {
        return new ApiException(
                ApiException.TOO_LARGE,
                "too_large",
                "the history needs a second copy of the tree, with " + (needed >> 20) + " MiB, and the data leaves "
                        + (spare.unusedBytes() >> 20) + " MiB free: ask a server with a larger heap, or raise -Xmx");
    }

    /** The replays of one request. */
    private final class Walk {
        private final ChangeTracer.Scope scope;
        private final Reader reader;
        private final Bytes serverLines;
        private final SpareMemory.Loan loan;
        private long sinceMillis = Long.MAX_VALUE;
        private boolean isTooLarge;

        Walk(ChangeTracer.Scope scope, Reader reader, Bytes serverLines, SpareMemory.Loan loan) {
            this.serverLines = serverLines;
            this.scope = scope;
            this.reader = reader;
            this.loan = loan;
        }

        /** Returns false if no period leads to the present. */
        boolean run(LogReplay.End present) {
            List<LogReplay.Base> bases = LogReplay.bases(files.journal(), files.snapshots(), present.slot());
            LogReplay.End end = present;
            boolean hasPeriod = false;
            for (LogReplay.Base base : bases) {
                long baseMillis = millisOf(base);
                reader.onPeriod(baseMillis);
                LogReplay replay =
                        new LogReplay(files.journal(), files.snapshots(), base, end, serverLines, loan::covers);
                LogReplay.Result period;
                try {
                    period = replay.run(scope, reader);
                } catch (DiskFailureException | DamagedSnapshotException | UnusableStateException e) {
                    // The server has given up this snapshot meanwhile. The period of an older one includes this period.
                    log.info("cannot replay the journal for a history: {}", e.getMessage());
                    continue;
                }
                isTooLarge = replay.isTooLarge();
                if (period == null) {
                    break;
                }
                hasPeriod = true;
                end = period.base();
                sinceMillis = Math.min(sinceMillis, baseMillis);
                sinceMillis = period.firstMillis() == 0 ? sinceMillis : Math.min(sinceMillis, period.firstMillis());
                if (!reader.onProved(period)) {
                    // The files promise this time. Only their replay would find a gap.
                    bases.forEach(older -> sinceMillis = Math.min(sinceMillis, millisOf(older)));
                    break;
                }
            }
            return hasPeriod;
        }

        private long millisOf(LogReplay.Base base) {
            long millis = base.snapshot() == null ? 0 : files.snapshots().millisOf(base.snapshot());
            return millis == 0 ? Long.MAX_VALUE : millis;
        }
    }
}
