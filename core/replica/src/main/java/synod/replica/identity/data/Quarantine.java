package synod.replica.identity.data;

import static synod.replica.identity.data.Place.DATA_DIR;
import static synod.replica.identity.data.Place.JOURNAL_ROOT;
import static synod.replica.identity.data.Place.LOG_DIR;
import static synod.replica.identity.data.Place.ROOT;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the data of a stopped server to {@code synod-aside/N/synod}, in {@code dataDir} and in {@code dataLogDir}. Commands read such a
 * copy as a data directory. Nothing is deleted, so no copy is added once they take half a volume.
 *
 * <p>Each directory moves with one rename, that of {@code dataDir} first. An intent file lets the next start finish after a crash.
 */
public record Quarantine(DataVolumes volumes) {
    /** The name of the directory with the copies. */
    public static final String NAME = "synod-aside";

    /** The name of the directories that stand for {@code dataDir} and {@code dataLogDir} while a {@link Successor} is written. */
    public static final String STAGING = "synod-next";

    /** The limit for file systems that do not report their size. */
    private static final int MAX_UNMEASURED_COPIES = 10;

    private static final Place INTENT = DATA_DIR.child("synod-quarantine");
    private static final List<Place> ROOTS = List.of(ROOT, JOURNAL_ROOT);

    /** The content of the intent file if the empty server needs the mark of a migration, which moves with the data. */
    private static final String MIGRATING = "migration\n";

    /** The content of the intent file if the empty server needs {@link Place#NO_BOOTSTRAP}. */
    private static final String REJOINING = "rejoin\n";

    /** The content of the intent file if a complete successor is staged. The number of the copy follows. */
    private static final String SUCCEEDED = "successor ";

    /** Writes the data that takes the place of the quarantined data into the {@link #STAGING} directories. */
    public interface Successor {
        void stage() throws IOException;
    }

    /** Returns the reason why the server must not replace its data by empty data, or an {@link #obstacle}; otherwise null. */
    public @Nullable String objection() throws IOException {
        return objection(0);
    }

    /** Returns the {@link #objection} to a recovery after the consent, whose snapshot may take a part of the space that the preview has demanded. */
    public @Nullable String objectionAfterConsent() throws IOException {
        return objection(1);
    }

    private @Nullable String objection(int savedSnapshots) throws IOException {
        return new QuarantineVeto(volumes).read() == null && volumes.hasZooKeeperData()
                ? "an empty server does not start next to the files of ZooKeeper in "
                        + volumes.nameOf(DATA_DIR.child("version-2"))
                : obstacle(savedSnapshots);
    }

    /** Returns the reason why the data may not or cannot be moved, or why new data would not fit next to it; otherwise null. */
    public @Nullable String obstacle() throws IOException {
        return obstacle(0);
    }

    private @Nullable String obstacle(int savedSnapshots) throws IOException {
        String veto = new QuarantineVeto(volumes).read();
        if (veto != null) {
            return veto;
        }
        for (Place part : List.of(ROOT, ROOT.child("snapshots"), JOURNAL_ROOT, JOURNAL_ROOT.child("journal"))) {
            if (volumes.leadsElsewhere(part)) {
                return volumes.nameOf(part)
                        + " is a link or a volume of its own, so the new data would be on another disk";
            }
        }
        return lackOfSpace(savedSnapshots);
    }

    private @Nullable String lackOfSpace(int savedSnapshots) throws IOException {
        List<DataVolumes.Space> known = volumes.space();
        boolean addsCopy = !roots().isEmpty();
        if (addsCopy && known.isEmpty() && copies() >= MAX_UNMEASURED_COPIES) {
            return volumes.nameOf(DATA_DIR.child(NAME)) + " has reached the limit of " + MAX_UNMEASURED_COPIES
                    + " copies for a volume of unknown size. Archive some of them on another disk";
        }
        for (DataVolumes.Space space : known) {
            if (addsCopy && space.quarantinedBytes() >= space.totalBytes() / 2) {
                return "the copies in " + NAME + " take " + (space.quarantinedBytes() >> 20)
                        + " MiB, and may take only half the volume of " + volumes.nameOf(space.directory())
                        + ". Archive some of them on another disk";
            }
            if (space.freeBytes() + savedSnapshots * space.snapshotBytes() < space.neededBytes()) {
                return volumes.nameOf(space.directory()) + " has " + (space.freeBytes() >> 20)
                        + " MiB free, and the new data needs " + ((space.neededBytes() >> 20) + 1)
                        + " MiB. Free some space";
            }
        }
        return null;
    }

    /** Returns the existing directories {@code synod}, in the order of their moves. */
    private List<Place> roots() throws IOException {
        List<Place> roots = new ArrayList<>();
        for (Place root : ROOTS) {
            if (volumes.exists(root) && (roots.isEmpty() || !volumes.areSame(roots.get(0), root))) {
                roots.add(root);
            }
        }
        return roots;
    }

    /** Returns the number of the next copy, which is the same in both directories. */
    private int nextNumber() {
        NavigableSet<Integer> taken = numbers();
        for (int number : taken.descendingSet()) {
            Place journal = copyOf(JOURNAL_ROOT, number);
            if (volumes.isMissing(ROOT) && !volumes.exists(journal) && volumes.exists(journal.parent())) {
                // A crash between the two renames has left this place prepared.
                return number;
            }
        }
        int free = 1;
        while (taken.contains(free)) {
            free++;
        }
        return free;
    }

    /** Returns the number of copies that one of the two directories has. */
    public long copies() {
        return numbers().size();
    }

