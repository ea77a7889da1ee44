package synod.service.mirror.state;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.WriteMode;
import synod.tree.Hash64;
import synod.tree.Paths;
import synod.tree.Request;

/** The replicated state of log shipping. It is empty, and adds nothing to snapshots and digests, until the first command. */
public final class ShippingState {
    private static final Bytes SOME_COUNTER = Paths.of("0000000000");

    final TreeMap<String, Subscriber> subscribers = new TreeMap<>();
    final TreeMap<String, SourceFence> fences = new TreeMap<>();
    final TreeMap<String, MirrorState> mirrors = new TreeMap<>();
    Lineage earlier = Lineage.EMPTY;
    int formation;
    long number;
    long entryMillis;
    long logGeneration;
    long leapZxid;
    long apachePasswordsEndMillis;
    boolean isUsed;

    // Derived from the other fields by refresh().
    private long hash;
    private @Nullable MirrorState whole;
    private List<Bytes> partRoots = List.of();
    private List<SourceFence> closed = List.of();
    private WriteMode writeMode = WriteMode.WRITABLE;

    /** Returns the position of this ensemble, given its zxid; none if it has no formation yet. */
    public Position position(long zxid) {
        return formation == 0 ? Position.NONE : new Position(formation, zxid, number);
    }

    /** Returns the formations before the present one. */
    public Lineage earlier() {
        return earlier;
    }

    /** Returns a random number that changes whenever the change log begins again; 0 while there is no change log. */
    public long logGeneration() {
        return logGeneration;
    }

    /** Returns the first zxid after the last promotion; 0 if there was none. */
    public long leapZxid() {
        return leapZxid;
    }

    /** Returns true if sessions from Apache ZooKeeper may still use their old passwords, which any client can compute. */
    public boolean acceptsApachePasswords(long timeMillis) {
        return timeMillis < apachePasswordsEndMillis;
    }

    /** Returns the mirror that this whole ensemble is, or null. */
    public @Nullable MirrorState whole() {
        return whole;
    }

    /** Returns the write mode of this ensemble. */
    public WriteMode writeMode() {
        return writeMode;
    }

    /** Returns true if this ensemble creates no zxids: it is a whole mirror, or it is fenced. */
    public boolean isFrozen() {
        return writeMode == WriteMode.FROZEN;
    }

    /** Returns true after the first command. */
    public boolean isUsed() {
        return isUsed;
    }

    /** Returns the subscribers by their ids. */
    public SortedMap<String, Subscriber> subscribers() {
        return Collections.unmodifiableSortedMap(subscribers);
    }

    /** Returns the last fence of each successor. */
    public SortedMap<String, SourceFence> fences() {
        return Collections.unmodifiableSortedMap(fences);
    }

    /** Returns the fences that pause or refuse writes. */
    public List<SourceFence> activeFences() {
        return closed;
    }

    /** Returns the mirrors in this ensemble by their names. */
    public SortedMap<String, MirrorState> mirrors() {
        return Collections.unmodifiableSortedMap(mirrors);
    }

    /** Returns true if this ensemble takes no writes, and neither begins nor ends sessions. */
    public boolean isReadOnly() {
        return writeMode != WriteMode.WRITABLE;
    }

    /** Returns the clients that this ensemble accepts. */
    public MirrorConfig.Serve serve() {
        if (!closed.isEmpty() && closed.stream().anyMatch(this::keepsClientsOut)) {
            // A client would see the zxid of the recovery, from which this ensemble goes back if it follows a promoted
            // mirror.
            return MirrorConfig.Serve.NONE;
        }
        if (whole != null) {
            // During a promotion, writers look for the new ensemble. They must wait for it instead of getting an error.
            boolean isSteady = whole.phase == MirrorPhase.FOLLOWING || whole.phase == MirrorPhase.COMPARING;
            return isSteady && !whole.applied.isNone() ? whole.config.serve() : MirrorConfig.Serve.NONE;
        }
        return isReadOnly() ? MirrorConfig.Serve.READONLY : MirrorConfig.Serve.ALL;
    }

