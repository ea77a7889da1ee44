package synod.sim.world.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.migration.SwitchOrigin;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.PeerHello;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;
import synod.sim.host.SimSocket;

/** Tests that the cluster id survives protocol switches, and keeps two clusters apart. */
@Tag("full")
final class ClusterIdScriptsTest extends MigrationTestCase {
    private final List<Note> notes = new ArrayList<>();

    @Override
    public void onNote(SimServer server, Note note) {
        notes.add(note);
    }

    /** Switches a number of times, beginning with the present protocol of the first server. */
    private void switchRepeatedly(List<SimServer> members, int times) {
        for (int i = 0; i < times; i++) {
            switchAll(members, !members.get(0).usesZab());
        }
    }

    private static ClusterId clusterOf(SimServer server) {
        return Objects.requireNonNull(server.node()).cluster();
    }

    @Test
    void clusterKeepsTheIdOfItsFirstLogOnLateAndEmptiedServers() {
        assertThat(clusterOf(servers.get(0))).isEqualTo(ClusterId.UNKNOWN);
        switchAll(servers, false);
        ClusterId first = ClusterId.first(ensembles().get(0));

        for (int i = 0; i < 4; i++) {
            SimServer late = servers.stream()
                    .filter(server -> !server.isLeading())
                    .findFirst()
                    .orElseThrow();
            timeline.runUntil(timeline.now() + SECOND);
            network.partition(1L << late.id.value(), false, true);
            switchRepeatedly(servers.stream().filter(server -> server != late).toList(), 1);
            for (boolean isEmptied : List.of(false, true)) {
                if (isEmptied) {
                    restartEmpty(late);
                }
                cutOffAtSwitch.add(late.id);
                network.heal();
                repeat("it learns the switch", () -> {}, cutOffAtSwitch::isEmpty);
                timeline.runUntil(timeline.now() + 5 * SECOND);
                assertThat(clusterOf(late)).as("without the state").isEqualTo(first);
                network.heal();
                awaitAll();
                assertThat(servers).extracting(ClusterIdScriptsTest::clusterOf).containsOnly(first);
            }
        }
        assertThat(ensembles()).doesNotContain(first.id());
    }

    @Test
    void serverThatJoinsWithoutZabLearnsTheClusterFromItsFirstSnapshot() {
        switchRepeatedly(servers, 3);
        SimServer joining = servers.get(0);
        ClusterId cluster = clusterOf(joining);

        withoutZab.add(joining.id);
        restartEmpty(joining);
        awaitAll();

        assertThat(clusterOf(joining))
                .isEqualTo(cluster)
                .isNotEqualTo(ClusterId.first(ensembles().get(0)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void removedServerWithDataLearnsTheSwitchOfASingleVoter(int missedSwitches) {
        SimServer single = servers.get(0);
        SimServer removed = servers.get(2);
        switchAll(servers, false);
        changeMembers(single, "server.1=n1:1:2\n");
        servers.subList(1, 3).forEach(SimServer::crashHere);
        switchRepeatedly(List.of(single), missedSwitches);

        removed.start();

        awaitLastSwitch(removed, single);
        switchAll(List.of(single), false);
        changeMembers(single, "server.1=n1:1:2\nserver.3=n3:1:2\n");
        repeat("it serves", () -> {}, removed::isServing);
    }

    /** Bootstraps another cluster at the same addresses, and checks that server 3 stays out of it with its present directory. */
    private void assertRefusesAnotherCluster(int switches) {
        SimServer stray = servers.get(2);
        long ownSwitch = stray.lastSwitch();
        servers.forEach(SimServer::crashHere);
        network.heal();
        SimDisk own = restartEmpty(stray);
        servers.subList(0, 2).forEach(MigrationTestCase::restartEmpty);
        awaitAll();
        switchRepeatedly(servers, switches);

        servers.forEach(SimServer::crashHere);
        stray.exchange(own);
        servers.forEach(SimServer::start);
        timeline.runUntil(timeline.now() + 20 * SECOND);

        assertThat(stray.lastSwitch()).isEqualTo(ownSwitch);
        assertThat(notes).hasAtLeastOneElementOfType(SwitchOrigin.ForeignServer.class);
        assertThat(servers).extracting(SimServer::isServing).containsExactly(true, true, false);
        assertThat(clusterOf(stray)).isNotEqualTo(clusterOf(servers.get(0)));
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "1, 5", "2, 4", "2, 5", "6, 2", "5, 2", "6, 1"})
    void serversOfTwoClustersIgnoreEachOthersSwitchesAndVotes(int ownSwitches, int otherSwitches) {
        switchRepeatedly(servers, ownSwitches);

        assertRefusesAnotherCluster(otherSwitches);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void blankDirectoryIgnoresTheSwitchOfAnotherCluster(int ownSwitches) {
        switchRepeatedly(servers, ownSwitches);
        cutOffAtSwitch.add(servers.get(2).id);
        restartEmpty(servers.get(2));
        awaitLastSwitch(servers.get(2), servers.get(0));

        assertRefusesAnotherCluster(5);
    }

    @Test
    void followerOfASingleVoterIgnoresTheSwitchOfAnotherCluster() {
        switchAll(servers, false);
        changeMembers(servers.get(0), "server.1=n1:1:2\nserver.3=n3:1:2:observer\n");
        servers.get(1).crashHere();
        switchAll(List.of(servers.get(0), servers.get(2)), true);

        assertRefusesAnotherCluster(9);
    }

    @Test
    void serverOfAnOldReleaseGetsNoLeaderWithZab() {
        SimServer old = servers.get(2);
        old.crashHere();
        ofRelease.put(old.id, OLD_RELEASE);
        old.start();

        timeline.runUntil(timeline.now() + 20 * SECOND);

        assertThat(servers).filteredOn(SimServer::isServing).containsExactlyElementsOf(servers.subList(0, 2));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "-9, false"})
    void zabServerShowsItselfToAnEmptyServerWithMultiPaxos(long ensembleId, boolean isAnswered)
            throws MalformedBytesException {
        NodeId voter = servers.get(0).id;
        SimServer empty = servers.get(1);
        ByteWriter hello = new ByteWriter(PeerHello.LENGTH);
        new PeerHello(
                        FeatureLevel.SUPPORTED,
                        0,
                        ensembleId,
                        empty.id,
                        voter,
                        List.of(voter, empty.id),
                        0,
                        1,
                        0,
                        PeerHello.Start.NONE,
                        PeerHello.Start.NONE,
                        PeerHello.Place.UNKNOWN)
                .encode(hello);
        ByteWriter received = new ByteWriter(PeerHello.LENGTH);
        List<String> ends = new ArrayList<>();
        SimSocket socket = network.dial(empty, voter);
        socket.listen(new SimSocket.Receiver() {
            @Override
            public void onBytes(Bytes bytes) {
                received.write(bytes);
            }

            @Override
            public void onClosed(String reason) {
                ends.add(reason);
            }
        });

        for (int i = 0; i < hello.length(); i++) {
            socket.write(hello.toBytes().slice(i, 1));
        }
        repeat("the end of the connection", () -> {}, () -> !ends.isEmpty());

        assertThat(notes).anyMatch(note -> note.toString().contains("lacks synod.protocol=zab"));
        assertThat(received.length() > 0).isEqualTo(isAnswered);
        if (isAnswered) {
            assertThat(PeerHello.decode(new ByteReader(received.toBytes())))
                    .extracting(PeerHello::from, PeerHello::to, PeerHello::ensembleId, PeerHello::voters)
                    .containsExactly(voter, empty.id, 0L, List.of());
        }
    }
}
