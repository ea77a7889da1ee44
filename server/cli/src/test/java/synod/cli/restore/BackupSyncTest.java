package synod.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.client.Call;
import synod.client.Client;
import synod.server.Server;
import synod.testkit.Await;
import synod.testkit.ZooCfg;

/** A backup needs a quorum, unless the operator asks for a stale one. The simulation cuts servers off during writes. */
@Tag("full")
final class BackupSyncTest extends RestoreTestCase {
    @Test
    void serverWithoutAQuorumGivesOnlyAStaleBackup() throws Exception {
        for (ZooCfg file : servers.prepare(folder, 3, false)) {
            servers.start(file.with(ZooCfg.SUPER_USER, ZooCfg.SLOW_ELECTIONS));
        }
        servers.awaitServing();
        List<Server> three = List.copyOf(servers.running());
        Server survivor = three.getFirst();
        Client client = client(survivor);
        create(client, "/kept", "");
        client.call(Call.sync("/"));
        client.close();
        Path backup = folder.resolve("backup");
        three.subList(1, 3).forEach(servers::stop);

        // The survivor has not noticed the loss yet, or only just.
        assertThat(run(1, survivor, "backup save " + backup)).contains("add --stale");
        Await.until(() -> !survivor.isServing());
        assertThat(run(1, survivor, "backup save " + backup)).contains("does not serve clients", "add --stale");
        assertThat(backup).doesNotExist();

        run(0, survivor, "backup save --stale " + backup);
        assertThat(run(0, null, "snapshot dump " + backup)).contains("/kept");
    }
}