    /** Returns true for a wait for a mirror, while the data is still that of its recovery or restore. */
    private boolean keepsClientsOut(SourceFence fence) {
        // A seed has no formation. Its ensemble draws one when the first mirror connects.
        return fence.awaitsIn(formation) || (whole == null && fence.awaitsIn(0));
    }

    /** Returns the ids of the mirrors that have not connected since a recovery or a restore. A whole mirror waits for none. */
    public List<String> awaitedMirrors() {
        return whole != null
                ? List.of()
                : closed.stream()
                        .flatMap(fence -> Stream.ofNullable(fence.awaitedMirror()))
                        .toList();
    }

    /** Returns true for the id that stands for the old source among the {@link #possibleSuccessors}. No mirror connects with it. */
    public static boolean isOldSource(String id) {
        return id.equals(MirrorMachine.WAY_BACK);
    }

    /** Returns the ids of the mirrors for which this state would wait after a recovery or a restore. */
    public List<String> mirrorsToAwait() {
        return isFrozen() ? List.of() : possibleSuccessors();
    }

    /** Returns the ids of the mirrors that may be promoted without this state knowing it. */
    List<String> promotableMirrors() {
        Stream<String> known = subscribers.values().stream()
                .filter(Subscriber::isMirror)
                .map(Subscriber::id)
                .filter(id -> !hasFenced(id));
        return Stream.concat(known, awaitedMirrors().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Returns the ids for which a recovery or a seed of this state waits. The old source of a promoted ensemble may have followed it and taken over again
     * since this state. Until it has followed, its id is unknown, so the subscriber for the failback stands for it.
     */
    public List<String> possibleSuccessors() {
        List<String> known = promotableMirrors();
        boolean mayHaveFailedBack = !isFrozen()
                && subscribers.containsKey(MirrorMachine.WAY_BACK)
                && mirrors.values().stream()
                        .anyMatch(mirror -> mirror.config.filter().isWhole() && !mirror.config.isApache());
        return known.isEmpty() && mayHaveFailedBack ? List.of(MirrorMachine.WAY_BACK) : known;
    }

    /** The promotion of this mirror is known, and it will not connect again. */
    private boolean hasFenced(String mirror) {
        SourceFence fence = fences.get(mirror);
        return fence != null && fence.state() == SourceFence.State.FENCED;
    }

    /** Returns the command that ends the wait for a mirror; null if this ensemble does not wait for it. */
    public @Nullable ShippingCommand endOfWaitFor(String mirror) {
        return closed.stream()
                .filter(fence -> mirror.equals(fence.awaitedMirror()))
                .map(SourceFence::resumption)
                .findFirst()
                .orElse(null);
    }

    /** Returns true if this history has a promotion or a switch that is not earlier than the one whose first zxid is given. */
    public boolean hasLaterPromotion(long otherLeapZxid, long zxid) {
        // A recovery raises the zxid too, but it says nothing about the site that clients use. A whole mirror has only
        // zxids of its source.
        return (whole == null ? leapZxid : zxid) >= otherLeapZxid;
    }

    /** Returns the mirrors that follow their sources and write to a subtree that the test accepts. */
    public List<MirrorState> mirrorsOf(Predicate<Bytes> subtree) {
        return mirrors.isEmpty()
                ? List.of()
                : mirrors.values().stream()
                        .filter(mirror -> !mirror.phase.isWritable()
                                && mirror.config.roots().stream().anyMatch(subtree))
                        .toList();
    }

    /**
     * Returns the reason why a mirror must not replace the znodes at its paths, or null. After a promotion, this ensemble has the only
     * copy of their writes until it is fenced. The request can be a late or repeated one from before the promotion.
     */
    private @Nullable String obstacleToReplace(MirrorConfig config) {
        return obstacleToReplace(config, this::isHandedOver);
    }

    /** Returns the obstacle that the log of a feature level sees. Level 2 takes the pause of a switch for a fence. */
    @Nullable
    String obstacleToReplace(MirrorConfig config, int featureLevel) {
        if (featureLevel >= FeatureLevel.THIRD) {
            return obstacleToReplace(config);
        }
        return featureLevel == FeatureLevel.SECOND ? obstacleToReplace(config, this::isClosed) : null;
    }

    private static boolean includes(PathFilter filter, Bytes path) {
        return filter.covers(path) && filter.selects(path);
    }

    /** A pause is not enough: the successor may still lack writes, and the switch can be cancelled. */
    private boolean isHandedOver(Bytes path) {
        return isFrozen()
                || isInPart(path)
                || closed.stream()
                        .filter(fence -> fence.state() == SourceFence.State.FENCED)
                        .anyMatch(fence -> includes(fence.filter(), path));
    }

    private @Nullable String obstacleToReplace(MirrorConfig config, Predicate<Bytes> hasOtherCopy) {
        for (MirrorState old : mirrors.values()) {
            for (Bytes root : config.roots()) {
                if (old.phase.isWritable()
                        && !hasOtherCopy.test(root)
                        && old.config.roots().stream()
                                .anyMatch(path -> Paths.contains(path, root) || Paths.contains(root, path))) {
                    return "the mirror " + old.config.name()
                            + " was promoted, so only this ensemble may have the newest writes to "
                            + Paths.text(root) + ". To overwrite them anyway, run synod mirror remove "
                            + old.config.name() + " first";
                }
            }
        }
        return null;
    }

    /** Returns true if a path belongs to a part that follows its source. */
    public boolean isInPart(Bytes path) {
        for (int i = 0; i < partRoots.size(); i++) {
            if (Paths.contains(partRoots.get(i), path)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if a client must not make this write, because it touches a mirrored or fenced path. */
    public boolean refuses(Request request) {
        if (isReadOnly() || (partRoots.isEmpty() && closed.isEmpty())) {
            return isReadOnly();
        }
        return switch (request) {
            case Request.Create create -> {
                // An ephemeral znode cannot become the parent of a mirrored subtree.
                yield isClosed(nameOf(create))
                        || (create.mode().isEphemeral()
                                && partRoots.stream().anyMatch(root -> Paths.contains(create.path(), root)));
            }
            case Request.CreateIfMissing createIfMissing -> refuses(createIfMissing.create());
            case Request.Delete _, Request.TryDelete _, Request.SetData _, Request.SetAcl _ -> isClosed(request.path());
            case Request.DeleteRecursive _ ->
                isClosed(request.path())
                        || partRoots.stream().anyMatch(root -> Paths.contains(request.path(), root))
                        || closed.stream().anyMatch(fence -> fence.filter().leadsTo(request.path()));
            case Request.Check _, Request.CheckMissing _, Request.CheckStat _ -> false;
            case Request.Multi multi -> multi.parts().stream().anyMatch(this::refuses);
        };
    }

    /** A sequential name is not known yet, but it is a sibling of its prefix. */
    private static Bytes nameOf(Request.Create create) {
        if (!create.mode().isSequential()) {
            return create.path();
        }
        ByteWriter name = new ByteWriter(create.path().length() + SOME_COUNTER.length());
        name.write(create.path());
        name.write(SOME_COUNTER);
        return name.toBytes();
    }

    /** Returns true if this ensemble must not change the znode at a path. */
    public boolean isClosed(Bytes path) {
        return isReadOnly() || isInPart(path) || closed.stream().anyMatch(fence -> includes(fence.filter(), path));
    }

    /** Returns 64 bits that depend on the state; 0 if it is empty. */
    public long digest() {
        return hash + number;
    }

    /**
     * Ends the formation, because a new ensemble begins with a backup of this state. The old ensemble may have used the next
     * zxids for other changes. A whole mirror has no changes of its own, and keeps its place.
     */
    public void onRestored(long zxid) {
        if (isUsed && whole == null) {
            earlier = earlier.with(position(zxid));
            formation = 0;
            logGeneration = 0;
            subscribers.clear();
            refresh();
        }
    }

    /**
     * Begins the formation of a new timeline, after {@link #onRestored}. With it, the successor of this ensemble can name its branch.
     *
     * @param awaited the mirrors that must connect before clients may
     */
    public void onRecovered(long zxid, long coin, List<String> awaited) {
        if (isUsed && whole == null) {
            formation = earlier.ends().isEmpty() ? 0 : ChangeRecorder.formationOf(coin);
            await(awaited, zxid);
            refresh();
        }
    }

    /** Lets a stopped state wait for exactly these mirrors, after {@link #onRestored}. A frozen state takes no writes anyway. */
    public void await(List<String> mirrorIds, long zxid) {
        if (isUsed && !isFrozen()) {
            fences.values().removeIf(SourceFence::isOfRecovery);
            for (String mirror : mirrorIds) {
                SourceFence pause = SourceFence.awaiting(mirror, formation, zxid);
                fences.put(pause.successor(), pause);
            }
            refresh();
        }
    }

    /** Records that a recovery could not leap, because this state is frozen. The lost servers may have taken writes after it. */
    public void postponeLeap() {
        fences.put(SourceFence.OWED_LEAPS, SourceFence.owedLeaps(takeOwedLeaps() + 1));
        refresh();
    }

    /** Returns the number of postponed leaps, and forgets them. */
    long takeOwedLeaps() {
        SourceFence owed = fences.remove(SourceFence.OWED_LEAPS);
        return owed == null ? 0 : owed.attempt();
    }

    void refresh() {
        isUsed = true;
        List<MirrorState> following = mirrorsOf(root -> true);
        whole = following.stream()
                .filter(mirror -> mirror.config.filter().isWhole())
                .findFirst()
                .orElse(null);
        partRoots = whole != null
                ? List.of()
                : following.stream()
                        .flatMap(mirror -> mirror.config.roots().stream())
                        .toList();
        closed = fences.values().stream()
                .filter(fence -> fence.state() != SourceFence.State.OPEN)
                .toList();
        if (whole != null || hasWholeFence(SourceFence.State.FENCED)) {
            writeMode = WriteMode.FROZEN;
        } else {
            writeMode = hasWholeFence(SourceFence.State.PAUSED) ? WriteMode.PAUSED : WriteMode.WRITABLE;
        }
        ByteWriter out = new ByteWriter(512);
        write(out);
        hash = Hash64.fold(Hash64.SEED, out.array(), 0, out.length());
    }

    private boolean hasWholeFence(SourceFence.State state) {
        return closed.stream().anyMatch(fence -> fence.filter().isWhole() && fence.state() == state);
    }

    /** Writes the fields that only commands change. */
    void write(ByteWriter out) {
        earlier.write(out);
        out.writeInt(formation);
        out.writeLong(logGeneration);
        out.writeLong(leapZxid);
        out.writeLong(apachePasswordsEndMillis);
        out.writeList(List.copyOf(subscribers.values()), Subscriber::write);
        out.writeList(List.copyOf(fences.values()), SourceFence::write);
        out.writeList(List.copyOf(mirrors.values()), MirrorState::write);
    }

    void read(ByteReader in) throws MalformedBytesException {
        earlier = Lineage.read(in);
        formation = in.readInt();
        logGeneration = in.readLong();
        leapZxid = in.readLong();
        apachePasswordsEndMillis = in.readLong();
        in.readList(Subscriber::read).forEach(subscriber -> subscribers.put(subscriber.id(), subscriber));
        in.readList(SourceFence::read).forEach(fence -> fences.put(fence.successor(), fence));
        in.readList(MirrorState::read).forEach(mirror -> mirrors.put(mirror.config.name(), mirror));
        refresh();
    }

    /** Returns the memory of the copies that are not complete yet. */
    public long copyBytes() {
        long bytes = 0;
        if (!mirrors.isEmpty()) {
            for (MirrorState mirror : mirrors.values()) {
                bytes += mirror.copy == null ? 0 : mirror.copy.bytes;
            }
        }
        return bytes;
    }
}
