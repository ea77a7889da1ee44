package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.replica.Status;
import synod.testkit.Await;
import synod.testkit.FourLetters;
import synod.testkit.Ports;
import synod.testkit.Wire;

/** The number of a server that joins or leaves gives no rights to another process. */
@Tag("full")
@Timeout(120)
final class NewcomersTest {
    private static final String POLICY = "synod.members.policy";

    @TempDir
    Path folder;

    private final List<Machine> machines = new ArrayList<>();
    private List<Machine> members;
    private Machine fourth;

    @BeforeEach
    void configure() throws IOException {
        machines.addAll(Machine.site(folder, 4, false));
        machines.forEach(machine -> machine.keys.putAll(Map.of("reconfigEnabled", true, "skipACL", "yes")));
        members = List.copyOf(machines.subList(0, 3));
        members.forEach(machine -> machine.keys.remove("server.4"));
        fourth = machines.get(3);
    }

    @AfterEach
    void stop() {
        machines.forEach(Machine::close);
    }

    private List<String> startMembers() throws IOException {
        for (Machine machine : members) {
            machine.start();
        }
        members.forEach(machine -> Await.until(machine::votes));
        return members.get(0).write("/secret", 3, 1);
    }

    /** Returns an empty server with the number 4 at an address of its own. */
    private Machine elsewhere() throws IOException {
        Machine stranger = new Machine(folder.resolve("stranger"), 4, false);
        fourth.keys.forEach(stranger.keys::putIfAbsent);
        stranger.keys.put("server.4", "127.0.0.1:" + Ports.free() + ":4");
        machines.add(stranger);
        return stranger;
    }

    private void add(Machine machine) {
        Reconfig.add(members.get(0).server(), "server.4=" + machine.keys.get("server.4") + ";" + Ports.free());
    }

    private static Status status(Machine machine) {
        return Objects.requireNonNull(machine.server().status());
    }

    private static void awaitNoMember(Machine machine) {
        Await.text(() -> FourLetters.ask(machine.server().clientPort(), "port"), "stoppedBy=no-member");
    }

    @Test
    void aWaitingStrangerDoesNotBecomeTheVoterThatIsAddedAtAnotherAddress() throws IOException {
        List<String> written = startMembers();
        Machine stranger = elsewhere().start();
        awaitNoMember(stranger);

        add(fourth);
        assertThat(stranger.votes()).isFalse();
        assertThat(fourth.start().find(written)).isEqualTo(written);
        Await.until(fourth::votes);
        assertThat(status(stranger).appliedSlot()).isZero();
    }

    @Test
    void aStrangerDoesNotInheritThePlaceOfARemovedServer() throws IOException {
        machines.forEach(machine -> machine.keys.put("synod.drain.millis", 600_000));
        startMembers();
        fourth.start();
        add(fourth);
        Await.until(fourth::votes);
        // It keeps its place only while it has a client.
        try (Wire _ = fourth.session()) {
            Reconfig.remove(members.get(0).server(), 4);
            Await.until(() -> members.stream().allMatch(member -> status(member).voters() == 3));
            Await.until(
                    () -> members.stream().noneMatch(member -> member.server().isChangingMembers()));
            members.get(0).write("/after", 30, 1);
            long written = status(members.get(0)).appliedSlot();
            Await.until(() -> status(fourth).appliedSlot() >= written);
            fourth.close();
        }

        Machine stranger = elsewhere().start();
        Await.until(() -> status(stranger).ensembleId() != 0);
        members.get(0).write("/later", 100, 1);
        awaitNoMember(stranger);
        assertThat(status(stranger).appliedSlot()).isZero();
    }

    @Test
    void aRemovedServerMakesWayWhenItsNumberReturnsAtAnotherAddress() throws IOException {
        startMembers();
        fourth.start();
        add(fourth);
        Await.until(fourth::votes);
        Reconfig.remove(members.get(0).server(), 4);
        Await.until(() -> !fourth.votes());

        Machine successor = elsewhere();
        add(successor);
        List<String> written = members.get(0).write("/after", 30, 1);
        assertThat(successor.start().find(written)).isEqualTo(written);
        Await.until(successor::votes);
    }

    @Test
    void aGuestLosesItsPlaceWithThePolicy() throws IOException {
        machines.forEach(machine -> machine.keys.put(POLICY, "zookeeper"));
        List<String> written = startMembers();
        fourth.keys.put("server.4", fourth.keys.get("server.4") + ":observer");
        assertThat(fourth.start().find(written)).isEqualTo(written);

        for (Machine member : members) {
            member.close();
            member.keys.remove(POLICY);
            assertThat(member.start().serves()).isTrue();
        }
        awaitNoMember(fourth);
    }
}
