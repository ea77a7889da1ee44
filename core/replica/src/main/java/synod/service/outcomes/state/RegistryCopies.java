package synod.service.outcomes.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryLimits;

/**
 * Writes and reads the copy of a registry for a successor.
 *
 * <pre>
 * copy = (head of a realm, count:4 origin:8*, count:4 entry*)*, realms in ascending order
 * </pre>
 */
final class RegistryCopies implements RegistryHandover {
    /** A copy is one message and one command. This many items have at most 7 MB. */
    static final int MAX_ITEMS = 20_000;

    /** The number of switches after which a realm presumes no abort for a branch that recovery has still not seen. */
    static final int MAX_ORIGINS = 8;

    private final OutcomeRegistry registry;
    private final RegistryLimits limits;

    RegistryCopies(OutcomeRegistry registry, RegistryLimits limits) {
        this.registry = registry;
        this.limits = limits;
    }

    @Override
    public @Nullable String obstacle() {
        int items = registry.realms().stream().mapToInt(RealmState::items).sum();
        return items <= MAX_ITEMS
                ? null
                : "the outcome registry of the source has " + items + " entries and branches, and a switch takes only "
                        + MAX_ITEMS + ": finish the transactions that synod tx list shows";
    }

    @Override
    public Bytes copy(long ensemble) {
        ByteWriter out = new ByteWriter(256);
        for (RealmState realm : registry.realms()) {
            realm.writeHead(out);
            List<Long> origins = new ArrayList<>(realm.inherited(ensemble));
            origins.add(realm.origin(ensemble));
            out.writeList(
                    origins.subList(Math.max(0, origins.size() - MAX_ORIGINS), origins.size()),
                    (origin, to) -> to.writeLong(origin));
            // An abort without branches has only excluded a commit in its open epoch.
            out.writeList(
                    realm.entries().stream()
                            .filter(entry -> !entry.isFinished())
                            .toList(),
                    OutcomeEntry::write);
        }
        return out.toBytes();
    }

    @Override
    public @Nullable String check(Bytes copy) {
        try {
            read(copy, 0, 0);
            return null;
        } catch (MalformedBytesException e) {
            return "the outcome registry of the source cannot be read: " + e.getMessage();
        }
    }

    @Override
    public void adopt(Bytes copy, long ensemble, long coin) {
        try {
            registry.replace(read(copy, ensemble, coin));
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("the log has an unchecked outcome registry: " + e.getMessage());
        }
    }

    private List<RealmState> read(Bytes copy, long ensemble, long coin) throws MalformedBytesException {
        List<RealmState> realms = new ArrayList<>();
        ByteReader in = new ByteReader(copy);
        String lastName = "";
        int items = 0;
        while (in.remaining() > 0) {
            RealmState realm = RealmState.readHead(in);
            List<Long> origins = in.readList(ByteReader::readLong);
            if (realm.name.compareTo(lastName) <= 0 || origins.size() > MAX_ORIGINS) {
                throw new MalformedBytesException(
                        "the realm " + realm.name + " is out of order, or has too many origins");
            }
            realm.beginOrigin(coin, ensemble, origins);
            for (OutcomeEntry entry : in.readList(OutcomeEntry::read)) {
                if (realm.entry(entry.id()) != null || entry.branches().size() > RegistryLimits.BRANCHES) {
                    throw new MalformedBytesException(
                            "the entry " + entry.id() + " is repeated, or has too many branches");
                }
                realm.put(entry);
            }
            lastName = realm.name;
            items += realm.items();
            realms.add(realm);
            if (realms.size() > limits.realms() || items > Math.min(MAX_ITEMS, limits.items())) {
                throw new MalformedBytesException("it has too many realms or entries");
            }
        }
        return realms;
    }

    @Override
    public void disown(long coin) {
        List<RealmState> realms = List.copyOf(registry.realms());
        realms.forEach(realm -> realm.beginOrigin(coin, 0, List.of()));
        registry.replace(realms);
    }
}
