package synod.replica.zab;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.NodeStorage;
import synod.replica.log.ServerStart;
import synod.replica.snapshot.SnapshotSettings;
import synod.replica.wire.quorum.SnapshotStreamWriter;
import synod.replica.wire.quorum.ZabRecordCodec;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.snapshot.SnapshotInfo;
import synod.snapshot.SnapshotStore;
import synod.snapshot.Writer;
import synod.zab.Record;
import synod.zab.ZabSettings;
import synod.zab.Zxid;

/** A server has crashed after it saved the snapshot of its leader, and before its journal confirmed that. */
final class ReceivedSnapshotTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final long ZXID = Zxid.of(2, 1);
    private static final ZabReplicaSettings SETTINGS = new ZabReplicaSettings(
            SELF,
            Membership.ofVoters(1, 2, 3),
            0,
            ZabSettings.tiny(),
            SnapshotSettings.TINY,
            ZooKeeperSettings.tiny(),
            1 << 20,
            ZabMemory.TINY);

    private final MemoryDisk disk = new MemoryDisk();

    private void receive() {
        Record replaced = new Record.Replaced(ZXID, List.of());
        try (Journal journal = Journal.open(disk, JournalSettings.tiny(), (position, entry) -> {})
                .journal()) {
            journal.append(new JournalRecord(
                    ZabRecordCodec.REPLACED, ZabRecordCodec.number(replaced), 0, 0, ZabRecordCodec.body(replaced)));
            journal.fsync();
        }
        Writer writer = SnapshotStore.open(disk)
                .begin(SnapshotInfo.of(1, 1, new ZabSnapshotHeader(ZabSnapshotHeader.Format.RECEIVED, ZXID).encode()));
        SnapshotStreamWriter.write(new Sessions(Sessions.ZOOKEEPER_SECRET), new Tree(), writer::write);
        writer.commit();
    }

    /** Starts the server for one input. Returns the arguments of its orders. */
    private List<Object> run() {
        List<Object> ordered = new ArrayList<>();
        ZabPorts ports = (ZabPorts) Proxy.newProxyInstance(
                ZabPorts.class.getClassLoader(), new Class<?>[] {ZabPorts.class}, (proxy, method, arguments) -> {
                    if (arguments != null) {
                        ordered.add(arguments[0]);
                    }
                    return null;
                });
        ZabStart start = new ZabStart(SETTINGS, null);
        NodeStorage storage = NodeStorage.open(disk, disk, JournalSettings.tiny(), start);
        try (Journal journal = storage.journal()) {
            start.start(storage.opened(), ports, new ServerStart(SELF, 0, 0, 1)).onTick(1);
            ordered.stream()
                    .filter(JournalRecord.class::isInstance)
                    .forEach(entry -> journal.append((JournalRecord) entry));
            journal.fsync();
        }
        return ordered;
    }

    @Test
    void itsNextStartConfirmsTheSnapshotSoThatALaterLossIsNoticed() {
        receive();
        assertThat(run()).noneMatch(ZabReplicaNote.DataLost.class::isInstance);
        assertThat(run()).noneMatch(JournalRecord.class::isInstance);

        disk.list().stream().filter(name -> name.startsWith("snapshot-")).forEach(disk::delete);

        assertThat(run()).anyMatch(ZabReplicaNote.DataLost.class::isInstance);
    }
}
