package synod.sim.world.identity;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.NodeId;
import synod.replica.StoppedServer;
import synod.replica.identity.data.Binding;
import synod.replica.identity.data.DataFacts;
import synod.replica.identity.data.Inventory;
import synod.replica.identity.data.Stamp;
import synod.replica.identity.data.StopMark;
import synod.replica.identity.links.StartHistory;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;
import synod.sim.world.SimRequests;

/** The directories {@code synod} of one server. One disk has the files of both volumes, which an operator can still separate. */
final class SimDirectory {
    final SimDisk disk;

    // The volume of dataDir, with the snapshots.
    /** The number in the file {@code format}; null without that file. */
    @Nullable
    NodeId writer;

    @Nullable
    Binding binding;

    @Nullable
    Stamp snapshotStamp;

    @Nullable
    String members;

    @Nullable
    String veto;

    boolean forbidsBootstrap;

    @Nullable
    StopMark stopMark;

    @Nullable
    String previewed;

    // The volume of dataLogDir, with the journal.
    final Map<StartHistory.Part, List<Long>> starts = new TreeMap<>();

    @Nullable
    Stamp journalStamp;

    @Nullable
    String journalVeto;

    boolean hasJournalDirectory;
    boolean isOldCopy;

    /** For the checker: the writes that a server has shown to clients from these files. */
    final BitSet shown = new BitSet();

    /** For the checker: true if the journal has run in a copy of a whole cluster that was not seeded. */
    boolean isOfClone;

    /** For the checker: true if the journal descends from a disk snapshot. */
    boolean isCopy;

    /** For the checker: the machine that has last had the journal; null for an unused snapshot. */
    @Nullable
    SimHost holder;

    /** For the checker: the ensemble in which the journal has last run, or 0. */
    long ensembleId;

    /** For the checker: the last time at which a machine of each deployment had the journal. */
    final Map<String, Long> usedAt = new TreeMap<>();

    private final SplittableRandom random;

    SimDirectory(SplittableRandom random) {
        this.random = random;
        this.disk = new SimDisk(Chance.of(random.split()));
        disk.keepSectorsAtomic();
    }

    SimDirectory copy() {
        SimDirectory copy = withJournalOf(this);
        copy.shown.or(shown);
        copy.isCopy = true;
        copy.holder = null;
        return copy;
    }

    /** Returns a copy of this dataDir together with a copy of another dataLogDir. */
    SimDirectory withJournalOf(SimDirectory other) {
        SimDirectory mix = new SimDirectory(random);
        names(true).forEach(name -> mix.disk.put(name, disk.contents(name)));
        mix.writer = writer;
        mix.binding = binding;
        mix.snapshotStamp = snapshotStamp;
        mix.members = members;
        mix.veto = veto;
        mix.forbidsBootstrap = forbidsBootstrap;
        mix.stopMark = stopMark;
        mix.previewed = previewed;
        other.names(false).forEach(name -> mix.disk.put(name, other.disk.contents(name)));
        mix.starts.putAll(other.starts);
        mix.journalStamp = other.journalStamp;
        mix.journalVeto = other.journalVeto;
        mix.hasJournalDirectory = other.hasJournalDirectory;
        mix.isOldCopy = other.isOldCopy;
        mix.isOfClone = other.isOfClone;
        mix.isCopy = other.isCopy;
        mix.holder = other.holder;
        mix.ensembleId = other.ensembleId;
        mix.usedAt.putAll(other.usedAt);
        return mix;
    }

    boolean hasRoot() {
        return writer != null || !names(true).isEmpty();
    }

    boolean hasJournalRoot() {
        return hasJournalDirectory || !names(false).isEmpty();
    }

    List<String> names(boolean areSnapshots) {
        return disk.list().stream()
                .filter(name -> name.startsWith("snapshot") == areSnapshots)
                .toList();
    }

    /** Returns a disk whose changes are lost. */
    SimDisk scratch() {
        return disk.copy(Chance.of(random.split()));
    }

    /** Returns all bytes, so that the checker can search them without the code under test. */
    String text() {
        return disk.list().stream()
                .map(name -> new String(disk.contents(name), StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining());
    }

    StoppedServer read(JournalSettings settings) {
        SimDisk files = scratch();
        return StoppedServer.read(
                Objects.requireNonNull(writer),
                files,
                files,
                settings,
                SimRequests.bytes(Objects.requireNonNullElse(members, "")));
    }

    DataFacts facts() {
        List<String> root =
                writer == null ? List.of() : members == null ? List.of("format") : List.of("format", "members");
        return new DataFacts(
                binding,
                new DataFacts.Part("data", writer != null, root, null),
                new DataFacts.Part("log/journal", hasJournalDirectory, names(false), journalStamp),
                new DataFacts.Part("data/snapshots", writer != null, names(true), snapshotStamp),
                scratch(),
                snapshot -> false,
                new DataFacts.Surroundings(null, null, null, "mv data log old", "mv log old"));
    }

    /** Prepares the directories for a server, unless one has used them. */
    void format(NodeId server) {
        writer = Objects.requireNonNullElse(writer, server);
        hasJournalDirectory = true;
    }

    /**
     * Stamps the parts in the order of a real server.
     *
     * @param step runs before each write, and can end the process
     */
    void stamp(NodeId server, Runnable step) {
        SimDisk files = scratch();
        Inventory inventory = Inventory.take(files, files, false);
        if (inventory != null) {
            Binding next = Binding.next(
                    binding, journalStamp, Stamp.first(server, random.nextLong() | 1, "data", "log"), inventory);
            step.run();
            binding = next;
            step.run();
            journalStamp = next.stamp();
            step.run();
            snapshotStamp = next.stamp();
            step.run();
            binding = next.with(inventory);
        }
    }

    /** @param background runs a write later, unless the process has ended */
    StartHistory.Store startStore(Consumer<Runnable> background) {
        return new StartHistory.Store() {
            @Override
            public List<Long> read(StartHistory.Part part) {
                return starts.getOrDefault(part, List.of());
            }

            @Override
            public boolean write(StartHistory.Part part, List<Long> numbers) {
                starts.put(part, List.copyOf(numbers));
                return true;
            }

            @Override
            public void writeLater(StartHistory.Part part, List<Long> numbers) {
                background.accept(() -> write(part, numbers));
            }

            @Override
            public boolean markOldCopy() {
                isOldCopy = true;
                return true;
            }

            @Override
            public boolean isMarked() {
                return isOldCopy;
            }

            @Override
            public void clearMark() {
                isOldCopy = false;
            }

            @Override
            public String directory() {
                return "log";
            }
        };
    }
}
