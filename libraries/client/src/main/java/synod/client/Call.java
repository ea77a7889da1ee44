package synod.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.RearmedWatches;
import synod.tree.Request;
import synod.tree.Stat;
import synod.tree.WatchKind;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.KeeperFlag;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;

/**
 * An immutable request, which {@link Client#call} or {@link Client#send} executes. {@link #watchedBy} adds a watch, and {@link #within} a
 * deadline.
 *
 * <p>{@link #read}, {@link #stat} and {@link #childNames} give an empty result for a missing znode. All other calls fail with {@link
 * ServerError#NO_NODE}.
 *
 * <p>A server can take an invalid path, such as {@code a}, {@code /a/} or {@code /a//b}, for a missing znode. So each method refuses one
 * with an {@link IllegalArgumentException}. Only the path of a sequential znode may end with a slash.
 *
 * @param <T> type of the reply
 */
public final class Call<T> {
    private static final Object NOTHING = new Object();
    private static final int INITIAL_BYTES = 128;
    private static final int ANY_VERSION = -1;

    private final ClientRequest request;
    private final String path;
    private final Reader<T> reply;
    private final @Nullable WatchList watch;
    private final Options<T> options;

    /**
     * @param watcher null for the listener of the client
     * @param timeout null for that of the client
     * @param ifMissing the result for a missing znode; null if that is an error
     * @param onlyWatchesCreation true if the call leaves no watcher on a znode that exists
     */
    private record Options<T>(
            @Nullable Watcher watcher,
            @Nullable Duration timeout,
            @Nullable T ifMissing,
            boolean onlyWatchesCreation) {}

    /** Reads a reply, and gives its paths the form that the application sees. */
    private interface Reader<T> {
        T read(ReplyDecoder in, Chroot chroot) throws MalformedBytesException;
    }

    private Call(ClientRequest request, String path, ReplyDecoder.Element<T> reply, @Nullable WatchList watch) {
        this(request, path, (in, chroot) -> reply.read(in), watch);
    }

    private Call(ClientRequest request, String path, Reader<T> reply, @Nullable WatchList watch) {
        this(request, path, reply, watch, new Options<>(null, null, null, false));
    }

    private Call(ClientRequest request, String path, Reader<T> reply, @Nullable WatchList watch, Options<T> options) {
        this.options = options;
        this.request = request;
        this.path = path;
        this.reply = reply;
        this.watch = watch;
    }

    /**
     * Data and Stat of a znode.
     *
     * @param data null if the znode has no data, which differs from empty data
     */
    @SuppressWarnings("ArrayRecordComponent") // The record is never compared.
    public record Data(byte @Nullable [] data, Stat stat) {}

    /** Names of the children, and the Stat of their parent. */
    public record Children(List<String> names, Stat stat) {}

    /**
     * Created znode.
     *
     * @param path path of the znode; the server completes the path of a sequential znode
     */
    public record Created(String path, Stat stat) {}

    /** Access list and Stat of a znode. */
    public record AccessList(List<AccessRule> acl, Stat stat) {}

    /**
     * Access list, Stat and kind of a znode.
     *
     * @param lifetime in the format of {@link synod.tree.Lifetime}. It is empty if the server does not report it, as Apache ZooKeeper and
     *     Synod 0.4
     */
    public record Attributes(List<AccessRule> acl, Stat stat, OptionalLong lifetime) {}

    /**
     * Child in a list.
     *
     * @param data null if the znode has no data, or if it was not asked for
     */
    @SuppressWarnings("ArrayRecordComponent") // The record is never compared.
    public record Child(String name, Stat stat, byte @Nullable [] data) {}

    /** Children with their details, and the Stat of their parent. */
    public record Listing(List<Child> children, Stat stat) {}

