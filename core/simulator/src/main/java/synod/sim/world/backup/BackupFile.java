package synod.sim.world.backup;

import java.util.Map;
import java.util.function.Consumer;
import synod.journal.DiskFile;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;
import synod.sim.world.backup.WriteLedger.Saved;

/**
 * A backup in the hands of the operator.
 *
 * @param name its origin, for messages
 * @param passedZxid a new ensemble must give higher zxids
 * @param rule throws for a state that the clients of the old ensemble do not expect
 */
record BackupFile(String name, Bytes bytes, long passedZxid, Consumer<Map<String, Saved>> rule) {
    DiskFile open() {
        MemoryDisk disk = new MemoryDisk();
        disk.put("backup", bytes.toArray());
        return disk.open("backup");
    }
}
