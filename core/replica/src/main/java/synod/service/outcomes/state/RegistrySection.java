package synod.service.outcomes.state;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.registry.OpenEpoch;
import synod.registry.OutcomeEntry;

/**
 * The outcome registry in a snapshot. Blocks contain complete items, and each item starts with its kind.
 *
 * <pre>
 * section = (realm inherited? epoch* entry*)* digest
 * </pre>
 */
final class RegistrySection implements SnapshotSection {
    private static final int BLOCK_BYTES = 64 * 1024;
    private static final int REALM = 1;
    private static final int EPOCH = 2;
    private static final int ENTRY = 3;
    private static final int DIGEST = 4;
    private static final int INHERITED = 5;

    private record Item(int kind, Consumer<ByteWriter> fields) {}

    private final ArrayDeque<Item> left = new ArrayDeque<>();

    /** Freezes the state. Epochs and entries are immutable, so this copies only references. */
    RegistrySection(Collection<RealmState> realms, long digest) {
        for (RealmState realm : realms) {
            ByteWriter head = new ByteWriter(128);
            realm.writeHead(head);
            left.add(new Item(REALM, out -> out.write(head.toBytes())));
            if (realm.hasInherited()) {
                ByteWriter origins = new ByteWriter(128);
                realm.writeInherited(origins);
                left.add(new Item(INHERITED, out -> out.write(origins.toBytes())));
            }
            realm.epochs().forEach(epoch -> left.add(new Item(EPOCH, epoch::write)));
            realm.entries().forEach(entry -> left.add(new Item(ENTRY, entry::write)));
        }
        left.add(new Item(DIGEST, out -> out.writeLong(digest)));
    }

    @Override
    public boolean write(int items, Consumer<Bytes> blocks) {
        ByteWriter out = new ByteWriter(1024);
        for (int i = 0; i < items && !left.isEmpty() && out.length() < BLOCK_BYTES; i++) {
            Item item = left.removeFirst();
            out.writeByte(item.kind());
            item.fields().accept(out);
        }
        if (out.length() > 0) {
            blocks.accept(out.toBytes());
        }
        return left.isEmpty();
    }

    /** Reads the section. */
    static final class Loader implements SectionLoader<OutcomeRegistry> {
        private final OutcomeRegistry registry;
        private final List<RealmState> realms = new ArrayList<>();
        private long digest;

        Loader(OutcomeRegistry registry) {
            this.registry = registry;
        }

        @Override
        public void accept(Bytes block) throws MalformedBytesException {
            ByteReader in = new ByteReader(block);
            while (in.remaining() > 0) {
                int kind = in.readByte();
                switch (kind) {
                    case REALM -> realms.add(RealmState.readHead(in));
                    case INHERITED -> current().readInherited(in);
                    case EPOCH -> current().add(OpenEpoch.read(in));
                    case ENTRY -> current().put(OutcomeEntry.read(in));
                    case DIGEST -> digest = in.readLong();
                    default -> throw new MalformedBytesException("item " + kind + " of the outcome registry");
                }
            }
        }

        private RealmState current() throws MalformedBytesException {
            if (realms.isEmpty()) {
                throw new MalformedBytesException("an item of the outcome registry has no realm");
            }
            return realms.get(realms.size() - 1);
        }

        @Override
        public OutcomeRegistry finish() throws MalformedBytesException {
            realms.forEach(registry::add);
            if (registry.digest() != digest) {
                throw new MalformedBytesException("the outcome registry is incomplete, or differs from its digest");
            }
            return registry;
        }
    }
}
