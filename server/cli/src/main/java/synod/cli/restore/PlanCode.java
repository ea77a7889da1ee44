package synod.cli.restore;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.zookeeper.history.ChangeFormat;
import synod.service.zookeeper.restore.RestoreStep;
import synod.service.zookeeper.restore.RestoreStep.Action;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Paths;
import synod.tree.Stat;

/**
 * The value of {@code --seen} for a plan that a client has made: a digest of its writes, and of the states that they replace. A zxid
 * would not do, because an ACL has none, a deleted znode leaves none, and the file can change too.
 */
final class PlanCode {
    private PlanCode() {}

    /**
     * @param changes in a fixed order
     * @param stats the present znodes
     * @return a number that is not negative
     */
    static long of(List<RestoreStep> changes, Map<String, Stat> stats) {
        MessageDigest digest = sha256();
        ByteWriter out = new ByteWriter(256);
        for (RestoreStep step : changes) {
            out.reset();
            out.writeSized(Paths.of(step.action() + step.path()));
            writeWanted(step, out);
            writeReplaced(step.action(), stats.get(step.path()), out);
            digest.update(out.array(), 0, out.length());
        }
        return ByteBuffer.wrap(digest.digest()).getLong() >>> 1;
    }

    private static void writeWanted(RestoreStep step, ByteWriter out) {
        if (step.action() != Action.DELETE) {
            SavedZnode znode = step.znode();
            Bytes data = step.action() == Action.CREATE || step.action() == Action.SET ? znode.data() : null;
            ChangeFormat.writeData(data, out);
            ChangeFormat.writeAcl(znode.acl(), out);
            out.writeLong(znode.lifetime());
            out.writeInt(znode.sequence());
        }
    }

    /** A counter only rises, so it replaces nothing. */
    private static void writeReplaced(Action action, @Nullable Stat stat, ByteWriter out) {
        if (stat != null && action != Action.CREATE && action != Action.SEQUENCE) {
            out.writeLong(stat.czxid());
            out.writeLong(action == Action.ACL ? 0 : stat.mzxid());
            out.writeInt(stat.aversion());
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
