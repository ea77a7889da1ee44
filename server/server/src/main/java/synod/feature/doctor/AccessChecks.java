package synod.feature.doctor;

import java.util.ArrayList;
import java.util.List;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.tree.LimitPaths;
import synod.service.zookeeper.tree.LimitSecrets;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.Paths;

/** Checks of the access lists that protect the ensemble itself. They need the tree of a running server. */
public final class AccessChecks {
    private static final String KEEPS_SUPER_USER = "Create the super user first: only it can change this ACL again.";
    private static final Fix CLOSE_ROOT = Fix.run("synod acl / world:anyone:cdrw --server HOST:2181");

    private AccessChecks() {}

    /**
     * Returns the findings. For the thread that owns the tree.
     *
     * @param skipsAcl true if the server checks no access lists of clients
     * @param ownerGetsSnapshots true if all permissions on the root allow the command {@code snapshot}
     */
    public static DoctorReport of(Tree tree, boolean skipsAcl, boolean ownerGetsSnapshots) {
        List<DoctorFinding> findings = new ArrayList<>();
        Znode znode = new Znode();
        if (skipsAcl) {
            findings.add(FindingKind.OPEN_ROOT.of(
                    "With skipACL, every client may change the ACL of the root.", "", Fix.remove("skipACL")));
        } else if (tree.find(Paths.ROOT, znode)) {
            checkRoot(znode.acl(), ownerGetsSnapshots, findings);
        }
        if (LimitSecrets.publishesHash(tree)) {
            String parent = Paths.text(LimitPaths.PRINCIPALS);
            findings.add(FindingKind.LISTED_HASH.of(
                    "Every client may list or watch a name in " + parent + " that contains a password hash.",
                    "Change that password. Feature level 7 closes these znodes; until then, let only the super user read them.",
                    Fix.run("synod acl --recursive " + parent
                            + " auth::all --server HOST:2181 --auth-file SUPER.auth")));
        }
        return new DoctorReport(List.of(CheckArea.ACCESS), findings);
    }

    /** Returns the finding for an ensemble that has left Apache ZooKeeper behind, but can still return to it. */
    static DoctorReport unfinishedMigration() {
        DoctorFinding finding = FindingKind.UNFINISHED_MIGRATION.of(
                "The ensemble has switched to Multi-Paxos, and its migration is not finished.",
                "Finish it when you no longer need to roll back to ZooKeeper.",
                Fix.run("synod migrate finish --auth-file ADMIN.auth"));
        return new DoctorReport(List.of(CheckArea.ACCESS), List.of(finding));
    }

    private static void checkRoot(List<Acl> acl, boolean ownerGetsSnapshots, List<DoctorFinding> findings) {
        boolean hasOwner = acl.stream().anyMatch(entry -> (entry.perms() & Acl.ADMIN) != 0);
        if (isOpen(acl, Acl.ADMIN)) {
            findings.add(FindingKind.OPEN_ROOT.of(
                    "Every client may change the ACL of the root.", KEEPS_SUPER_USER, CLOSE_ROOT));
        } else if (ownerGetsSnapshots && hasOwner && isOpen(acl, Acl.WRITE)) {
            // A client that takes an open root leaves it writable, so that the applications notice nothing.
            findings.add(FindingKind.OPEN_ROOT.of(
                    "Every client may write the root, and one identity owns it. It may have taken an open root.",
                    "Look at \"synod acl /\". As the super user, remove the owner, and use tokens for backups.",
                    Fix.run(CLOSE_ROOT.text() + " --auth-file SUPER.auth")));
        }
    }

    private static boolean isOpen(List<Acl> acl, int permission) {
        return AccessControl.allows(acl, permission, List.of());
    }
}
