package synod.cli.restore;

import java.io.IOException;
import synod.cli.admin.AdminException;
import synod.cli.client.ServerPorts;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.client.Client;
import synod.client.Servers;
import synod.service.zookeeper.restore.RestoreException;

/** Keeps an import or a restore from a backup from beginning if it would stop at the memory limit. */
final class MemoryCheck {
    private MemoryCheck() {}

    /** Warns in a preview, and throws an {@link AdminException} before the writes. */
    static void run(VerbContext context, long addedBytes, boolean isApplied) throws InterruptedException {
        long room = addedBytes > 0 ? roomBytes(context) : Long.MAX_VALUE;
        if (addedBytes <= room) {
            return;
        }
        if (isApplied) {
            throw new AdminException(
                    AdminException.FAILED,
                    String.valueOf(RestoreException.noRoom(addedBytes - room).getMessage()));
        }
        context.warn("--apply will be refused at the memory limit: the changes add about " + HumanText.size(addedBytes)
                + ", and " + HumanText.size(room) + " are left");
    }

    private static long roomBytes(VerbContext context) throws InterruptedException {
        Client client = context.client();
        Servers.Address server = client.server();
        // Apache ZooKeeper has no limit, and would log the question as a broken request.
        if (server == null || !client.supports(Call.checkMissing("/"))) {
            return Long.MAX_VALUE;
        }
        try {
            ServerPorts ports = ServerPorts.ask(server, client.transport(), context.replyTimeoutMillis());
            return ports == null ? Long.MAX_VALUE : ports.roomBytes();
        } catch (IOException e) {
            context.warn("cannot ask " + server + " whether the changes fit into its memory: " + e.getMessage());
            return Long.MAX_VALUE;
        }
    }
}
