package synod.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.replica.zab.ZabData;
import synod.replica.zookeeper.ZooKeeperState;
import synod.session.Sessions;
import synod.tree.Tree;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Transaction;
import synod.zab.Zxid;

/** Tests which files of Apache ZooKeeper are enough for a voter. */
class VoterFolderTest {
    private static List<Transaction> log(long... zxids) {
        return Arrays.stream(zxids)
                .mapToObj(zxid -> new Transaction(
                        zxid,
                        TransactionCodec.encode(new OrderedTransaction(
                                zxid, 0, zxid, 0, TransactionCodec.CREATE_SESSION, 4_000, null))))
                .toList();
    }

    private static VoterFolder write(Path root, List<Transaction> log) throws Exception {
        VoterFolder folder = new VoterFolder(root.resolve("data"), root.resolve("log"));
        folder.block();
        assertThat(folder.belongsToApache()).isFalse();
        folder.write(
                new ZabData(new ZooKeeperState(new Tree(), new Sessions(Sessions.ZOOKEEPER_SECRET), 0, 0), log, 4, 3));
        assertThat(folder.belongsToApache()).isTrue();
        return folder;
    }

    @Test
    void logAndEpochsSurviveAnUnfinishedSnapshot(@TempDir Path root) throws Exception {
        List<Transaction> log = log(Zxid.of(1, 1), Zxid.of(1, 2), Zxid.of(2, 1));
        VoterFolder folder = write(root, log);
        Files.writeString(root.resolve("data/version-2/snapshot.100000002"), "ZKSN");

        assertThat(folder.read())
                .extracting(ZabData::log, ZabData::acceptedEpoch, ZabData::currentEpoch)
                .containsExactly(log, 4L, 3L);
    }

    @Test
    void damagedSnapshotFromALeaderIsRefused(@TempDir Path root) throws Exception {
        VoterFolder folder = write(root, log(Zxid.of(1, 1), Zxid.of(2, 1)));
        Files.writeString(root.resolve("data/version-2/snapshot.100000009"), "ZKSN");

        assertThatThrownBy(folder::read).hasMessageContaining("snapshot.100000009 cannot be used");
    }

    @Test
    void gapInTheLogIsRefused(@TempDir Path root) throws Exception {
        assertThatThrownBy(write(root, log(Zxid.of(1, 1), Zxid.of(1, 3)))::read)
                .hasMessageContaining("missing between (1,1) and (1,3)");
    }
}