    private NavigableSet<Integer> numbers() {
        NavigableSet<Integer> numbers = new TreeSet<>();
        for (Place root : ROOTS) {
            for (String name : volumes.namesIn(root.parent().child(NAME))) {
                if (name.matches("[1-9][0-9]{0,8}") && volumes.exists(copyOf(root, Integer.parseInt(name)))) {
                    numbers.add(Integer.parseInt(name));
                }
            }
        }
        return numbers;
    }

    private static Place copyOf(Place root, int number) {
        return root.parent().child(NAME).child(Integer.toString(number)).child(root.path());
    }

    private static Place staged(Place root) {
        return root.parent().child(STAGING).child(root.path());
    }

    /** Returns a lock that stays in its place while the directories with the usual locks move. */
    public Closeable lock() throws IOException {
        volumes.createDirectories(DATA_DIR.child(NAME));
        return volumes.lock(List.of(DATA_DIR.child(NAME)));
    }

    /**
     * Moves the data durably. The caller has the {@link #lock}.
     *
     * @param successor null to leave no data
     * @param report gets the new places while the intent file still exists, so that no crash leaves a quarantine unreported
     */
    public void run(@Nullable Successor successor, Consumer<List<String>> report) throws IOException {
        // The intent comes first, so that the next start also deletes an unfinished successor.
        volumes.write(INTENT, volumes.isMigrating() ? MIGRATING : "");
        if (successor != null) {
            deleteStaging();
            successor.stage();
            for (Place root : ROOTS) {
                for (Place directory : List.of(staged(root), staged(root).parent(), root, root.parent())) {
                    volumes.sync(directory);
                }
            }
            volumes.write(INTENT, SUCCEEDED + nextNumber() + "\n");
        }
        report.accept(move());
        finish(true);
    }

    /** Moves the data as {@link #run} does, and leaves an empty server that only joins an existing cluster. Not for a migration. */
    public void runToRejoin(Consumer<List<String>> report) throws IOException {
        volumes.write(INTENT, REJOINING);
        List<String> places = move();
        report.accept(places);
        finish(true);
    }

    /** Returns true if a {@link #run} has not ended. */
    public boolean isInterrupted() {
        return volumes.exists(INTENT);
    }

    /** Finishes an interrupted {@link #run}. If nothing has moved yet, the data stays. */
    @SuppressWarnings("try") // The lock is only held.
    public void resume() throws IOException {
        try (Closeable lock = lock()) {
            boolean hasBegun = hasBegun(volumes.read(INTENT));
            if (hasBegun && volumes.isMissing(ROOT)) {
                move();
            }
            finish(hasBegun);
        }
    }

    /** Returns true if the first rename has happened. Missing data alone must not install a successor, because an operator may have wiped it. */
    private boolean hasBegun(String intent) throws IOException {
        if (!intent.startsWith(SUCCEEDED)) {
            return volumes.isMissing(ROOT);
        }
        boolean hasCopy = numbers().stream()
                .anyMatch(number -> intent.equals(SUCCEEDED + number + "\n") && volumes.exists(copyOf(ROOT, number)));
        boolean isInstalled = volumes.isMissing(staged(ROOT)) && volumes.exists(JOURNAL_ROOT);
        if (hasCopy && !isInstalled && volumes.isMissing(staged(JOURNAL_ROOT))) {
            throw new IOException(volumes.nameOf(staged(JOURNAL_ROOT))
                    + " is missing, which has the new journal of an interrupted recovery: mount dataLogDir");
        }
        return hasCopy;
    }

    private void finish(boolean hasMoved) throws IOException {
        String intent = volumes.read(INTENT);
        if (intent.equals(MIGRATING)) {
            volumes.markMigration();
        } else if (intent.equals(REJOINING)) {
            // After a crash between the next two steps, it looks as if nothing had moved.
            // So the mark is always set. It has no effect on data that belongs to a cluster.
            volumes.createDirectories(ROOT);
            volumes.write(Place.NO_BOOTSTRAP, "After a quarantine, this server only joins an existing cluster.\n");
            volumes.sync(DATA_DIR);
        } else if (intent.startsWith(SUCCEEDED)) {
            for (Place root : ROOTS) {
                if (hasMoved && volumes.exists(staged(root))) {
                    renameDurably(staged(root), root);
                }
            }
            // A successor that is half deleted must not look half installed.
            volumes.write(INTENT, "");
        }
        deleteStaging();
        volumes.delete(INTENT);
        volumes.sync(DATA_DIR);
    }

    private void deleteStaging() throws IOException {
        volumes.delete(DATA_DIR.child(STAGING));
        volumes.delete(LOG_DIR.child(STAGING));
    }

    @SuppressWarnings("try") // The locks only keep a running server from losing its data.
    private List<String> move() throws IOException {
        List<Place> roots = roots();
        int number = nextNumber();
        try (Closeable locks = volumes.lock(roots)) {
            // The steps that need space or rights come before the first rename.
            for (Place root : roots) {
                Place copies = root.parent().child(NAME);
                volumes.createDirectories(copyOf(root, number).parent());
                volumes.sync(copies);
                volumes.sync(root.parent());
            }
            for (Place root : roots) {
                renameDurably(root, copyOf(root, number));
            }
            volumes.delete(Place.LOSS_MARK);
        }
        return roots.stream().map(root -> volumes.nameOf(copyOf(root, number))).toList();
    }

    private void renameDurably(Place from, Place to) throws IOException {
        volumes.rename(from, to);
        volumes.sync(to.parent());
        volumes.sync(from.parent());
    }
}