    /**
     * Some children of a znode.
     *
     * @param stats the Stats by name, if they were requested. It lacks the children that the caller may not read, and is empty if the
     *     server has no paged listing
     * @param stat Stat of the parent
     * @param next the argument {@code after} for the next page; null if this is the last one
     */
    public record Page(
            List<String> names,
            Map<String, Stat> stats,
            Stat stat,
            @Nullable String next) {}

    /**
     * Result of one operation of a multi.
     *
     * @param path path of the znode; the server completes the path of a sequential znode
     * @param stat the Stat after a write of data, and after a create if the server reports it; otherwise null
     */
    public record Result(String path, @Nullable Stat stat) {}

    /** Reads the data of a znode. The result is empty if the znode is missing. */
    public static Call<Optional<Data>> read(String path) {
        return data(path).optional();
    }

    /** Reads the Stat of a znode. The result is empty if the znode is missing. */
    public static Call<Optional<Stat>> stat(String path) {
        return exists(path).optional();
    }

    /** Reads the names of the children, in one state and in no order. The result is empty if the znode is missing. */
    public static Call<Optional<Children>> childNames(String path) {
        return children(path).optional();
    }

    private Call<Optional<T>> optional() {
        Reader<Optional<T>> present = (in, chroot) -> Optional.of(reply.read(in, chroot));
        return new Call<>(request, path, present, watch, new Options<>(null, null, Optional.empty(), false));
    }

    /**
     * Returns this read with a watch, which fires once: when the data or the children that were read change, or the znode is deleted. If
     * the result is empty, it fires when the znode is created. A call that fails may set no watch.
     *
     * @throws IllegalArgumentException unless this call reads the data, the Stat or the children of one znode
     */
    public Call<T> watchedBy(Watcher watcher) {
        return watched().reportingTo(watcher);
    }

    /** Returns this read with a watch as that of {@link #watchedBy}, which reports to the {@link Client.Listener}. */
    public Call<T> watched() {
        ClientRequest watching = switch (request) {
            case ClientRequest.GetData read -> new ClientRequest.GetData(read.path(), true);
            case ClientRequest.Exists read -> new ClientRequest.Exists(read.path(), true);
            case ClientRequest.GetChildren read -> new ClientRequest.GetChildren(read.path(), true, read.withStat());
            case ClientRequest.ListPage page ->
                new ClientRequest.ListPage(page.path(), true, page.after(), page.limit(), page.withStats());
            case ClientRequest.ListChildren list ->
                new ClientRequest.ListChildren(
                        list.path(), true, list.filter(), list.hasDetails(), list.withStats(), list.withData());
            default -> throw new IllegalArgumentException("only a read of data, a Stat or children can have a watch");
        };
        WatchList list = switch (watching) {
            case ClientRequest.GetData _ -> WatchList.DATA;
            case ClientRequest.Exists _ -> WatchList.EXISTS;
            default -> WatchList.CHILDREN;
        };
        return new Call<>(watching, path, reply, list, options);
    }

    private Call<T> reportingTo(Watcher watcher) {
        return with(new Options<>(Objects.requireNonNull(watcher), options.timeout(), options.ifMissing(), false));
    }

    /** Returns this call with another deadline than that of {@link Client.Builder#callTimeout}. The time starts when it is executed. */
    public Call<T> within(Duration timeout) {
        Deadline.requirePositive("the timeout", timeout);
        return with(new Options<>(options.watcher(), timeout, options.ifMissing(), false));
    }

    private Call<T> with(Options<T> other) {
        return new Call<>(request, path, reply, watch, other);
    }

    /** Reads the data of a znode that must exist. */
    public static Call<Data> data(String path) {
        return new Call<>(
                new ClientRequest.GetData(valid(path), false),
                path,
                in -> new Data(array(in.readBuffer()), in.readStat()),
                null);
    }

    /** Returns {@link #data(String)}, which is {@link #watched} if {@code isWatching} is true. */
    public static Call<Data> data(String path, boolean isWatching) {
        return isWatching ? data(path).watched() : data(path);
    }

