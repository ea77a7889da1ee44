package synod.it.mirror.apache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import synod.feature.mirror.apache.ApacheSources;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.MemoryBudget;
import synod.server.process.SpareMemory;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.Lineage;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.TreeChunk;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorMessage.Reason;
import synod.service.zookeeper.session.SessionRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.testkit.Cluster;
import synod.tree.Paths;

/** A mirror in a map, which a test drives message by message. It checks that each entry and each hash fits its znodes. */
final class ModelMirror implements AutoCloseable {
    final TreeSet<Long> sessions = new TreeSet<>();

    /** The link runs the first of these steps when it sends a batch, and waits for its end. */
    final Queue<Callable<?>> stepsAtBatches = new ConcurrentLinkedQueue<>();

    private final ApacheSources sources = new ApacheSources(new SpareMemory(MemoryBudget.DEFAULT));
    private final TreeMap<Bytes, ZnodeRow> znodes = new TreeMap<>(Paths::compare);
    private final MirrorConfig config;
    private BlockingQueue<MirrorMessage> inbox = new LinkedBlockingQueue<>();
    private @Nullable MirrorLink link;
    private Position position = Position.NONE;
    private boolean isCopying;
    private long receivedBytes;
    private long token;

    ModelMirror(String address) {
        config = new MirrorConfig(
                "old",
                List.of(address),
                "",
                true,
                PathFilter.whole(true),
                Paths.ROOT,
                0,
                MirrorConfig.Serve.NONE,
                false);
    }

    Position position() {
        return position;
    }

    /** Dials, and begins a copy if the link demands one. Returns a refusal or a heartbeat. */
    MirrorMessage connect(@Nullable String login) throws InterruptedException, MalformedBytesException {
        BlockingQueue<MirrorMessage> messages = new LinkedBlockingQueue<>();
        inbox = messages;
        receivedBytes = 0;
        if (link != null) {
            link.close("the test dials again");
        }
        link = sources.dial(config, config.sources().get(0), login, this::copied, new MirrorLink() {
            @Override
            public void send(MirrorMessage message) {
                if (message instanceof MirrorMessage.Batch && !stepsAtBatches.isEmpty()) {
                    assertThatCode(stepsAtBatches.remove()::call).doesNotThrowAnyException();
                }
                messages.add(message);
            }

            @Override
            public void close(String reason) {
                messages.add(MirrorMessage.refusal(Reason.UNAVAILABLE, reason));
            }
        });
        link.send(introduction());
        MirrorMessage answer = call(new MirrorMessage.Ping(++token));
        if (answer instanceof MirrorMessage.Refused refused && refused.reason() == Reason.TOO_OLD) {
            assertThat(position.isBefore(refused.position())).isTrue();
            position = refused.position();
            isCopying = true;
            return connect(login);
        }
        return answer;
    }

    /** The link calls this while the test waits for its answer. */
    private CompletableFuture<List<ZnodeRow>> copied(Bytes after, int limit) {
        return CompletableFuture.completedFuture(
                znodes.tailMap(after, false).values().stream().limit(limit).toList());
    }

    private MirrorMessage.Follow introduction() {
        return new MirrorMessage.Follow(config.name(), 1, Lineage.EMPTY.with(position), config.filter());
    }

    /** Returns when the mirror has all changes that have caused events. */
    void sync() throws InterruptedException, MalformedBytesException {
        assertThat(call(new MirrorMessage.Ping(++token))).isInstanceOf(MirrorMessage.Heartbeat.class);
    }

    void send(MirrorMessage request) {
        Objects.requireNonNull(link).send(request);
    }

    /** Sends a request, and applies entries until its answer or a refusal arrives. */
    MirrorMessage call(MirrorMessage request) throws InterruptedException, MalformedBytesException {
        send(request);
        while (true) {
            MirrorMessage sent = Objects.requireNonNull(inbox.poll(Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS));
            MirrorMessage message = MirrorMessage.decode(sent.encode());
            if (message instanceof MirrorMessage.Batch batch) {
                apply(batch.batch());
            } else if (!(message instanceof MirrorMessage.Heartbeat heartbeat) || heartbeat.token() != 0) {
                return message;
            }
        }
    }

