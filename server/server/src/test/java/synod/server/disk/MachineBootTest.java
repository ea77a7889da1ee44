package synod.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.replica.log.Durability;

/** Uses imitations of {@code /proc} and {@code /sys}. {@code VolumeFaultsIT} has real file systems. */
final class MachineBootTest {
    private Path root = Path.of("");

    @BeforeEach
    void boot(@TempDir Path folder) throws IOException {
        root = folder;
        Files.createDirectories(root.resolve("journal"));
        write("proc/sys/kernel/random/boot_id", "one");
        write("proc/sys/kernel/osrelease", "6.1.0");
        write("sys/class/block/sda/dev", MountIdentity.deviceOf(root));
        write("sys/fs/ext4/sda/errors_count", "0");
        mount(20, "ext4");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file.substring(0, file.lastIndexOf('/'))));
        Files.writeString(root.resolve(file), text + "\n");
    }

    private void mount(int id, String type) throws IOException {
        write(
                "proc/self/mountinfo",
                id + " 1 " + MountIdentity.deviceOf(root) + " / / rw shared:1 - " + type + " /dev/root rw");
    }

    private MachineBoot process() {
        return new MachineBoot(new MountIdentity(root), root.resolve("journal"));
    }

    private long start(long lastPosition) {
        return process().number(Durability.Mode.REPLICAS, lastPosition);
    }

    @Test
    void aKillAndANewBindMountKeepTheNumber() throws IOException {
        long first = start(0);
        assertThat(process().onWritten(5)).isTrue();
        mount(21, "ext4");
        assertThat(start(5)).isEqualTo(first).isNotZero();
        assertThat(process().number(Durability.Mode.DISK, 5)).isEqualTo(first);
    }

    @Test
    void aFailedDiskABootAndARemountEachChangeTheNumber() throws IOException {
        long first = start(0);
        process().onDiskFailure();
        long failed = start(0);
        write("proc/sys/kernel/random/boot_id", "two");
        long booted = start(0);
        Files.move(root.resolve("sys/fs/ext4/sda"), root.resolve("unmounted"));
        assertThat(start(0)).isZero();
        write("sys/fs/ext4/sda/errors_count", "0");
        long mounted = start(0);
        Files.move(root.resolve("sys/fs/ext4/sda"), root.resolve("unmounted again"));
        write("sys/fs/ext4/sda/errors_count", "0");
        assertThat(new long[] {0, first, failed, booted, mounted, start(0)}).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"DISK", "REPLICAS"})
    void aLostRecordChangesTheNumberForGood(Durability.Mode next) {
        long first = start(0);
        assertThat(process().onWritten(5)).isTrue();
        assertThat(process().number(next, 4)).isNotEqualTo(first);
        assertThat(start(9)).isNotIn(first, 0L);
    }

    @Test
    void aDeletedWitnessEndsTheProofButNotTheVotes() throws IOException {
        long first = start(0);
        Files.delete(root.resolve("written"));
        assertThat(process().onWritten(5)).isTrue();
        assertThat(start(5)).isNotEqualTo(first);
    }

    @Test
    void theDefaultModeCreatesNoFile() {
        assertThat(process().number(Durability.Mode.DISK, 0)).isZero();
        assertThat(root.resolve("written")).doesNotExist();
    }

    @Test
    void btrfsIsFoundByItsMountPointAndTheNameOfItsDevice() throws IOException {
        write(
                "proc/self/mountinfo",
                "20 1 4095:1 / / rw - btrfs /dev/mapper/data rw\n21 20 4095:2 / /elsewhere rw - nfs a:/ rw");
        write("sys/fs/btrfs/one/devices/dm-0/dm/name", "other");
        assertThat(start(0)).isZero();
        write("sys/fs/btrfs/two/devices/dm-1/dm/name", "data");
        assertThat(start(0)).isNotZero();
    }

    @ParameterizedTest
    @CsvSource({
        "ext4, 4.14.0, true", "ext4, 4.13.9, false", "ext4, 4.9.0, false", "ext4, 3.10.0-1160, false",
        "tmpfs, 6.1.0, true", "overlay, 6.1.0, false", "nfs4, 6.1.0, false", "zfs, 6.1.0, false"
    })
    void onlyKnownSystemsOfferAProof(String type, String kernel, boolean hasProof) throws IOException {
        mount(20, type);
        write("proc/sys/kernel/osrelease", kernel);
        assertThat(start(0) != 0).isEqualTo(hasProof);
    }
}
