package synod.sim.world.identity;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.replica.identity.data.DataVolumes;
import synod.replica.identity.data.Place;
import synod.replica.identity.data.Previewed;
import synod.replica.identity.data.StopMark;

/**
 * The file systems around the directories {@code synod} of a machine. The process can crash before each change, and a power loss then takes back
 * the changes since the last sync on the same volume, as on a journaling file system.
 */
final class SimVolumes implements DataVolumes {
    /** The conditions of a machine that must prevent a quarantine. */
    enum Obstacle {
        FULL_DISK,
        MOUNT_POINT,
        ZOOKEEPER_DATA
    }

    /** Ends the process between two file operations. */
    static final class InterruptedStepException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        InterruptedStepException() {
            super("crash", null, false, false);
        }
    }

    /** A file with a text, a plain directory, or the part of some data that belongs on its volume. */
    private record Entry(String text, @Nullable SimDirectory data) {
        static final Entry DIRECTORY = new Entry("", null);
    }

    private record Change(Place place, @Nullable Entry before) {}

    static final long SNAPSHOT_BYTES = 1 << 18;

    private static final Place VETO = Place.ROOT.child("no-repair");

    @Nullable
    Obstacle obstacle;

    long freeBytes = 1 << 30;

    /** True if the server has no {@code dataLogDir}. */
    boolean isShared;

    /** Asked before each change. */
    BooleanSupplier crashes = () -> false;

    private final HostFiles files;
    private final SortedMap<Place, Entry> entries =
            new TreeMap<>((one, other) -> nameOf(one).compareTo(nameOf(other)));
    private final List<Change> unsynced = new ArrayList<>();

    SimVolumes(HostFiles files) {
        this.files = files;
    }

    private boolean isOnLogVolume(Place place) {
        return place.isInLogDir() && !isShared;
    }

    private static @Nullable StopMark markAt(Place place) {
        return Stream.of(StopMark.values())
                .filter(mark -> mark.file().equals(place))
                .findFirst()
                .orElse(null);
    }

    private @Nullable Entry find(Place place) {
        SimDirectory data = files.data;
        if (place.path().equals(VETO.path())) {
            String veto = isOnLogVolume(place) ? data.journalVeto : data.veto;
            return veto == null ? null : new Entry(veto, null);
        } else if (place.equals(Place.NO_BOOTSTRAP)) {
            return data.forbidsBootstrap ? new Entry("", null) : null;
        } else if (place.equals(Previewed.FILE)) {
            return data.previewed == null ? null : new Entry(data.previewed, null);
        } else if (markAt(place) != null) {
            return data.stopMark == markAt(place) ? new Entry("", null) : null;
        } else if (!place.path().equals(Place.ROOT.path())) {
            return entries.get(place);
        }
        boolean exists = isOnLogVolume(place)
                ? data.hasJournalRoot()
                : data.hasRoot() || data.forbidsBootstrap || (isShared && data.hasJournalRoot());
        return exists ? new Entry("", data) : null;
    }

    private void set(Place place, @Nullable Entry entry) {
        if (place.path().equals(VETO.path())) {
            if (isOnLogVolume(place)) {
                files.data.journalVeto = entry == null ? null : entry.text;
            } else {
                files.data.veto = entry == null ? null : entry.text;
            }
        } else if (place.equals(Place.NO_BOOTSTRAP)) {
            files.data.forbidsBootstrap = entry != null;
        } else if (markAt(place) != null) {
            files.data.stopMark = entry == null ? null : markAt(place);
        } else if (place.path().equals(Place.ROOT.path())) {
            SimDirectory next = entry == null ? files.empty() : Objects.requireNonNull(entry.data);
            SimDirectory root = isOnLogVolume(place) ? files.data : next;
            files.data = root.withJournalOf(isOnLogVolume(place) || isShared ? next : files.data);
            files.data.shown.or(root.shown);
        } else if (entry == null) {
            entries.remove(place);
        } else {
            entries.put(place, entry);
        }
    }

    private void change(Place place, @Nullable Entry entry) {
        unsynced.add(0, new Change(place, find(place)));
        set(place, entry);
    }

    private void mayCrash() {
        if (crashes.getAsBoolean()) {
            throw new InterruptedStepException();
        }
    }

    /** The process can also crash after its last operation, if that has left something to lose. */
    void endStep() {
        if (!unsynced.isEmpty()) {
            mayCrash();
        }
    }

    /** Ends a step of the start. Without a power loss, the kernel writes the rest. */
    void settle(boolean hasLostPower) {
        if (hasLostPower) {
            unsynced.forEach(change -> set(change.place, change.before));
        }
        unsynced.clear();
    }

    /** Creates a directory {@code synod}, or a file with a state. */
    void put(Place place, SimDirectory data) {
        mayCrash();
        change(place, new Entry("", data));
    }

    /** The operator takes a file away. */
    void moveAway(Place file) {
        set(file, null);
    }

    SimDirectory dataAt(Place place) {
        return Objects.requireNonNull(Objects.requireNonNull(find(place)).data);
    }

    /** Returns the content of the directories {@code synod} below the same path on both volumes. */
    SimDirectory dataIn(String path) {
        List<SimDirectory> parts = Stream.of(Place.DATA_DIR, Place.LOG_DIR)
                .map(volume -> volume.child(path).child(Place.ROOT.path()))
                .map(place -> exists(place) ? dataAt(place) : files.empty())
                .toList();
        return parts.get(0).withJournalOf(parts.get(1));
    }

    @Override
    public String nameOf(Place place) {
        return (isOnLogVolume(place) ? "log/" : "data/") + place.path();
    }

    @Override
    public String shellWordOf(Place place) {
        return nameOf(place);
    }

    @Override
    public boolean exists(Place place) {
        return find(place) != null;
    }

    @Override
    public boolean isMissing(Place place) {
        return !exists(place);
    }

    @Override
    public List<String> namesIn(Place directory) {
        String prefix = nameOf(directory) + "/";
        return entries.keySet().stream()
                .map(this::nameOf)
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()).replaceFirst("/.*", ""))
                .distinct()
                .toList();
    }

    @Override
    public boolean areSame(Place one, Place other) {
        return nameOf(one).equals(nameOf(other));
    }

    @Override
    public boolean leadsElsewhere(Place place) {
        return obstacle == Obstacle.MOUNT_POINT && place.equals(Place.JOURNAL_ROOT.child("journal"));
    }

    @Override
    public List<Space> space() {
        return List.of(new Space(
                Place.DATA_DIR,
                1L << 31,
                obstacle == Obstacle.FULL_DISK ? 0 : freeBytes,
                4 * SNAPSHOT_BYTES,
                SNAPSHOT_BYTES,
                files.copies() << 20));
    }

    @Override
    public boolean hasZooKeeperData() {
        return obstacle == Obstacle.ZOOKEEPER_DATA;
    }

    @Override
    public boolean isMigrating() {
        return false;
    }

    @Override
    public void markMigration() {
        throw new IllegalStateException("this world has no migration");
    }

    private Entry existing(Place place) throws IOException {
        Entry entry = find(place);
        if (entry == null) {
            throw new IOException(nameOf(place) + " does not exist");
        }
        return entry;
    }

    @Override
    public String read(Place file) throws IOException {
        return existing(file).text;
    }

    @Override
    public void write(Place file, String text) {
        mayCrash();
        change(file, new Entry(text, null));
        sync(file.parent());
    }

    @Override
    public void createDirectories(Place directory) {
        mayCrash();
        // The directory synod exists only through its content.
        if (!directory.equals(Place.ROOT)) {
            change(directory, Entry.DIRECTORY);
        }
    }

    @Override
    public void rename(Place from, Place to) throws IOException {
        mayCrash();
        if (exists(to)) {
            throw new IOException(nameOf(to) + " is not empty");
        }
        change(to, existing(from));
        change(from, null);
    }

    @Override
    public void delete(Place place) {
        mayCrash();
        List.copyOf(entries.keySet()).stream()
                .filter(each -> nameOf(each).startsWith(nameOf(place) + "/"))
                .forEach(each -> change(each, null));
        change(place, null);
    }

    @Override
    public void sync(Place directory) {
        mayCrash();
        unsynced.removeIf(change -> isOnLogVolume(change.place) == isOnLogVolume(directory));
    }

    /** A machine has only one process. */
    @Override
    public Closeable lock(List<Place> directories) {
        return () -> {};
    }
}