    MirrorMessage.Fence fence(SourceFence.Step step, long attempt) {
        return new MirrorMessage.Fence(introduction(), attempt, step, 0);
    }

    private void apply(ChangeBatch batch) throws MalformedBytesException {
        assertThat(batch.from()).isEqualTo(position);
        batch.check(true);
        for (ChangeEntry entry : batch.entries()) {
            entry.rows().forEach(this::apply);
            apply(entry.sessions());
        }
        position = batch.to();
        receivedBytes += batch.bytes();
        send(new MirrorMessage.Ack(receivedBytes, position.zxid(), false));
    }

    private void apply(ZnodeRow row) {
        Bytes path = row.path();
        if (!isCopying) {
            String text = row.kind() + " " + Paths.text(path);
            assertThat(znodes.containsKey(path)).as(text).isEqualTo(row.kind() != ZnodeRow.Kind.CREATE);
            assertThat(Objects.requireNonNull(znodes.get(Paths.parent(path)), text)
                            .isEphemeral())
                    .as(text)
                    .isFalse();
            Bytes next = znodes.higherKey(path);
            assertThat(row.kind() == ZnodeRow.Kind.DELETE && next != null && Paths.contains(path, next))
                    .as(text)
                    .isFalse();
        }
        if (row.kind() == ZnodeRow.Kind.DELETE) {
            znodes.remove(path);
        } else {
            znodes.put(path, row);
        }
    }

    private void apply(SessionRows rows) {
        if (rows.isComplete()) {
            sessions.clear();
        }
        for (SessionRows.Item item : rows.items()) {
            if (item.timeoutMillis() > 0) {
                sessions.add(item.id());
            } else {
                sessions.remove(item.id());
            }
        }
    }

    /** Copies or compares the whole tree. */
    void pass() throws InterruptedException, MalformedBytesException {
        PathRange range = next(PathRange.of(Paths.ROOT));
        while (!range.isLast()) {
            range = next(range.rest());
        }
        isCopying = false;
    }

    /** Copies or compares the beginning of a range, and returns that part. */
    PathRange next(PathRange wanted) throws InterruptedException, MalformedBytesException {
        MirrorMessage answer = call(new MirrorMessage.Ask(++token, wanted, isCopying));
        assertThat(answer).isInstanceOf(MirrorMessage.Chunk.class);
        TreeChunk chunk = ((MirrorMessage.Chunk) answer).chunk();
        assertThat(chunk.position()).isEqualTo(position);
        assertThat(answer.encode().length()).isLessThan(3 << 20);
        if (isCopying) {
            znodes.keySet().removeIf(chunk.range()::contains);
            chunk.rows().forEach(this::apply);
            apply(chunk.sessions());
        }
        assertThat(znodes.values().stream()
                        .filter(row -> chunk.range().contains(row.path()))
                        .mapToLong(row -> row.hash(true))
                        .sum())
                .isEqualTo(chunk.hash());
        return chunk.range();
    }

    /** Returns the znodes in the form of {@link OldEnsembles#read}. */
    SortedMap<String, String> read() {
        Map<String, Long> children = znodes.keySet().stream()
                .filter(path -> path.length() > 1)
                .collect(Collectors.groupingBy(path -> Paths.text(Paths.parent(path)), Collectors.counting()));
        SortedMap<String, String> texts = new TreeMap<>();
        for (ZnodeRow row : znodes.values()) {
            String path = Paths.text(row.path());
            Bytes data = row.data();
            int count = children.getOrDefault(path, 0L).intValue();
            Stat stat = new Stat(
                    row.czxid(),
                    row.mzxid(),
                    row.ctime(),
                    row.mtime(),
                    row.version(),
                    2 * row.creates() - count,
                    row.aversion(),
                    row.lifetime(),
                    data == null ? 0 : data.length(),
                    count,
                    row.pzxid());
            String acl = row.acl().stream()
                    .map(entry -> entry.perms() + ":" + Paths.text(Objects.requireNonNull(entry.scheme())) + ":"
                            + Paths.text(Objects.requireNonNull(entry.id())))
                    .collect(Collectors.joining(","));
            texts.put(path, OldEnsembles.describe(path, stat, acl, data == null ? null : data.toArray()));
        }
        return texts;
    }

    @Override
    public void close() {
        sources.close();
    }
}
