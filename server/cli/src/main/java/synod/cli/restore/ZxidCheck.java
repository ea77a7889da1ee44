package synod.cli.restore;

import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.cli.znodes.TreeWalk;
import synod.client.Call;
import synod.client.Client;
import synod.service.zookeeper.restore.RestorePlan;
import synod.tree.Stat;

/**
 * Checks, in bounded memory, that a walk has seen a subtree as it was at one moment: that of the {@link BusyZnodes} read, which follows a
 * sync and precedes the walk.
 *
 * <ul>
 *   <li>Data and counters: any other znode was the same at that moment if its mzxid and pzxid are not above the zxid.
 *   <li>Creates: a znode with a higher czxid did not exist yet, and is skipped.
 *   <li>Deletes: the walk must find as many znodes as their parents had children.
 *   <li>ACLs: a change leaves no zxid, only an aversion above 0. Those versions must be the same as in the previous walk, which ended
 *       before the moment, unless the ensemble has taken no write at all.
 * </ul>
 */
final class ZxidCheck {
    private final Client client;
    private final String root;
    private final BusyZnodes busy;
    private final BusyZnodes.State pinned;
    private final long syncedZxid;
    private final long zxid;
    private final long earlierAclVersions;

    /** A sum of hashes, and 0 if no ACL has ever changed. */
    private long aclVersions;

    /** The number of znodes that existed at the moment, and that the walk has not found yet. */
    private long missing = 1;

    private boolean hasFailed;

    /**
     * Fixes the moment.
     *
     * @param previous the check of the previous walk, or null
     */
    ZxidCheck(Client client, String root, @Nullable ZxidCheck previous) throws InterruptedException {
        this.client = client;
        this.root = root;
        this.busy = previous == null ? new BusyZnodes() : previous.busy;
        this.earlierAclVersions = previous == null ? 0 : previous.aclVersions;
        this.syncedZxid = client.call(Call.sync(root));
        this.pinned = busy.read(client);
        this.zxid = Math.max(syncedZxid, pinned.zxid());
    }

    /** Counts the top of a subtree that the export leaves out. Its Stat is null if the session may not read it. */
    void onLeftOut(@Nullable Stat stat) {
        missing -= stat == null || stat.czxid() <= zxid ? 1 : 0;
    }

    /** Counts a znode, and returns true if the export needs its content. After a failure, the walk only prepares the next one. */
    boolean admits(String path, Stat found) {
        if (found.czxid() > zxid) {
            return false;
        }
        if (found.ephemeralOwner() != 0) {
            missing -= pinned.ephemerals().containsKey(RestorePlan.parentOf(path)) ? 0 : 1;
            return false;
        }
        Call.Data known = pinned.znodes().get(path);
        Stat stat = known == null ? found : known.stat();
        missing += stat.numChildren() - pinned.ephemerals().getOrDefault(path, 0) - 1;
        if (BusyZnodes.lastChange(stat) > zxid) {
            onChanged(path, stat);
        }
        if (hasFailed) {
            addAclVersion(path, found);
        }
        return !hasFailed;
    }

    /** Returns the data and the Stat that an admitted znode had at the moment, unless the check fails. */
    Call.Data atZxid(TreeWalk.Znode znode, Stat ofAcl, Call.Data read) {
        addAclVersion(znode.path(), ofAcl);
        Call.Data known = pinned.znodes().get(znode.path());
        // After a failover, either read can have been the later one.
        if (Math.max(read.stat().czxid(), ofAcl.czxid()) > zxid) {
            onDeleted(znode.path());
        } else if (known == null && read.stat().mzxid() > zxid) {
            onChanged(znode.path(), read.stat());
        }
        return known != null ? known : new Call.Data(read.data(), Objects.requireNonNull(znode.stat()));
    }

    /** An admitted znode was deleted before its content was read. */
    void onDeleted(String path) {
        hasFailed = true;
        if (!path.equals(root)) {
            busy.add(RestorePlan.parentOf(path), 0);
        }
    }

    private void onChanged(String path, Stat stat) {
        hasFailed = true;
        busy.add(path, stat.dataLength());
    }

    private void addAclVersion(String path, Stat stat) {
        if (stat.aversion() != 0) {
            aclVersions += mix(mix(mix(stat.czxid()) + path.hashCode()) + stat.aversion());
        }
    }

    private static long mix(long value) {
        return new SplittableRandom(value).nextLong();
    }

    /** Returns true if the complete walk shows the moment. */
    boolean hasPassed() throws InterruptedException {
        return !hasFailed
                && missing == 0
                && (aclVersions == 0
                        || aclVersions == earlierAclVersions
                        || client.call(Call.sync(root)) == syncedZxid);
    }
}
