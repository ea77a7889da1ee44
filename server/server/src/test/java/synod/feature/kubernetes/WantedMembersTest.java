package synod.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.replica.members.list.ServerList;

final class WantedMembersTest {
    private static ServerList servers(int... numbers) {
        return ServerList.parse(IntStream.of(numbers)
                .mapToObj(number -> "server." + number + "=zk-1-" + (number - 1) + ".zk-1-servers.test:2888:3888\n")
                .collect(Collectors.joining()));
    }

    @Test
    void onlyTheNumberOfReplicasRemovesAVoter() {
        assertThat(WantedMembers.of(servers(1, 2, 3), "zk-1", 3, id -> false)).isEqualTo(servers(1, 2, 3));
        assertThat(WantedMembers.of(servers(1, 2, 3), "zk-1", 1, id -> true)).isEqualTo(servers(1));
        assertThat(WantedMembers.of(servers(1, 2, 3), "zk-1", 0, id -> true)).isEqualTo(servers(1, 2, 3));
    }

    @Test
    void aNewReplicaJoinsWhenItRuns() {
        assertThat(WantedMembers.of(servers(2, 3), "zk-1", 5, id -> id.value() != 4))
                .isEqualTo(servers(1, 2, 3, 5));
    }

    @Test
    void readsTheWantedReplicasAndNotThePresentOnes() throws IOException {
        assertThat(StatefulSet.replicasIn("{\"spec\":{\"replicas\":1},\"status\":{\"replicas\":3}}"))
                .isOne();
        assertThat(StatefulSet.replicasIn("{\"spec\": {}, \"status\": {\"replicas\": 3}}"))
                .isZero();
        assertThatIOException().isThrownBy(() -> StatefulSet.replicasIn("{\"status\":{\"replicas\":3}}"));
    }

    @Test
    void readsOnlyTheSpecOfTheObjectItself() throws IOException {
        assertThat(StatefulSet.replicasIn("""
                {"metadata": {"managedFields": [{"spec": {}}]}, "spec": {"paused": false, "replicas": 5}}
                """)).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"replicas\":-1}}", "{\"replicas\":4294967299}}", "{\"replicas\":\"3\"}}", "{}", "null}"})
    void refusesAWrongOrIncompleteAnswer(String rest) {
        assertThatIOException().isThrownBy(() -> StatefulSet.replicasIn("{\"spec\":" + rest));
    }
}
