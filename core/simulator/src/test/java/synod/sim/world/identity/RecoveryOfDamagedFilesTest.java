package synod.sim.world.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.replica.Services;
import synod.replica.StoppedServer;
import synod.replica.identity.RecoveryPreview;
import synod.replica.identity.data.Quarantine;
import synod.replica.log.UnusableStateException;
import synod.replica.members.MemberPolicy;
import synod.replica.paxos.PaxosReplica;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;
import synod.snapshot.SnapshotFile;

/** The preview of a recovery describes the memory of the survivor, and the recovery reads its disk. */
@Tag("full")
final class RecoveryOfDamagedFilesTest extends IdentityScript {
    private final Deployment cluster;
    private final SimHost survivor;

    /** The survivor has copied a snapshot, so its journal lacks the beginning of the log. */
    RecoveryOfDamagedFilesTest() {
        super(1, MemberPolicy.STRICT);
        cluster = running("a", 3);
        survivor = cluster.host(3);
        for (int i = 0; i < 120; i++) {
            write(cluster.host(1));
        }
        Mistakes.empty(survivor);
        awaitHealthy(cluster);
    }

    private void loseQuorum() {
        cluster.hosts().subList(0, 2).forEach(Mistakes::empty);
        await("the preview", () -> preview().obstacle() == null);
    }

    private RecoveryPreview preview() {
        return Objects.requireNonNull(identity(survivor).previewRecovery());
    }

    private void damageSnapshots() {
        SimDirectory data = survivor.files.data;
        for (String name : data.names(true)) {
            data.disk.flipBit(name, 4L * data.disk.contents(name).length);
        }
    }

    private int znodes() {
        return node(survivor).front().state().tree().nodeCount();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void dataThatOnlyTheMemoryHasIsRecovered(boolean isJournalDamaged) {
        int known = survivor.files.data.shown.length();
        write(survivor);
        write(survivor);
        loseQuorum();
        int before = znodes();
        damageSnapshots();
        if (isJournalDamaged) {
            damageRecordOf(known);
        }

        recover(survivor);
        await("the new timeline", cluster::isHealthy);

        assertThat(znodes()).isEqualTo(before);
    }

    private void damageRecordOf(int write) {
        SimDirectory data = survivor.files.data;
        for (String name : data.names(false)) {
            int at = new String(data.disk.contents(name), StandardCharsets.ISO_8859_1).indexOf("/w" + write);
            if (at >= 0) {
                data.disk.flipBit(name, 8L * at);
            }
        }
    }

    /** Running replacements have copied the chosen slots, so the survivor gets them back. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoveryFailsIfTheFilesAreDamagedDuringItsWait(boolean hasReplacements) {
        if (hasReplacements) {
            loseQuorum();
        } else {
            cluster.hosts().subList(0, 2).forEach(host -> host.stop(CrashStyle.KEPT));
            await("the preview", () -> preview().obstacle() == null);
        }
        int znodes = znodes();
        Remedies.recover(survivor);
        await("the end of the wait", () -> preview().waitMillis() == 0);
        long promised = preview().keptSlot();
        SimDirectory before = survivor.files.data;
        damageSnapshots();

        Remedies.recover(survivor);
        world.pass(5 * SECOND);

        assertThat(survivor.files.data).isSameAs(before);
        assertThat(identity(survivor).failedRecovery()).contains("slot " + promised, "backup");
        if (hasReplacements) {
            recover(survivor);
            await("the new timeline", cluster::isHealthy);
            assertThat(znodes()).isEqualTo(znodes);
        } else {
            assertThat(preview().obstacle()).isEqualTo(RecoveryPreview.NO_DATA);
        }
    }

    /** Returns the refusal of one consent, or "null". */
    private String consent() {
        List<String> answers = new ArrayList<>();
        Objects.requireNonNull(survivor.run)
                .server
                .toNode(node -> answers.add(
                        String.valueOf(identity(survivor).recover(preview().code()))));
        await("the answer", () -> !answers.isEmpty());
        return answers.get(0);
    }

    @Test
    void survivorKeepsRunningUntilItsDiskHasRoomForTheSnapshot() {
        cluster.hosts().subList(0, 2).forEach(host -> host.stop(CrashStyle.KEPT));
        await("the preview", () -> preview().obstacle() == null);
        int before = znodes();
        damageSnapshots();
        SimDisk disk = survivor.files.data.disk;
        disk.capacity(0);
        consent();
        await("the end of the wait", () -> preview().waitMillis() == 0);

        assertThat(consent()).contains("snapshot", "Free some space");

        disk.capacity(Long.MAX_VALUE);
        assertThat(consent()).contains("sessions");
        recover(survivor);
        cluster.hosts().subList(0, 2).forEach(Mistakes::empty);
        await("the new timeline", cluster::isHealthy);
        assertThat(znodes()).isEqualTo(before);
    }

    @Test
    void snapshotMayTakeSpaceThatThePreviewHasDemanded() throws IOException {
        loseQuorum();
        SimVolumes volumes = survivor.files.volumes;
        volumes.freeBytes = volumes.space().get(0).neededBytes();
        assertThat(new Quarantine(volumes).objection()).isNull();
        consent();
        volumes.freeBytes -= SimVolumes.SNAPSHOT_BYTES;
        await("the end of the wait", () -> preview().waitMillis() == 0);

        consent();
        world.pass(5 * SECOND);

        assertThat(identity(survivor).failedRecovery()).isNull();
        assertThat(identity(survivor).cluster().isRecovered()).isTrue();
    }

    /** With writes, the journal has slots after the snapshot. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void offlineCommandsDoNotPassOverADamagedSnapshot(boolean isWritten) {
        Objects.requireNonNull(survivor.run).server.input(PaxosReplica::onSnapshotWanted);
        world.pass(SECOND);
        if (isWritten) {
            write(survivor);
        }
        survivor.stop(CrashStyle.KEPT);
        damageSnapshots();
        StoppedServer stopped = survivor.files.read();

        assertThatThrownBy(() -> stopped.recover(stopped.undecidedWithoutGap()))
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining("snapshot-");
        assertThat(survivor.files.read().use()).isEqualTo(Services.Use.HOLDS_DATA);
    }

    @Test
    void journalMakesUpForADamagedSnapshot() {
        Objects.requireNonNull(survivor.run).server.input(PaxosReplica::onSnapshotWanted);
        world.pass(SECOND);
        int before = znodes();
        survivor.stop(CrashStyle.KEPT);
        SimDirectory data = survivor.files.data;
        String newest = data.names(true).stream()
                .max(Comparator.comparingLong(SnapshotFile::slotOf))
                .orElseThrow();
        data.disk.flipBit(newest, 4L * data.disk.contents(newest).length);
        StoppedServer stopped = survivor.files.read();

        stopped.recover(stopped.undecidedWithoutGap());

        assertThat(stopped.zookeeper().tree().nodeCount()).isEqualTo(before);
    }
}
