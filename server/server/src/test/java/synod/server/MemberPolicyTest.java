package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.kernel.FeatureLevel;
import synod.replica.Status;
import synod.replica.members.MemberPolicy;
import synod.server.files.Directories;
import synod.testkit.Await;
import synod.testkit.FourLetters;
import synod.testkit.Ports;

/** Automation that waits for a server before it makes it a member, under both policies. */
@Tag("full")
@Timeout(120)
final class MemberPolicyTest {
    private static final String KEY = "synod.members.policy";

    @TempDir
    Path folder;

    private final List<Machine> machines = new ArrayList<>();
    private final LoggedLines log = new LoggedLines();

    @AfterEach
    void stop() {
        machines.forEach(Machine::close);
        log.close();
    }

    private List<Machine> site(int size, String policy) throws IOException {
        List<Machine> site = Machine.site(folder.resolve("site"), size, false);
        site.forEach(machine -> machine.keys.put(KEY, policy));
        machines.addAll(site);
        return site;
    }

    /** Starts the first three servers with only their own lines, and returns the znodes that they have. */
    private static List<String> startThree(List<Machine> site) throws IOException {
        for (Machine machine : site.subList(0, 3)) {
            machine.keys.keySet().removeAll(List.of("server.4", "server.5"));
            machine.start();
        }
        site.subList(0, 3).forEach(machine -> Await.until(machine::votes));
        return site.get(0).write("/old", 30, 1);
    }

    private static Status status(Machine machine) {
        return Objects.requireNonNull(machine.server().status());
    }

    private static void assertServes(Machine machine, List<String> written) throws IOException {
        assertThat(machine.find(written)).isEqualTo(written);
        assertThat(machine.write("/by" + machine.server().clientPort() + "-", 1, 1))
                .hasSize(1);
        assertThat(FourLetters.ask(machine.server().clientPort(), "srvr")).contains("Mode: ");
    }

    private static void observe(Machine machine) {
        machine.keys.remove("server.5");
        machine.keys.put("server.4", machine.keys.get("server.4") + ":observer");
    }

    private Machine replacementOf(Machine old, String name) throws IOException {
        Machine fresh = new Machine(folder.resolve(name), 3, false);
        old.keys.forEach(fresh.keys::putIfAbsent);
        fresh.keys.put("server.3", "127.0.0.1:" + Ports.free() + ":3");
        machines.add(fresh);
        return fresh;
    }

    @Test
    void anObserverThatNoOtherServerListsServesAlsoAfterItsRestart() throws IOException {
        List<Machine> site = site(4, "zookeeper");
        List<String> written = startThree(site);
        observe(site.get(3));
        assertServes(site.get(3).start(), written);
        site.get(3).close();
        assertServes(site.get(3).start(), written);
        assertThat(site.get(3).votes()).isFalse();
        assertThat(status(site.get(0)).voters()).isEqualTo(3);
    }

    @Test
    void newPodsServeBeforeTheOldOnesListThemAndVoteAfterwards() throws IOException {
        List<Machine> site = site(5, "zookeeper");
        List<String> written = startThree(site);
        for (Machine added : site.subList(3, 5)) {
            assertServes(added.start(), written);
            assertThat(added.votes()).isFalse();
        }
        for (Machine old : List.of(site.get(2), site.get(1), site.get(0))) {
            old.close();
            site.get(4).keys.forEach(old.keys::putIfAbsent);
            assertServes(old.start(), written);
        }
        site.forEach(
                machine -> Await.until(() -> machine.votes() && status(machine).voters() == 5));
        assertThat(log.text().lines().toList())
                .noneMatch(line -> line.contains("differ from the members and have no effect"));
    }

    @Test
    void aReplacementAtANewAddressVotesOnlyWhenTheOthersListIt() throws IOException {
        List<Machine> site = site(3, "zookeeper");
        List<String> written = startThree(site);
        site.get(2).close();
        Machine fresh = replacementOf(site.get(2), "fresh");
        assertServes(fresh.start(), written);
        assertThat(fresh.votes()).isFalse();
        for (Machine other : site.subList(0, 2)) {
            other.close();
            other.keys.put("server.3", fresh.keys.get("server.3"));
            assertServes(other.start(), written);
        }
        Await.until(fresh::votes);
    }

    @Test
    void aMemberThatReturnsDisplacesItsSubstituteAndKeepsItsVote() throws IOException {
        List<Machine> site = site(3, "zookeeper");
        List<String> written = startThree(site);
        site.get(2).close();
        assertServes(replacementOf(site.get(2), "stray").start(), written);
        assertServes(site.get(2).start(), written);
        site.get(0).close();
        assertThat(site.get(1).write("/by-two-and-three", 1, 1)).hasSize(1);
        assertThat(site.get(2).refusal).isNull();
    }

    @Test
    void aCopyOfAStoppedMemberIsNoSubstitute() throws IOException {
        List<Machine> site = site(3, "zookeeper");
        startThree(site);
        site.get(2).close();
        Machine copy = replacementOf(site.get(2), "copy");
        Directories.delete(copy.home);
        Directories.copy(site.get(2).home, copy.home);
        copy.start();
        log.await("names itself server 3, but does not answer at");
        assertThat(copy.server().isServing()).isFalse();
    }

    @Test
    void theFirstPodServesByItsWeightAndTheLaterOnesGetTheirVotes() throws IOException {
        List<Machine> site = site(3, "zookeeper");
        List<String> written = new ArrayList<>();
        for (Machine machine : site) {
            machine.keys.put("group.1", "1:2:3");
            machine.keys.put("weight.1", 10);
            assertServes(machine.start(), written);
            written.addAll(machine.write("/n" + written.size() + "-", 1, 1));
            Await.until(machine::votes);
        }
        assertThat(log.text()).contains("begins with feature level " + FeatureLevel.SUPPORTED.highest());
    }

    @Test
    void aQuorumFoundsWithoutTheLowestVoter() throws IOException {
        List<Machine> site = site(3, "zookeeper");
        site.get(1).start();
        List<String> written = site.get(2).start().write("/early", 3, 1);
        assertServes(site.get(0).start(), written);
        Await.until(site.get(0)::votes);
    }

    @Test
    void linesThatDropMostVotersNameTheCure() throws IOException {
        List<Machine> site = site(3, "zookeeper");
        startThree(site);
        site.forEach(Machine::close);
        site.get(0).keys.keySet().removeAll(List.of("server.2", "server.3"));
        site.get(0).keys.put("standaloneEnabled", false);
        site.get(0).start();
        log.await("stop this server and run synod detach");
    }

    @Test
    void eachWaitOfTheStrictPolicyNamesTheKey() throws IOException {
        List<Machine> site = site(5, "strict");
        startThree(site);
        observe(site.get(3));
        site.get(3).start();
        site.get(4).start();
        site.get(2).close();
        Machine fresh = replacementOf(site.get(2), "fresh").start();
        for (String wait : List.of(
                "the other servers do not list this one",
                "the ensemble exists, and this server is no member",
                "does not find this server at its address",
                "a new ensemble starts when all its voters are connected")) {
            log.await(wait);
            assertThat(log.text().lines().toList())
                    .filteredOn(line -> line.contains(wait))
                    .allMatch(line -> line.contains(MemberPolicy.ZOOKEEPER_LINE));
        }
        assertThat(List.of(site.get(3), site.get(4), fresh))
                .allMatch(machine -> status(machine).appliedSlot() == 0);
    }
}
