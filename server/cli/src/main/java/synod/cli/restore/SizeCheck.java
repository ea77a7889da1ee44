package synod.cli.restore;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminException;
import synod.cli.client.ServerPorts;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.client.Client;
import synod.client.Servers;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.server.gateway.GatewaySettings;
import synod.service.zookeeper.restore.RestoreException;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.RestoreStep;
import synod.tree.CreateMode;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.RequestEncoder;

/**
 * Keeps an import or a restore from a backup from beginning if it would stop at a request that is too long, or at the memory limit. It
 * warns in a preview, and throws an {@link AdminException} before the writes.
 */
record SizeCheck(VerbContext context, boolean isApplied) {
    void run(RestorePlan plan) throws InterruptedException {
        List<RestoreStep> writes = plan.changes().stream()
                .filter(step -> step.action() == RestoreStep.Action.CREATE || step.action() == RestoreStep.Action.SET)
                .toList();
        long addedBytes = plan.addedBytes();
        ServerPorts limits = writes.isEmpty() && addedBytes <= 0 ? null : ask();
        for (RestoreStep write : writes) {
            checkRequest(write, limits == null ? null : limits.maxRequestBytes());
        }
        if (limits != null && addedBytes > limits.roomBytes()) {
            refuseMemory(addedBytes, limits.roomBytes());
        }
    }

    /** @param maxBytes null if the server does not tell its limit */
    private void checkRequest(RestoreStep write, @Nullable Integer maxBytes) {
        long bytes = requestBytes(write);
        if (bytes <= (maxBytes == null ? GatewaySettings.DEFAULT_FRAME_BYTES : maxBytes)) {
            return;
        }
        String size = HumanText.inline(write.path()) + " has " + write.znode().length()
                + " bytes of data, and needs jute.maxbuffer=" + bytes + " or more on all servers";
        if (maxBytes == null) {
            context.warn(size + ". The default is " + GatewaySettings.DEFAULT_FRAME_BYTES);
        } else if (isApplied) {
            throw new AdminException(
                    AdminException.FAILED, "nothing was changed: " + size + ". This one has " + maxBytes);
        } else {
            context.warn("--apply will be refused: " + size + ". This one has " + maxBytes);
        }
    }

    /** Encodes the request without its data, which need not be copied to be counted. */
    private long requestBytes(RestoreStep write) {
        Bytes path = Paths.of(context.servers().chroot() + write.path());
        CreateMode mode =
                Lifetime.hasTtl(write.znode().lifetime()) ? CreateMode.PERSISTENT_WITH_TTL : CreateMode.PERSISTENT;
        Request request = write.action() == RestoreStep.Action.SET
                ? new Request.SetData(path, null, -1)
                : new Request.Create(path, null, write.znode().acl(), mode, true);
        ByteWriter frame = new ByteWriter(256);
        RequestEncoder.encode(frame, 1, new ClientRequest.Write(request));
        return (long) frame.length() - Integer.BYTES + write.znode().length();
    }

    private void refuseMemory(long addedBytes, long room) {
        if (isApplied) {
            throw new AdminException(
                    AdminException.FAILED,
                    String.valueOf(RestoreException.noRoom(addedBytes - room).getMessage()));
        }
        context.warn("--apply will be refused at the memory limit: the changes add about " + HumanText.size(addedBytes)
                + ", and " + HumanText.size(room) + " are left");
    }

    private @Nullable ServerPorts ask() throws InterruptedException {
        Client client = context.client();
        Servers.Address server = client.server();
        // Apache ZooKeeper would log the question as a broken request.
        if (server == null || !client.supports(Call.checkMissing("/"))) {
            return null;
        }
        try {
            return ServerPorts.ask(server, client.transport(), context.replyTimeoutMillis());
        } catch (IOException e) {
            context.warn("cannot ask " + server + " whether the changes fit into its memory: " + e.getMessage());
            return null;
        }
    }
}
