package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leader priorities in three real servers. */
@Tag("full")
final class LeaderPriorityTest extends ServersTestCase {
    @Test
    void preferredVoterLeadsUntilAnOperatorChoosesAnother() throws IOException {
        String common = SUPER + "synod.priority.steadyMillis=500\n";
        Server main = member(1, common + "synod.priority=2\n");
        member(2, common + "synod.priority=1\n");
        Server tie = member(3, common);
        await(() -> get(tie, "/commands/members").contains("\"priority_in_effect\" : 2"));
        await(() -> get(tie, "/commands/members").contains("\"leader\" : 1"));
        awaitReady(main);
        assertThat(get(tie, "/commands/members")).contains("\"version\" : 0", "\"priority\" : 2");

        await(() -> getAsSuper(main, "/commands/member_transfer?to=3").contains("\"leader\" : 3"));
        await(() -> get(main, "/commands/members").contains("\"is_leader_kept\" : true"));
        assertThat(get(tie, "/doctor")).contains("leader-not-preferred", "because an operator has chosen it");
    }

    @Test
    void doctorSaysThatZabIgnoresPriorities() throws IOException {
        zabEnsemble(3, "synod.priority=1\n");
        assertThat(get(servers.get(0), "/doctor")).contains("priority-ignored", "no effect with ZAB");
    }
}