    /**
     * Reads the data of several znodes with one request, which Apache ZooKeeper has since 3.6. A result is empty if its znode is
     * missing, or if the caller may not read it.
     */
    public static Call<List<Optional<Data>>> dataOfAll(List<String> paths) {
        List<ClientRequest.Read> reads = new ArrayList<>(paths.size());
        paths.forEach(path -> reads.add(new ClientRequest.GetData(valid(path), false)));
        return new Call<>(new ClientRequest.MultiRead(reads), "", in -> values(in, reads.size()), null);
    }

    private static List<Optional<Data>> values(ReplyDecoder in, int count) throws MalformedBytesException {
        List<Optional<Data>> values = in.readMultiRead(part -> new Data(array(part.readBuffer()), part.readStat()));
        if (values.size() != count) {
            throw new MalformedBytesException(count + " reads have " + values.size() + " results");
        }
        return values;
    }

    /** Reads the Stat of a znode that must exist. Its watch is set even if the znode is missing. */
    public static Call<Stat> exists(String path) {
        return new Call<>(new ClientRequest.Exists(valid(path), false), path, ReplyDecoder::readStat, null);
    }

    /** Reads the names of the children of a znode that must exist. */
    public static Call<Children> children(String path) {
        return new Call<>(
                new ClientRequest.GetChildren(valid(path), false, true),
                path,
                in -> new Children(in.readList(ReplyDecoder::readString), in.readStat()),
                null);
    }

    /**
     * Reads one page of children, at a cost that does not depend on the size of the directory. The order is not alphabetical, but the
     * same on all servers. So consecutive pages list each child that exists throughout exactly once, also across a failover.
     *
     * <p>Apache ZooKeeper has no paged listing. The client then sends getChildren, and the page has all remaining
     * children, whatever the limit is. To find that out, the first page on each connection and the requests behind it take one more
     * round trip. {@link Client#send} does not wait for it.
     *
     * @param after empty for the first page, and then {@link Page#next}
     * @param limit maximum number of children; a page also ends at 256 KiB
     * @throws IllegalArgumentException if the limit is less than 1
     */
    public static Call<Page> page(String path, String after, int limit) {
        return page(path, after, limit, false, false);
    }

