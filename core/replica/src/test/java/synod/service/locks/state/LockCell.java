package synod.service.locks.state;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.SnapshotSection;
import synod.kernel.Turn;
import synod.service.locks.state.LockHold.Mode;
import synod.tree.Paths;

/** A {@link LockTable} that gets its commands as bytes, and records the results and changes that it reports. */
public final class LockCell implements Turn, LockObserver {
    LockTable table;
    boolean hasLostSlot;
    long leadership = 1;
    private long slot;

    /** The result of the last command. */
    LockStatus status = LockStatus.OK;

    /** The number that came with it. */
    long value;

    /** The changes since the last call of {@link #takeEvents}. */
    private final List<String> events = new ArrayList<>();

    public LockCell() {
        this(new LockTable(LockFences.NONE));
    }

    LockCell(LockTable table) {
        this.table = table;
        table.observe(this);
    }

    public LockStatus apply(LockCommand command) {
        return applyIn(leadership, command);
    }

    /** Applies a command that was admitted in some leadership. */
    LockStatus applyIn(long admitted, LockCommand command) {
        ByteWriter out = new ByteWriter(64);
        LockCommandCodec.write(out, admitted, command);
        ByteReader in = new ByteReader(out.toBytes());
        slot++;
        try {
            table.apply(this, in);
            in.end();
        } catch (MalformedBytesException e) {
            throw new AssertionError(command.toString(), e);
        }
        return status;
    }

    public long open(String... principals) {
        List<Bytes> all = new ArrayList<>();
        for (String principal : principals) {
            all.add(Paths.of(principal));
        }
        apply(new LockCommand.OpenSession(7, false, all, Paths.of("host"), LockSession.DEFAULT_LEASE_MILLIS));
        return value;
    }

    long openSuper() {
        apply(new LockCommand.OpenSession(7, true, List.of(), Paths.of("host"), LockSession.DEFAULT_LEASE_MILLIS));
        return value;
    }

    /** Returns the files, as a switchover carries them to another ensemble. */
    public Bytes handedOverFiles(long ensemble) {
        return table.handover().files().copy(ensemble);
    }

    /** Creates a permanent file. */
    public long create(long session, String path, String content) {
        apply(new LockCommand.Create(session, Paths.of(path), false, false, Paths.of(content), null));
        return value;
    }

    public LockStatus acquire(long session, long instance, Mode mode) {
        return apply(new LockCommand.Acquire(session, 1, instance, mode, true, 1000, false));
    }

    LockStatus release(long session, long instance) {
        return apply(new LockCommand.Release(session, 1, instance));
    }

    LockNode node(String path) {
        LockNode node = table.node(Paths.of(path));
        if (node == null) {
            throw new AssertionError("there is no node " + path);
        }
        return node;
    }

    LockNode node(long instance) {
        LockNode node = table.node(instance);
        if (node == null) {
            throw new AssertionError("there is no node " + instance);
        }
        return node;
    }

    Sequencer sequencer(long instance, Mode mode) {
        LockNode node = node(instance);
        return new Sequencer(node.path(), instance, node.lock().generation(), mode);
    }

    List<String> takeEvents() {
        List<String> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    /** Returns the blocks of a snapshot, written in slices of this many items. */
    static List<Bytes> blocks(SnapshotSection section, int items) {
        List<Bytes> blocks = new ArrayList<>();
        boolean isComplete = false;
        while (!isComplete) {
            isComplete = section.write(items, blocks::add);
        }
        return blocks;
    }

    static LockTable load(List<Bytes> blocks) throws MalformedBytesException {
        return load(blocks, LockFences.NONE);
    }

    static LockTable load(List<Bytes> blocks, LockFences fences) throws MalformedBytesException {
        LockTableLoader loader = new LockTableLoader(fences);
        for (Bytes block : blocks) {
            loader.accept(block);
        }
        return loader.finish();
    }

    @Override
    public void onResult(LockCommand command, LockStatus result, long number) {
        status = result;
        value = number;
    }

    @Override
    public void onGranted(LockNode node, LockHold hold) {
        events.add("granted to " + hold.session());
    }

    @Override
    public void onDelay(LockNode node, LockHold hold) {
        events.add("delay after " + hold.session());
    }

    @Override
    public void onChange(LockNode node, Change change) {
        events.add(change + " " + node.instance());
    }

    @Override
    public void onSessionEnded(LockSession session, End cause) {
        events.add("ended " + session.id());
    }

    @Override
    public long slot() {
        return slot;
    }

    @Override
    public long timeMillis() {
        return 0;
    }

    @Override
    public boolean followsLostSlot() {
        return hasLostSlot;
    }

    @Override
    public long leadership() {
        return leadership;
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.FIRST;
    }
}
