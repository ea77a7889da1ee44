package synod.sim.world.identity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalSettings;
import synod.kernel.NodeId;
import synod.replica.StoppedServer;
import synod.replica.identity.DataDirectory;
import synod.replica.identity.NewTimeline;
import synod.replica.identity.Renumbering;
import synod.replica.identity.StoredData;
import synod.replica.identity.data.DataCheck;
import synod.replica.identity.data.DataProblem;
import synod.replica.identity.data.DataVolumes;
import synod.replica.identity.data.Ownership;
import synod.replica.identity.data.Place;
import synod.replica.identity.data.Quarantine;
import synod.replica.identity.data.Remains;
import synod.replica.identity.data.Stamp;
import synod.replica.log.LogApplier;
import synod.replica.log.UnusableStateException;
import synod.replica.members.list.ServerList;
import synod.replica.snapshot.NewState;
import synod.sim.disk.CrashStyle;
import synod.snapshot.SnapshotStore;

/** The configuration and the data of one machine, as a start sees them. An operator edits the fields. */
final class HostFiles implements DataDirectory, Renumbering.Transfer {
    static final JournalSettings JOURNAL = JournalSettings.tiny();

    final SimVolumes volumes = new SimVolumes(this);
    NodeId myid;
    ServerList lines = ServerList.EMPTY;
    SimDirectory data;

    private final SplittableRandom random;

    HostFiles(NodeId myid, SplittableRandom random) {
        this.myid = myid;
        this.random = random;
        this.data = empty();
    }

    SimDirectory empty() {
        return new SimDirectory(random);
    }

    long copies() {
        return new Quarantine(volumes).copies();
    }

    /** A standalone server ignores {@code myid}. */
    @Override
    public NodeId self() {
        return lines.servers().isEmpty() ? Objects.requireNonNullElse(data.writer, NodeId.of(1)) : myid;
    }

    @Override
    public ServerList lines() {
        return lines;
    }

    @Override
    public boolean mayHaveZooKeeperPeers() {
        return false;
    }

    @Override
    public long electionTimeoutMillis() {
        return NodeRun.PAXOS.electionTimeoutNanos() / 1_000_000;
    }

    @Override
    public @Nullable DataProblem problem() {
        try {
            return StoredData.firstProblem(this);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public @Nullable DataProblem brokenPart() {
        return ownership().isHalfRenumbered() ? null : DataCheck.of(data.facts());
    }

    @Override
    public Ownership ownership() {
        List<Long> writers = Stream.concat(
                        Stream.ofNullable(data.writer).map(writer -> (long) writer.value()),
                        Stream.ofNullable(data.journalStamp).map(Stamp::server))
                .toList();
        List<Ownership.LastRun> runs = Stream.concat(
                        Stream.ofNullable(data.snapshotStamp), Stream.ofNullable(data.journalStamp))
                .map(stamp -> new Ownership.LastRun("data", stamp.server(), true))
                .toList();
        return new Ownership(
                "data",
                writers,
                runs,
                "".equals(data.members),
                data.writer == null && volumes.exists(Renumbering.STATE));
    }

    @Override
    public void save() {
        SimDirectory state = seedOf(read().renumber());
        state.shown.or(data.shown);
        volumes.put(Renumbering.STATE, state);
        volumes.sync(Place.DATA_DIR);
    }

    @Override
    public void restore() {
        SimDirectory unfinished = volumes.dataAt(Renumbering.STATE).copy();
        NewTimeline.formAlone(self(), unfinished.disk, JOURNAL, random.nextLong() | 1);
        for (Place root : List.of(Place.ROOT, Place.JOURNAL_ROOT)) {
            volumes.put(root, unfinished);
            volumes.sync(root);
        }
        data.members = "";
        data.format(self());
    }

    /** Returns the result of {@code synod seed --from} a directory. */
    SimDirectory seedOf(StoppedServer stopped) {
        return seedOf(stopped.recover(stopped.undecidedWithoutGap()));
    }

    private SimDirectory seedOf(LogApplier state) {
        SimDirectory seeded = empty();
        NewState.write(state, SnapshotStore.open(seeded.disk));
        return seeded;
    }

    @Override
    public DataVolumes volumes() {
        return volumes;
    }

    @Override
    public void refuseRunning() {
        // A machine has only one process.
    }

    @Override
    public long largestSnapshotBytes() {
        return data.names(true).stream()
                .mapToLong(name -> data.disk.contents(name).length)
                .max()
                .orElse(0);
    }

    @Override
    public Remains remains() {
        return Remains.read(data.names(false).isEmpty() ? null : data.scratch(), data.scratch(), JOURNAL);
    }

    @Override
    public StoppedServer read() {
        if (data.writer == null) {
            throw new UnusableStateException("the file format is missing");
        }
        return data.read(JOURNAL);
    }

    @Override
    public void stage(NewTimeline successor) {
        SimDirectory next = empty();
        successor.write(next.disk, next.disk, JOURNAL);
        next.disk.crash(CrashStyle.LOST);
        next.format(myid);
        next.members = lines.text();
        next.previewed = successor.previewedText();
        next.shown.or(data.shown);
        for (Place volume : List.of(Place.LOG_DIR, Place.DATA_DIR)) {
            volumes.put(volume.child(Quarantine.STAGING).child(Place.ROOT.path()), next);
        }
    }
}