    /**
     * Reads one page of children as {@link #page(String, String, int)} does.
     *
     * @param withStats true to fill {@link Page#stats}
     * @param isWatching true for a {@link #watched} page; a watch on the first page covers the whole listing
     */
    public static Call<Page> page(String path, String after, int limit, boolean withStats, boolean isWatching) {
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be at least 1: " + limit);
        }
        return new Call<>(
                new ClientRequest.ListPage(valid(path), isWatching, bytes(after), limit, withStats),
                path,
                in -> PageReplies.read(in, withStats),
                isWatching ? WatchList.CHILDREN : null);
    }

    boolean isPage() {
        return request instanceof ClientRequest.ListPage;
    }

    /** Returns this call in a form that a server without paged listing knows. */
    @SuppressWarnings("unchecked") // The reply to a ListPage is a Page.
    Call<T> withoutPages() {
        if (!(request instanceof ClientRequest.ListPage page)) {
            return this;
        }
        return new Call<>(
                new ClientRequest.GetChildren(page.path(), page.watch(), true),
                path,
                (in, _) -> (T) PageReplies.readRest(in, Paths.text(page.after())),
                watch,
                options);
    }

    /** Creates a znode. Its parent must exist; see {@link Client#createParents}. */
    public static Call<Created> create(String path, byte @Nullable [] data, List<AccessRule> acl, CreateOptions mode) {
        Bytes target = valid(path, mode.isSequential() ? "0" : "");
        return write(
                new Request.Create(target, copy(data), entries(acl), mode.mode(), mode.ttlMillis(), true),
                path,
                (in, chroot) -> new Created(chroot.toClient(in.readString()), in.readStat()));
    }

    /** Creates a persistent znode with the request that ZooKeeper 3.4 knows too. Returns its path. */
    public static Call<String> createWithoutStat(String path, byte @Nullable [] data, List<AccessRule> acl) {
        return write(
                new Request.Create(valid(path), copy(data), entries(acl), CreateOptions.PERSISTENT.mode(), 0, false),
                path,
                (in, chroot) -> chroot.toClient(in.readString()));
    }

    /** Replaces data, whatever its version is. */
    public static Call<Stat> set(String path, byte @Nullable [] data) {
        return set(path, data, ANY_VERSION);
    }

    /**
     * Replaces data.
     *
     * @param version version that the data must have, or -1 for any
     */
    public static Call<Stat> set(String path, byte @Nullable [] data, int version) {
        return write(new Request.SetData(valid(path), copy(data), version), path, ReplyDecoder::readStat);
    }

    /** Deletes a znode, whatever its version is. */
    public static Call<Void> delete(String path) {
        return delete(path, ANY_VERSION);
    }

    /**
     * Deletes a znode.
     *
     * @param version version that the data must have, or -1 for any
     */
    public static Call<Void> delete(String path, int version) {
        return write(new Request.Delete(valid(path), version), path, Call::nothing);
    }

    /** Compares the version of a znode's data. Works only as a part of a multi: alone, it causes an {@link IllegalArgumentException}. */
    public static Call<Void> check(String path, int version) {
        return write(new Request.Check(valid(path), version), path, Call::nothing);
    }

    /** Creates a znode unless it exists, and returns its path. The mode must be persistent or ephemeral. See {@link Client#supports}. */
    public static Call<String> createIfMissing(
            String path, byte @Nullable [] data, List<AccessRule> acl, CreateOptions mode) {
        if (mode.mode() != CreateMode.PERSISTENT && mode.mode() != CreateMode.EPHEMERAL) {
            throw new IllegalArgumentException("the mode must be persistent or ephemeral, not " + mode.mode());
        }
        return write(
                new Request.CreateIfMissing(
                        new Request.Create(valid(path), copy(data), entries(acl), mode.mode(), false)),
                path,
                (in, chroot) -> chroot.toClient(in.readString()));
    }

    /** Deletes a znode, but also succeeds if it is missing, has another version, or has children. See {@link Client#supports}. */
    public static Call<Void> tryDelete(String path, int version) {
        return write(new Request.TryDelete(valid(path), version), path, Call::nothing);
    }

    /**
     * Deletes a znode and all znodes below it, or nothing. Succeeds if the znode is missing. See {@link Client#supports}.
     *
     * @param limit maximum number of znodes; a subtree above it, or above the limit of the server, gives {@link ServerError#NOT_EMPTY}
     */
    public static Call<Void> deleteRecursive(String path, int limit) {
        return write(new Request.DeleteRecursive(valid(path), notNegative(limit)), path, Call::nothing);
    }

    /** Fails if a znode exists. Meant as a part of a multi. See {@link Client#supports}. */
    public static Call<Void> checkMissing(String path) {
        return write(new Request.CheckMissing(valid(path), -1), path, Call::nothing);
    }

    /** Compares each field of a znode's Stat that is not -1 in {@code expected}. Meant as a part of a multi. See {@link Client#supports}. */
    public static Call<Void> checkStat(String path, Stat expected) {
        return write(new Request.CheckStat(valid(path), -1, expected), path, Call::nothing);
    }

    /**
     * Reads the children with their Stats, in one state. The caller must be allowed to read each of them. A watch does not see changes of
     * the children's data. See {@link Client#supports}.
     */
    public static Call<Listing> list(String path) {
        return list(path, false);
    }

    /** Reads the children as {@link #list} does, with their data. */
    public static Call<Listing> listWithData(String path) {
        return list(path, true);
    }

    private static Call<Listing> list(String path, boolean withData) {
        return new Call<>(
                new ClientRequest.ListChildren(valid(path), false, ClientRequest.ChildFilter.ALL, true, true, withData),
                path,
                in -> listing(in, withData),
                null);
    }

    private static Listing listing(ReplyDecoder in, boolean withData) throws MalformedBytesException {
        List<String> names = in.readList(ReplyDecoder::readString);
        Stat parent = in.readStat();
        List<Stat> stats = in.readList(ReplyDecoder::readStat);
        int values = in.readInt();
        if (stats.size() != names.size() || values != (withData ? names.size() : 0)) {
            throw new MalformedBytesException(
                    names.size() + " children have " + stats.size() + " Stats and " + values + " values");
        }
        List<Child> children = new ArrayList<>(names.size());
        for (int i = 0; i < names.size(); i++) {
            children.add(new Child(names.get(i), stats.get(i), withData ? array(in.readBuffer()) : null));
        }
        return new Listing(children, parent);
    }

    /**
     * Reads the paths of the znodes below a znode, level by level. A znode that the caller may not read is left out with its subtree.
     * See {@link Client#supports}.
     *
     * @param limit number of paths at which the list ends
     */
    public static Call<List<String>> descendants(String path, int limit) {
        return new Call<>(
                new ClientRequest.ListDescendants(valid(path), notNegative(limit)),
                path,
                (in, chroot) -> chroot.toClient(in.readList(ReplyDecoder::readString)),
                null);
    }

    private static int notNegative(int limit) {
        if (limit < 0) {
            throw new IllegalArgumentException("the limit must not be negative: " + limit);
        }
        return limit;
    }

    /** Reads an access list. */
    public static Call<AccessList> acl(String path) {
        return new Call<>(
                new ClientRequest.GetAcl(valid(path)), path, in -> new AccessList(rules(in), in.readStat()), null);
    }

    /** Reads an access list, and also whether the znode is a container or has a time to live, which its Stat hides. */
    public static Call<Attributes> attributes(String path) {
        return new Call<>(
                new ClientRequest.GetAcl(valid(path)),
                path,
                in -> new Attributes(
                        rules(in), in.readStat(), in.hasMore() ? OptionalLong.of(in.readLong()) : OptionalLong.empty()),
                null);
    }

    private static List<AccessRule> rules(ReplyDecoder in) throws MalformedBytesException {
        return in.readList(each -> new AccessRule(each.readInt(), each.readString(), each.readString()));
    }

    /**
     * Replaces an access list.
     *
     * @param version version that the access list must have, or -1 for any
     */
    public static Call<Stat> setAcl(String path, List<AccessRule> acl, int version) {
        return write(new Request.SetAcl(valid(path), entries(acl), version), path, ReplyDecoder::readStat);
    }

    /** Waits until the server has caught up with the leader. Returns the zxid that the server has reached. */
    public static Call<Long> sync(String path) {
        return new Call<>(new ClientRequest.Sync(valid(path)), path, ReplyDecoder::zxid, null);
    }

    /** Lists the identities of this connection. */
    public static Call<List<ClientIdentity>> whoAmI() {
        return new Call<>(
                new ClientRequest.WhoAmI(),
                "",
                in -> in.readList(each -> new ClientIdentity(each.readString(), each.readString())),
                null);
    }

    /** Lists the ephemeral znodes of this session whose paths start with a prefix. */
    public static Call<List<String>> ephemerals(String prefix) {
        return new Call<>(
                new ClientRequest.GetEphemerals(bytes(prefix)),
                prefix,
                (in, chroot) -> chroot.toClient(in.readList(ReplyDecoder::readString)),
                null);
    }

    /** Counts the znodes below a znode. */
    public static Call<Integer> count(String path) {
        return new Call<>(new ClientRequest.GetAllChildrenNumber(valid(path)), path, ReplyDecoder::readInt, null);
    }

    /** Adds a persistent watch for all changes of a znode and of its list of children. The znode need not exist. */
    public static Call<Void> watch(String path, Watcher watcher) {
        return watch(path).reportingTo(watcher);
    }

    /** Adds a watch as {@link #watch(String, Watcher)} does, which reports to the {@link Client.Listener}. */
    public static Call<Void> watch(String path) {
        return new Call<>(new ClientRequest.AddWatch(valid(path), false), path, Call::nothing, WatchList.PERSISTENT);
    }

    /** Adds a persistent watch for the creation, the deletion and the data of a znode and of all znodes below it. */
    public static Call<Void> watchSubtree(String path, Watcher watcher) {
        return watchSubtree(path).reportingTo(watcher);
    }

    /** Adds a watch as {@link #watchSubtree(String, Watcher)} does, which reports to the {@link Client.Listener}. */
    public static Call<Void> watchSubtree(String path) {
        return new Call<>(new ClientRequest.AddWatch(valid(path), true), path, Call::nothing, WatchList.RECURSIVE);
    }

    /** Removes all watches of this client on a path. */
    public static Call<Void> removeWatches(String path) {
        return new Call<>(new ClientRequest.RemoveWatches(valid(path), WatchKind.ANY), path, Call::nothing, null);
    }

    /**
     * Executes several writes, all or none. If one fails, so does the call: its {@link ServerErrorException} has the error, the path and the
     * {@linkplain ServerErrorException#operationIndex index} of that operation.
     *
     * @param parts creates, deletes, sets of data, and checks
     * @throws IllegalArgumentException if a part is a read, a {@link #setAcl} or a multi
     */
    public static Call<List<Result>> multi(List<Call<?>> parts) {
        List<Request> writes = new ArrayList<>();
        for (Call<?> part : parts) {
            if (!(part.request instanceof ClientRequest.Write write)) {
                throw new IllegalArgumentException("a multi can contain only writes");
            }
            if (write.request() instanceof Request.Multi) {
                throw new IllegalArgumentException("a multi cannot contain another multi");
            }
            if (write.request() instanceof Request.SetAcl) {
                throw new IllegalArgumentException("a multi cannot contain the setAcl of " + part.path);
            }
            writes.add(write.request());
        }
        List<String> paths = parts.stream().map(Call::path).toList();
        return write(new Request.Multi(writes), "", (in, chroot) -> results(in.readMulti(), paths, chroot));
    }

    /** In a refused multi, the operations before the one that failed have no error. */
    private static List<Result> results(List<ReplyDecoder.PartResult> parts, List<String> paths, Chroot chroot)
            throws MalformedBytesException {
        if (parts.size() != paths.size()) {
            throw new MalformedBytesException(paths.size() + " operations have " + parts.size() + " results");
        }
        List<Result> results = new ArrayList<>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            ReplyDecoder.PartResult part = parts.get(i);
            if (part.error() != 0) {
                throw ServerErrorException.ofOperation(i, part.error(), paths.get(i));
            }
            String created = part.path();
            results.add(new Result(created == null ? paths.get(i) : chroot.toClient(created), part.stat()));
        }
        return results;
    }

    /**
     * Changes the members of an ensemble with {@code reconfigEnabled=true}. Returns the new data of {@code /zookeeper/config}.
     *
     * @param joining lines of new or changed servers with commas between them, or null
     * @param leaving numbers of servers with commas between them, or null
     */
    public static Call<Data> reconfig(@Nullable String joining, @Nullable String leaving) {
        return new Call<>(
                new ClientRequest.Reconfig(
                        joining == null ? null : bytes(joining), leaving == null ? null : bytes(leaving), null, -1),
                "/zookeeper/config",
                in -> new Data(array(in.readBuffer()), in.readStat()),
                null);
    }

    /**
     * Sends a command to the outcome registry of a Synod ensemble.
     *
     * @hidden Only the transaction manager and its commands use it.
     */
    public static Call<RegistryReply> registry(RegistryRequest request) {
        return new Call<>(
                new ClientRequest.ServiceCall(RegistryRequest.SERVICE, request.encode()),
                RegistryRequest.path(request.realm()),
                in -> RegistryReply.decode(Objects.requireNonNullElse(in.readBuffer(), Bytes.EMPTY)),
                null);
    }

    static Call<Object> close() {
        return new Call<>(new ClientRequest.CloseSession(), "", in -> NOTHING, null);
    }

    static Call<Object> ping() {
        return new Call<>(new ClientRequest.Ping(), "", in -> NOTHING, null);
    }

    static Call<Object> auth(Auth auth) {
        return new Call<>(new ClientRequest.Auth(bytes(auth.scheme()), bytes(auth.secret())), "", in -> NOTHING, null);
    }

    /** Sends one token of a login with SASL. Returns the server's next token, empty if there is none. */
    static Call<byte[]> sasl(byte[] token) {
        return new Call<>(
                new ClientRequest.Sasl(Bytes.wrap(token)),
                "",
                in -> {
                    Bytes next = in.readBuffer();
                    return next == null ? new byte[0] : next.toArray();
                },
                null);
    }

    /** Sets the watches again after a reconnect. */
    static Call<Object> restore(long lastZxid, Map<WatchList, List<String>> watches) {
        RearmedWatches lists = new RearmedWatches(
                paths(watches, WatchList.DATA),
                paths(watches, WatchList.EXISTS),
                paths(watches, WatchList.CHILDREN),
                paths(watches, WatchList.PERSISTENT),
                paths(watches, WatchList.RECURSIVE));
        return new Call<>(new ClientRequest.SetWatches(lastZxid, lists, false), "", in -> NOTHING, null);
    }

    private static <R> Call<R> write(Request request, String path, ReplyDecoder.Element<R> reply) {
        return new Call<>(new ClientRequest.Write(request), path, reply, null);
    }

    private static <R> Call<R> write(Request request, String path, Reader<R> reply) {
        return new Call<>(new ClientRequest.Write(request), path, reply, null);
    }

    private static List<Bytes> paths(Map<WatchList, List<String>> watches, WatchList kind) {
        return watches.getOrDefault(kind, List.of()).stream().map(Call::bytes).toList();
    }

    private static List<Acl> entries(List<AccessRule> acl) {
        return acl.stream()
                .map(entry -> Acl.of(entry.permissions(), entry.scheme(), entry.id()))
                .toList();
    }

    @SuppressWarnings("NullAway") // Void has no other value.
    private static Void nothing(ReplyDecoder unused) {
        return null;
    }

    private static Bytes valid(String path) {
        return valid(path, "");
    }

    /** @param suffix stands for what the server appends */
    private static Bytes valid(String path, String suffix) {
        Bytes encoded = bytes(path);
        // The encoding turns half of a surrogate pair into a question mark.
        if (!Paths.isValid(suffix.isEmpty() ? encoded : bytes(path + suffix))
                || !Paths.text(encoded).equals(path)) {
            throw new IllegalArgumentException(
                    "\"" + path + "\" is not a valid path: it must begin with a slash, and"
                            + " have no slash at its end, no name that is empty, . or .., and no character that ZooKeeper forbids");
        }
        return encoded;
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static @Nullable Bytes copy(byte @Nullable [] data) {
        return data == null ? null : Bytes.wrap(data.clone());
    }

    private static byte @Nullable [] array(@Nullable Bytes data) {
        return data == null ? null : data.toArray();
    }

    /** Returns the path of the request, empty if it has none. */
    public String path() {
        return path;
    }

    @Nullable
    Watcher watcher() {
        return options.watcher();
    }

    @Nullable
    Duration timeout() {
        return options.timeout();
    }

    /** Returns the list to which this call has added a watch if its reply has this error, or null. */
    @Nullable
    WatchList watchAfter(ServerError error) {
        if (error != ServerError.OK) {
            return watch == WatchList.EXISTS && error == ServerError.NO_NODE ? watch : null;
        }
        if (options.onlyWatchesCreation()) {
            return null;
        }
        // For an existing znode, the server registers a watch on its data.
        return watch == WatchList.EXISTS ? WatchList.DATA : watch;
    }

    /**
     * Returns the request that must precede this one, or null. A server sets no watch if it finds no data or children to read, so the
     * watcher of an empty result would never hear of the creation.
     */
    @Nullable
    Call<?> creationWatch() {
        if (options.ifMissing() == null
                || watch == null
                || watch == WatchList.EXISTS
                || !(request instanceof ClientRequest.Read read)) {
            return null;
        }
        return new Call<>(
                new ClientRequest.Exists(read.path(), true),
                path,
                (_, _) -> NOTHING,
                WatchList.EXISTS,
                new Options<>(options.watcher(), null, NOTHING, true));
    }

    boolean needsMulti() {
        return request instanceof ClientRequest.Write write && write.request() instanceof Request.Check;
    }

    boolean removesWatches() {
        return request instanceof ClientRequest.RemoveWatches;
    }

    /** Returns the features of ClickHouse Keeper that the request needs. */
    Set<KeeperFlag> neededFlags() {
        Set<KeeperFlag> flags = EnumSet.noneOf(KeeperFlag.class);
        if (request instanceof ClientRequest.ListChildren) {
            flags.add(KeeperFlag.LIST_WITH_STAT_AND_DATA);
        } else if (request instanceof ClientRequest.ListDescendants) {
            flags.add(KeeperFlag.GET_CHILDREN_RECURSIVE);
        } else if (request instanceof ClientRequest.Write write) {
            addFlags(write.request(), flags);
        }
        return flags;
    }

    private static void addFlags(Request write, Set<KeeperFlag> flags) {
        switch (write) {
            case Request.CreateIfMissing _ -> flags.add(KeeperFlag.CREATE_IF_NOT_EXISTS);
            case Request.TryDelete _ -> flags.add(KeeperFlag.TRY_REMOVE);
            case Request.DeleteRecursive _ -> flags.add(KeeperFlag.REMOVE_RECURSIVE);
            case Request.CheckMissing _ -> flags.add(KeeperFlag.CHECK_NOT_EXISTS);
            case Request.CheckStat _ -> flags.add(KeeperFlag.CHECK_STAT);
            case Request.Multi multi -> multi.parts().forEach(part -> addFlags(part, flags));
            case Request.Create _, Request.Delete _, Request.SetData _, Request.SetAcl _, Request.Check _ -> {
                // Every server has these.
            }
        }
    }

    /** Returns true if the request can change data. */
    boolean isWrite() {
        return request instanceof ClientRequest.Write
                || request instanceof ClientRequest.Reconfig
                || request instanceof ClientRequest.ServiceCall;
    }

    /**
     * Returns this call for a session with a chroot. Its {@link #path} stays that of the application.
     *
     * @throws IllegalArgumentException if a path does not begin with a slash
     */
    Call<T> below(Chroot chroot) {
        return chroot.root().isEmpty()
                ? this
                : new Call<>(chroot.toServer(request), path, (in, none) -> reply.read(in, chroot), watch, options);
    }

    /** Returns the request as one frame, with its length. */
    byte[] frame(int xid) {
        ByteWriter out = new ByteWriter(INITIAL_BYTES);
        RequestEncoder.encode(out, xid, request);
        return out.toBytes().toArray();
    }

    /** Returns the result in a reply, or throws its error as a {@link ServerErrorException}. */
    T readReply(ReplyDecoder in) throws MalformedBytesException {
        ServerError error = ServerError.of(in.error());
        T ifMissing = options.ifMissing();
        if (error == ServerError.OK) {
            return reply.read(in, Chroot.NONE);
        }
        if (error == ServerError.NO_NODE && ifMissing != null) {
            return ifMissing;
        }
        throw error == ServerError.THROTTLED && in.hasMore()
                ? ServerErrorException.busy(this, in.readInt(), in.readInt())
                : new ServerErrorException(in.error(), path);
    }
}
