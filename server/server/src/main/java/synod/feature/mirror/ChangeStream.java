package synod.feature.mirror;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import synod.server.loop.MirrorInputs;
import synod.server.process.SpareMemory;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.Lineage;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.PendingCopy;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.state.TreeChunk;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.tree.Paths;

/**
 * One reader of {@code GET /changes}. It follows a dump task of this server, as a mirror does, and acknowledges a batch when its
 * events have left. So a slow reader needs memory for one window only, and the rest waits in the change log.
 *
 * <p>It runs on the thread of its channel. Only the checks of permissions and of the fence run on the event loop.
 */
// Ignore these futures: the timer ends with the channel, and a failed write closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class ChangeStream extends ChannelInboundHandlerAdapter {
    /** The name under which all readers together keep the change log running. */
    private static final String SUBSCRIBER = "changes";

    /** The time between two heartbeats, and the maximum time without progress of the reader or of the server. */
    private static final int PATIENCE_SECONDS = 10;

    private static final int SLICE_BYTES = 64 << 10;

    /** The estimated memory of a row of a copy, besides its bytes. */
    private static final int ROW_OVERHEAD_BYTES = 200;

    /**
     * The events of one transaction, or some rows of the first copy if there is no entry.
     *
     * @param rows those that the reader could read at that time, or that have ended its permission. Their indexes never change, so they are the ids
     * @param hidden the indexes of those that it may not read now
     */
    private record Group(Position position, @Nullable ChangeEntry entry, List<ZnodeRow> rows, BitSet hidden) {}

    private final ChangeQuery query;
    private final @Nullable List<Identity> reader;
    private final Channel channel;
    private final MirrorInputs inputs;
    private final SpareMemory.Loan copyMemory;
    private final ChangeWriter writer;
    private final LongSupplier purgedZxid;
    private final ArrayDeque<ChangeBatch> batches = new ArrayDeque<>();
    private @Nullable LinkRelay dump;
    private @Nullable PendingCopy copy;
    private @Nullable Iterator<ZnodeRow> unsentCopy;

    /** The reader has all events up to here, when the running write has ended. */
    private Position position;

    /** The purge that counts for an open stream. It lags by a second, so that a reader that keeps up can pass it. */
    private long enforcedPurge;

    private long noticedPurge;
    private long copyBytes;
    private long acknowledgedBytes;
    private boolean isWriting;
    private boolean isEnded;
    private int stalledSeconds;
    private int unansweredSeconds;
    private int seconds;

    /**
     * @param reader the identities whose permissions apply; null for no check
     * @param spare lends the memory for the first copy
     * @param purgedZxid supplies the zxid up to which the history was purged. The change log keeps those changes for mirrors
     */
    ChangeStream(
            ChangeQuery query,
            @Nullable List<Identity> reader,
            Channel channel,
            MirrorInputs inputs,
            SpareMemory spare,
            LongSupplier purgedZxid) {
        this.purgedZxid = purgedZxid;
        this.query = query;
        this.reader = reader;
        this.channel = channel;
        this.inputs = inputs;
        this.copyMemory = spare.lend();
        this.writer = new ChangeWriter(channel, query.isSse());
        this.position = query.resumesAfter();
    }

    void start() {
        ScheduledFuture<?> timer = channel.eventLoop().scheduleAtFixedRate(this::onSecond, 1, 1, TimeUnit.SECONDS);
        channel.pipeline().addLast(this);
        channel.closeFuture().addListener(closed -> {
            timer.cancel(false);
            end();
        });
        noticedPurge = purgedZxid.getAsLong();
        enforcedPurge = noticedPurge;
        if (!position.isNone() && position.zxid() < enforcedPurge) {
            failAsPurged();
        } else {
            follow();
        }
    }

    private void failAsPurged() {
        long purged = enforcedPurge;
        end();
        inputs.take(replica -> {
            Position present = replica.mirrors().position();
            int formation = replica.mirrors().state().earlier().ends().stream()
                    .filter(end -> end.zxid() >= purged)
                    .findFirst()
                    .orElse(present)
                    .formation();
            Position oldest = new Position(formation, purged, Position.UNCOUNTED);
            String error = "an admin has purged the changes up to " + oldest + ". Begin again with from=start";
            channel.eventLoop()
                    .execute(() -> fail(HttpResponseStatus.GONE, Map.of("oldest", oldest.toString(), "error", error)));
        });
    }

    /** Opens a link. Without a position, the dump task refuses it and names the present one. */
    private void follow() {
        LinkRelay link = new LinkRelay(call -> inputs.take(replica -> call.run()));
        MirrorLink receiver = LinkRelay.to(channel.eventLoop(), new MirrorLink() {
            @Override
            public void send(MirrorMessage message) {
                if (!isEnded) {
                    onMessage(message);
                }
            }

            @Override
            public void close(String reason) {
                // A refusal with the reason has come before.
            }
        });
        dump = link;
        inputs.take(replica -> link.connect(replica.mirrors().accept(receiver)));
        link.send(new MirrorMessage.Follow(SUBSCRIBER, 0, Lineage.EMPTY.with(position), query.filter()));
        link.send(new MirrorMessage.Ping(0));
    }

    private void send(MirrorMessage message) {
        if (dump != null) {
            dump.send(message);
        }
    }

    private void onMessage(MirrorMessage message) {
        unansweredSeconds = 0;
        switch (message) {
            case MirrorMessage.Refused refused -> onRefused(refused);
            case MirrorMessage.Batch batch -> onBatch(batch.batch());
            case MirrorMessage.Chunk chunk -> onChunk(chunk.chunk());
            case MirrorMessage.Heartbeat heartbeat -> onHeartbeat(heartbeat.position());
            case MirrorMessage.Follow _,
                    MirrorMessage.Ack _,
                    MirrorMessage.Ping _,
                    MirrorMessage.Ask _,
                    MirrorMessage.Fence _,
                    MirrorMessage.Fenced _ ->
                throw new IllegalStateException(
                        "a dump task has sent " + message.getClass().getSimpleName());
        }
    }

    private void onHeartbeat(Position newest) {
        // If there are later entries, the status depends on whether the server still has them.
        if (copy != null || position.isBefore(newest)) {
            return;
        }
        if (!writer.isBegun()) {
            writer.begin();
            heartbeat();
        }
        inputs.take(replica -> {
            ShippingState state = replica.mirrors().state();
            if (state.isFrozen() && state.whole() == null) {
                Position last = replica.mirrors().position();
                channel.eventLoop().execute(() -> endAtFence(last));
            }
        });
    }

    /** Heartbeats alone would hide that the changes happen elsewhere now. The change log of the successor has the last position. */
    private void endAtFence(Position last) {
        if (!isEnded && !isWriting && !position.isBefore(last) && !position.isBefore(query.from())) {
            writer.heartbeat(position);
            fail(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    Map.of("error", "this ensemble is fenced: continue at its successor, from " + position));
        }
    }

    private void onRefused(MirrorMessage.Refused refusal) {
        if (refusal.reason() == MirrorMessage.Reason.TOO_OLD && position.isNone()) {
            position = refusal.position();
            follow();
            if (query.isCopy()) {
                copy = new PendingCopy(position, PathRange.of(query.path()));
                send(new MirrorMessage.Ask(0, copy.missing(), true));
            }
            return;
        }
        switch (refusal.reason()) {
            case TOO_OLD ->
                fail(
                        HttpResponseStatus.GONE,
                        Map.of(
                                "oldest",
                                refusal.oldest().toString(),
                                "error",
                                refusal.text() + ". Begin again with from=start"));
            case BRANCHED, UNRELATED, SET_BACK -> failWithConflict();
            case CYCLE, DENIED, UNAVAILABLE ->
                fail(HttpResponseStatus.SERVICE_UNAVAILABLE, Map.of("error", refusal.text()));
        }
    }

    private void failWithConflict() {
        fail(
                HttpResponseStatus.CONFLICT,
                Map.of(
                        "error",
                        "the history of this ensemble does not contain " + query.from()
                                + ". Check the address, or begin again with from=start"));
    }

    /** The dump task has checked only the position before the reader's transaction. A promotion may have lost exactly that one. */
    private boolean skipsOwnTransaction(ChangeBatch batch) {
        Position own = query.from();
        return batch.from().isBefore(own)
                && batch.to().formation() != own.formation()
                && batch.entries().stream().noneMatch(entry -> entry.position().zxid() == own.zxid());
    }

    private void onBatch(ChangeBatch batch) {
        PendingCopy pending = copy;
        if (skipsOwnTransaction(batch)) {
            failWithConflict();
        } else if (pending == null) {
            batches.addLast(batch);
            writer.begin();
            writeNext();
        } else {
            int before = pending.rows().size();
            batch.entries().forEach(entry -> pending.add(entry, path -> null));
            acknowledge(batch);
            reserve(
                    pending.rows().size() > before
                            ? batch.bytes()
                                    + (long) ROW_OVERHEAD_BYTES
                                            * (pending.rows().size() - before)
                            : 0);
        }
    }

    private void onChunk(TreeChunk chunk) {
        PendingCopy pending = Objects.requireNonNull(copy);
        pending.add(chunk, List.of(), true);
        writer.begin();
        reserve(chunk.rows().stream()
                .mapToLong(row -> row.bytes() + ROW_OVERHEAD_BYTES)
                .sum());
        if (isEnded) {
            return;
        }
        if (chunk.range().isLast()) {
            copy = null;
            position = chunk.position();
            unsentCopy = pending.rows().iterator();
            writeNext();
        } else {
            send(new MirrorMessage.Ask(0, pending.missing(), true));
        }
    }

    private void reserve(long bytes) {
        copyBytes += bytes;
        if (!copyMemory.covers(copyBytes)) {
            fail(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    Map.of(
                            "error",
                            "the first copies of all readers need more memory than the data of this server leaves free: try later, choose a smaller subtree, or raise -Xmx"));
        }
    }

    private void releaseCopy() {
        copy = null;
        unsentCopy = null;
        copyMemory.close();
        copyBytes = 0;
    }

    private void acknowledge(ChangeBatch batch) {
        acknowledgedBytes += batch.bytes();
        send(new MirrorMessage.Ack(acknowledgedBytes, 0, false));
    }

    /** Writes the next slice of the copy, or the next batch, unless a write is running. */
    private void writeNext() {
        if (isWriting || isEnded) {
            return;
        }
        Iterator<ZnodeRow> rows = unsentCopy;
        if (rows != null && rows.hasNext()) {
            List<ZnodeRow> slice = new ArrayList<>();
            for (int bytes = 0;
                    rows.hasNext() && bytes < SLICE_BYTES;
                    bytes += slice.get(slice.size() - 1).bytes()) {
                slice.add(rows.next());
            }
            write(List.of(group(position, null, slice)), () -> {});
        } else if (rows != null) {
            releaseCopy();
            writer.add(ChangeEvents.begin("snapshot-end", position.toString()));
            write(List.of(), () -> {});
        } else if (!batches.isEmpty()) {
            ChangeBatch batch = batches.removeFirst();
            position = batch.to();
            write(
                    batch.entries().stream()
                            .map(entry -> group(entry.position(), entry, entry.rows()))
                            .toList(),
                    () -> acknowledge(batch));
        }
    }

    /** The list of the row counts too: a new znode with the same path must not reveal the data of an old one. */
    private Group group(Position at, @Nullable ChangeEntry entry, List<ZnodeRow> rows) {
        return new Group(
                at,
                entry,
                rows.stream()
                        .filter(row -> ChangeEvents.isEvent(row, query.path()))
                        .filter(row -> mayRead(row.acl()) || (entry != null && ChangeEvents.mayChangeAcl(row)))
                        .toList(),
                new BitSet());
    }

    private boolean mayRead(List<Acl> acl) {
        return reader == null || AccessControl.allows(acl, Acl.READ, reader);
    }

    private void write(List<Group> groups, Runnable then) {
        isWriting = true;
        stalledSeconds = 0;
        if (reader == null) {
            writePermitted(groups, then);
            return;
        }
        inputs.take(replica -> {
            for (Group group : groups) {
                for (int i = 0; i < group.rows.size(); i++) {
                    group.hidden.set(i, !isVisible(group.rows.get(i), replica.tree()));
                }
            }
            channel.eventLoop().execute(() -> writePermitted(groups, then));
        });
    }

    /**
     * The ancestors count too: a client that may not read a znode cannot list its children. An event that takes a znode away shows
     * only its name, so the parent decides. Otherwise the reader would keep a znode whose path is closed by now.
     */
    private boolean isVisible(ZnodeRow row, Tree tree) {
        if (row.kind() != ZnodeRow.Kind.DELETE && mayRead(row.acl())) {
            return tree.allAclsMatch(query.path(), row.path(), this::mayRead);
        }
        return row.path().equals(query.path())
                || tree.allAclsMatch(query.path(), Paths.parent(row.path()), this::mayRead);
    }

    private void writePermitted(List<Group> groups, Runnable then) {
        if (isEnded) {
            return;
        }
        if (groups.stream().anyMatch(this::isPurged)) {
            failAsPurged();
            return;
        }
        groups.forEach(this::add);
        writer.flush().addListener(written -> {
            if (written.isSuccess()) {
                // A task of its own lets the other connections of this thread take turns.
                channel.eventLoop()
                        .schedule(
                                () -> {
                                    isWriting = false;
                                    then.run();
                                    writeNext();
                                },
                                0,
                                TimeUnit.SECONDS);
            } else {
                channel.close();
            }
        });
    }

    private boolean isPurged(Group group) {
        return group.entry != null && !group.rows.isEmpty() && group.position.zxid() <= enforcedPurge;
    }

    private void add(Group group) {
        int lastSent = query.from().isBefore(group.position) ? -1 : query.lastPart();
        int parts = group.rows.size() - group.hidden.cardinality();
        int part = 0;
        for (int i = group.hidden.nextClearBit(0); i < group.rows.size(); i = group.hidden.nextClearBit(i + 1)) {
            ZnodeRow row = group.rows.get(i);
            if (group.entry == null) {
                writer.add(ChangeEvents.read(group.position, row, query.hasValues()));
            } else if (i > lastSent) {
                writer.add(
                        mayRead(row.acl())
                                ? ChangeEvents.change(group.entry, row, i, part, parts, query.hasValues())
                                : ChangeEvents.closed(group.entry, row.path(), i, part, parts));
            }
            part++;
        }
    }

    private void heartbeat() {
        if (writer.isBegun() && !isWriting && copy == null && unsentCopy == null && !position.isBefore(query.from())) {
            writer.heartbeat(position);
            write(List.of(), () -> {});
        }
    }

    private void onSecond() {
        enforcedPurge = noticedPurge;
        noticedPurge = purgedZxid.getAsLong();
        // The data of the server may have grown.
        reserve(0);
        if ((isWriting || isEnded) && ++stalledSeconds > PATIENCE_SECONDS) {
            // The reader continues later, from the id of its last event.
            channel.close();
        } else if (!isEnded && ++unansweredSeconds > PATIENCE_SECONDS) {
            fail(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    Map.of("error", "the server has no leader, or reloads its data"));
        } else if (!isEnded) {
            send(new MirrorMessage.Ping(0));
            if (++seconds % PATIENCE_SECONDS == 0) {
                heartbeat();
            }
        }
    }

    private void fail(HttpResponseStatus status, Map<String, String> fields) {
        end();
        writer.fail(status, new TreeMap<>(fields));
    }

    private void end() {
        isEnded = true;
        releaseCopy();
        batches.clear();
        if (dump != null) {
            dump.close("the reader has gone");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The usual cause is a reader that has reset its connection.
        LoggerFactory.getLogger("mirror").debug("closing a change stream", cause);
        context.close();
    }
}
