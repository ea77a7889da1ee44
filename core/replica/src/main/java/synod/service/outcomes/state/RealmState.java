package synod.service.outcomes.state;

import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.OpenEpoch;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryLimits;
import synod.registry.RegistryRule;
import synod.tree.Hash64;

/** The epochs and entries of one realm. All changes pass through this class, which keeps the digest and asserts the rules. */
final class RealmState {
    final String name;
    private long nonce;
    long lastEpoch;
    long lastOrder;
    private final TreeMap<EpochId, OpenEpoch> epochs = new TreeMap<>();
    private final TreeMap<GlobalId, OutcomeEntry> entries = new TreeMap<>();
    private final TreeMap<EpochId, Integer> entryCounts = new TreeMap<>();
    private final ByteWriter scratch = new ByteWriter(256);

    /** The origins of predecessors whose decisions are all here. This is true only for the ensemble {@link #heir}, not for its backups. */
    private List<Long> inherited = List.of();

    private long heir;
    private long sum;
    private int items;

    RealmState(String name, long nonce) {
        this.name = name;
        this.nonce = nonce;
    }

    /** Returns the origin of the epochs that an ensemble opens. */
    long origin(long ensemble) {
        return Hash64.fold(nonce, ensemble);
    }

    /** Returns the origins that an ensemble has taken over, oldest first. All their epochs are closed. */
    List<Long> inherited(long ensemble) {
        return ensemble == heir ? inherited : List.of();
    }

    boolean hasInherited() {
        return !inherited.isEmpty();
    }

    /** Changes the origin, also for an ensemble that has had this realm before, and replaces the inherited ones. */
    void beginOrigin(long coin, long ensemble, List<Long> origins) {
        nonce = Hash64.fold(nonce, coin);
        heir = ensemble;
        inherited = List.copyOf(origins);
    }

    void writeInherited(ByteWriter out) {
        out.writeLong(heir);
        out.writeList(inherited, (origin, to) -> to.writeLong(origin));
    }

    void readInherited(ByteReader in) throws MalformedBytesException {
        heir = in.readLong();
        inherited = in.readList(ByteReader::readLong);
    }

    List<OpenEpoch> epochs() {
        return List.copyOf(epochs.values());
    }

    boolean hasEpoch(EpochId id) {
        return epochs.containsKey(id);
    }

    void add(OpenEpoch epoch) {
        RegistryRule.NO_CLOCK.check(epochs.put(epoch.id(), epoch) == null, epoch);
        sum += hash(epoch::write);
        items++;
    }

    void removeEpoch(EpochId id) {
        OpenEpoch epoch = epochs.remove(id);
        if (epoch != null) {
            sum -= hash(epoch::write);
            items--;
        }
    }

    @Nullable
    OutcomeEntry entry(GlobalId id) {
        return entries.get(id);
    }

    Collection<OutcomeEntry> entries() {
        return entries.values();
    }

    Collection<OutcomeEntry> entriesAfter(GlobalId id) {
        return entries.tailMap(id, false).values();
    }

    List<OutcomeEntry> entriesOf(EpochId epoch) {
        return List.copyOf(
                entries.subMap(new GlobalId(epoch, Long.MIN_VALUE), true, new GlobalId(epoch, Long.MAX_VALUE), true)
                        .values());
    }

    int entryCount(EpochId epoch) {
        return entryCounts.getOrDefault(epoch, 0);
    }

    void put(OutcomeEntry entry) {
        OutcomeEntry before = entries.put(entry.id(), entry);
        if (before != null) {
            RegistryRule.WRITE_ONCE.check(before.isDelegated() || before.isCommitted() == entry.isCommitted(), entry);
            count(before, -1);
        }
        RegistryRule.BOUNDED.check(entry.branches().size() <= RegistryLimits.BRANCHES, entry);
        count(entry, 1);
    }

    /** Removes an entry whose latest state is the argument. */
    void remove(OutcomeEntry last) {
        RegistryRule.KEEP_UNFINISHED.check(last.isFinished(), last);
        OutcomeEntry stored = entries.remove(last.id());
        if (stored != null) {
            count(stored, -1);
        }
    }

    private void count(OutcomeEntry entry, int sign) {
        sum += sign * hash(entry::write);
        items += sign * entry.items();
        int left = entryCount(entry.id().epoch()) + sign;
        if (left == 0) {
            entryCounts.remove(entry.id().epoch());
        } else {
            entryCounts.put(entry.id().epoch(), left);
        }
    }

    /** Returns the number of epochs, entries and branches. */
    int items() {
        return items;
    }

    long digest() {
        return Hash64.fold(hash(this::writeHead), hasInherited() ? sum + hash(this::writeInherited) : sum);
    }

    void writeHead(ByteWriter out) {
        out.writeText(name);
        out.writeLong(nonce);
        out.writeLong(lastEpoch);
        out.writeLong(lastOrder);
    }

    static RealmState readHead(ByteReader in) throws MalformedBytesException {
        RealmState realm = new RealmState(RegistryLimits.readName(in), in.readLong());
        realm.lastEpoch = in.readLong();
        realm.lastOrder = in.readLong();
        return realm;
    }

    private long hash(Consumer<ByteWriter> item) {
        scratch.reset();
        item.accept(scratch);
        return Hash64.fold(Hash64.SEED, scratch.array(), 0, scratch.length());
    }
}
