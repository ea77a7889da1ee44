package synod.jta;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;
import synod.registry.GlobalId;
import synod.registry.RegistryLimits;
import synod.transactions.xa.BranchXid;
import synod.transactions.xa.XaAnswer;
import synod.transactions.xa.XaBranch;

/** The connections of one transaction, and their branches. The transaction guards this object. */
final class Enlistments {
    private enum Association {
        ACTIVE,
        SUSPENDED,
        ENDED
    }

    private static final class Enlisted {
        final NamedXaResource owner;
        final XaBranch branch;
        volatile Association association = Association.ACTIVE;

        Enlisted(NamedXaResource owner, XaBranch branch) {
            this.owner = owner;
            this.branch = branch;
        }
    }

    private final String realm;
    private final GlobalId id;
    private final List<Enlisted> all = new ArrayList<>();
    private final List<XaBranch> branches = new ArrayList<>();

    Enlistments(String realm, GlobalId id) {
        this.realm = realm;
        this.id = id;
    }

    List<XaBranch> branches() {
        return branches;
    }

    /** Returns true if the application has enlisted a connection itself. */
    boolean haveForeign() {
        return all.stream().anyMatch(each -> each.owner.connection() instanceof ForeignConnection);
    }

    /** Returns true if the application can go on using the connection, whatever the manager does. */
    private static boolean isOutOfReach(Enlisted each) {
        return each.association != Association.ENDED
                && each.owner.connection() instanceof ForeignConnection foreign
                && foreign.closer() == null;
    }

    /** Removes and returns the branches that can roll back while the application works. No branch can start afterwards. */
    Enlistments removeReachable() {
        List<XaBranch> kept = all.stream()
                .filter(Enlistments::isOutOfReach)
                .map(each -> each.branch)
                .toList();
        Enlistments removed = new Enlistments(realm, id);
        all.stream().filter(each -> !kept.contains(each.branch)).forEach(removed.all::add);
        branches.stream().filter(branch -> !kept.contains(branch)).forEach(removed.branches::add);
        all.removeAll(removed.all);
        branches.removeAll(removed.branches);
        return removed;
    }

    boolean areReachable() {
        return all.stream().noneMatch(Enlistments::isOutOfReach);
    }

    private @Nullable Enlisted find(XAResource driver) {
        return all.stream()
                .filter(each -> each.owner.driver().equals(driver))
                .findFirst()
                .orElse(null);
    }

    void enlist(NamedXaResource owner) throws XAException {
        Enlisted known = find(owner.driver());
        if (known != null) {
            if (known.association != Association.ACTIVE) {
                owner.start(
                        known.branch.xid(),
                        known.association == Association.SUSPENDED ? XAResource.TMRESUME : XAResource.TMJOIN);
                known.association = Association.ACTIVE;
            }
            return;
        }
        XaBranch shared = joinable(owner);
        if (shared != null) {
            owner.start(shared.xid(), XAResource.TMJOIN);
            all.add(new Enlisted(owner, shared));
            return;
        }
        if (branches.size() == RegistryLimits.BRANCHES) {
            throw new XAException("a transaction can have at most " + RegistryLimits.BRANCHES + " branches");
        }
        for (Enlisted each : all) {
            if (owner.resource().markers() != null && each.owner.resource().markers() != null) {
                throw new XAException("a transaction can use only one database without XA, and this one uses "
                        + each.owner.resource().name());
            }
        }
        XaBranch branch = new XaBranch(
                BranchXid.of(realm, id, owner.resource().name(), branches.size()), owner.resource(), owner);
        owner.start(branch.xid(), XAResource.TMNOFLAGS);
        branches.add(branch);
        all.add(new Enlisted(owner, branch));
    }

    /** Returns a branch that a connection can join. A join waits while another connection works on the branch. */
    private @Nullable XaBranch joinable(NamedXaResource owner) throws XAException {
        for (Enlisted each : all) {
            if (owner.resource().kind().joinsAndSuspends()
                    && each.owner.resource().equals(owner.resource())
                    && all.stream()
                            .noneMatch(
                                    other -> other.branch.equals(each.branch) && other.association != Association.ENDED)
                    && owner.isSameRM(each.owner)) {
                return each.branch;
            }
        }
        return null;
    }

    /** Returns false if the connection is not enlisted. A driver that cannot continue a branch stays associated with it. */
    boolean delist(NamedXaResource owner, int flag) throws XAException {
        Enlisted known = find(owner.driver());
        if (known == null || known.association == Association.ENDED) {
            return false;
        }
        if (flag == XAResource.TMFAIL || owner.resource().kind().joinsAndSuspends()) {
            known.association = flag == XAResource.TMSUSPEND ? Association.SUSPENDED : Association.ENDED;
            owner.end(known.branch.xid(), flag);
        }
        return true;
    }

    void revoke(boolean isRollback) {
        all.forEach(each -> each.owner.connection().revoke(isRollback));
    }

    /** Cuts the working connections that the application has enlisted itself, or all others. */
    void abort(boolean areForeign) {
        for (Enlisted each : all) {
            boolean isForeign = each.owner.connection() instanceof ForeignConnection;
            if (isForeign == areForeign && each.association != Association.ENDED) {
                each.owner.connection().abort();
            }
        }
    }

    /** Ends the work of all connections for a commit. */
    void endForCommit() throws XAException, SQLException {
        for (Enlisted each : all) {
            if (each.association != Association.ENDED) {
                // Also for a single branch: PostgreSQL answers the commit of a failed transaction with a silent
                // rollback.
                each.branch.mark(each.owner.connection().mark());
                each.association = Association.ENDED;
                each.owner.end(each.branch.xid(), XAResource.TMSUCCESS);
            }
        }
    }

    /** Ends the work of all connections for a rollback. Errors are usual here, and the rollback reports lasting ones. */
    void endForRollback() {
        for (Enlisted each : all) {
            if (each.association != Association.ENDED) {
                each.association = Association.ENDED;
                XaAnswer answer = XaAnswer.of(() -> each.owner.end(each.branch.xid(), XAResource.TMFAIL));
                TransactionRuntime.LOG.log(
                        System.Logger.Level.DEBUG, () -> "end of branch " + each.branch.xid() + ": " + answer);
            }
        }
    }

    /** Gives up all connections. Returns true if recovery has work to do. */
    boolean release(RecoveryLoop recovery) {
        for (Enlisted each : all) {
            if (each.branch.mayBePrepared() && each.owner.resource().kind().losesBranchOnClose()) {
                recovery.park(each.branch.xid(), each.owner);
            } else {
                each.owner.connection().release(each.branch.isClean());
            }
        }
        return branches.stream().anyMatch(XaBranch::mayBePrepared);
    }
}
