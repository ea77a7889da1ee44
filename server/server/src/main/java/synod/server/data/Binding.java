package synod.server.data;

import java.io.IOException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.server.disk.FileDisk;
import synod.server.files.FactFile;

/**
 * The file {@code dataDir/synod/binding}, which says what the journal and the snapshots must be. Earlier releases ignore it, and leave
 * files that still fit it.
 *
 * @param formerToken the token that a part may still have, because a crash has interrupted {@link #stampParts}; otherwise 0
 */
record Binding(Stamp stamp, long formerToken, Inventory inventory) {
    /** Returns null if the data is not bound. */
    static @Nullable Binding read(DataPaths paths) throws IOException {
        FactFile facts = FactFile.read(paths.root().resolve(FileDisk.BINDING));
        return facts == null ? null : new Binding(Stamp.of(facts), facts.number("former"), Inventory.of(facts));
    }

    /** Returns the binding for a new run on data that has passed the {@link DataCheck}. */
    static Binding next(DataPaths paths, NodeId server, Inventory inventory, RandomGenerator random)
            throws IOException {
        Binding last = read(paths);
        if (last != null && last.formerToken != 0) {
            // A third token would leave one of the parts behind.
            Stamp begun = last.stamp;
            return new Binding(
                    new Stamp(begun.server(), begun.data(), begun.run(), begun.token(), paths),
                    last.formerToken,
                    inventory);
        }
        Stamp former = last == null ? Stamp.in(paths.journal()) : last.stamp;
        long token = random.nextLong(1, Long.MAX_VALUE);
        return former == null
                ? new Binding(new Stamp(server.value(), token, 1, token, paths), 0, inventory)
                : new Binding(
                        new Stamp(server.value(), former.data(), former.run() + 1, token, paths),
                        former.token(),
                        inventory);
    }

    boolean accepts(Stamp part) {
        return part.token() == stamp.token() || part.token() == formerToken;
    }

    /** Gives all parts this stamp, and returns the binding afterwards. The data passes the check after each step. */
    Binding stampParts() throws IOException {
        write();
        stamp.facts().write(stamp.paths().journal().resolve(FileDisk.BINDING));
        stamp.facts().write(stamp.paths().snapshots().resolve(FileDisk.BINDING));
        return formerToken == 0 ? this : record(inventory);
    }

    /** Records a later inventory, after {@link #stampParts}. */
    Binding record(Inventory later) throws IOException {
        Binding next = new Binding(stamp, 0, later);
        next.write();
        return next;
    }

    private void write() throws IOException {
        inventory
                .addTo(stamp.facts().with("former", formerToken))
                .write(stamp.paths().root().resolve(FileDisk.BINDING));
    }
}
