package synod.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import synod.cli.Verb.Group;
import synod.cli.admin.BackupVerb;
import synod.cli.admin.DoctorVerb;
import synod.cli.admin.LadderVerb;
import synod.cli.admin.LimitsVerb;
import synod.cli.admin.LoginVerb;
import synod.cli.admin.MemberVerb;
import synod.cli.admin.MigrateVerb;
import synod.cli.admin.MirrorVerb;
import synod.cli.admin.TokenVerb;
import synod.cli.admin.TopVerb;
import synod.cli.admin.UpgradeVerb;
import synod.cli.locks.LockVerb;
import synod.cli.locks.LocksVerb;
import synod.cli.shell.AclVerb;
import synod.cli.shell.AddAuthVerb;
import synod.cli.shell.CountVerb;
import synod.cli.shell.CreateVerb;
import synod.cli.shell.DeleteVerb;
import synod.cli.shell.EphemeralsVerb;
import synod.cli.shell.ExportVerb;
import synod.cli.shell.GetVerb;
import synod.cli.shell.GuardVerb;
import synod.cli.shell.ImportVerb;
import synod.cli.shell.LsVerb;
import synod.cli.shell.MultiVerb;
import synod.cli.shell.RestoreVerb;
import synod.cli.shell.SessionVerb;
import synod.cli.shell.SetVerb;
import synod.cli.shell.StatVerb;
import synod.cli.shell.StatusVerb;
import synod.cli.shell.SyncVerb;
import synod.cli.shell.TreeVerb;
import synod.cli.shell.VerbContext;
import synod.cli.shell.WatchVerb;
import synod.cli.shell.WhoAmIVerb;
import synod.cli.transfer.RecoverVerb;
import synod.cli.transfer.SnapshotVerb;
import synod.cli.tx.TxVerb;

/** The list of the verbs of {@code bin/synod}. The command line, the shell, their help and the completion follow from it. */
public final class Verbs {
    /** All verbs. The help of a group and the help of the shell have this order. */
    public static final List<Verb> ALL = List.of(
            Verb.of("lock", Group.LOCKS, LockVerb.class),
            Verb.of("locks", Group.LOCKS, LocksVerb.class),
            Verb.inSession("get", Group.ZNODES, GetVerb::new),
            Verb.inSession("set", Group.ZNODES, SetVerb::new),
            Verb.inSession("create", Group.ZNODES, CreateVerb::new),
            Verb.inSession("delete", Group.ZNODES, DeleteVerb::new),
            Verb.inSession("ls", Group.ZNODES, LsVerb::new),
            Verb.inSession("tree", Group.ZNODES, TreeVerb::new),
            Verb.inSession("stat", Group.ZNODES, StatVerb::new),
            Verb.inSession("count", Group.ZNODES, CountVerb::new),
            Verb.inSession("acl", Group.ZNODES, AclVerb::new),
            Verb.inSession("guard", Group.LOCKS, GuardVerb::new),
            Verb.inSession("watch", Group.ZNODES, WatchVerb::new),
            Verb.inSession("multi", Group.ZNODES, MultiVerb::new),
            Verb.inSession("restore", Group.ZNODES, RestoreVerb::new),
            Verb.inSession("export", Group.ZNODES, ExportVerb::new),
            Verb.inSession("import", Group.ZNODES, ImportVerb::new),
            Verb.inSession("sync", Group.ZNODES, SyncVerb::new),
            Verb.inSession("whoami", Group.ZNODES, WhoAmIVerb::new),
            Verb.inShellOnly("addauth", AddAuthVerb::new),
            Verb.inSession("session", Group.ZNODES, SessionVerb::new),
            Verb.inSession("ephemerals", Group.ZNODES, EphemeralsVerb::new),
            Verb.of("server", Group.SERVERS, ServerVerb.class),
            Verb.of("ensemble", Group.SERVERS, EnsembleVerb.class),
            Verb.of("login", Group.SERVERS, LoginVerb.class),
            Verb.inSession("status", Group.SERVERS, StatusVerb::new),
            Verb.of("doctor", Group.SERVERS, DoctorVerb.class),
            Verb.of("seed", Group.SERVERS, SeedVerb.class),
            Verb.of("backup", Group.SERVERS, BackupVerb.class),
            Verb.of("snapshot", Group.SERVERS, SnapshotVerb.class),
            Verb.of("recover", Group.SERVERS, RecoverVerb.class),
            Verb.of("detach", Group.SERVERS, DetachVerb.class),
            Verb.of("member", Group.SERVERS, MemberVerb.class),
            Verb.of("migrate", Group.SERVERS, MigrateVerb.class),
            Verb.of("mirror", Group.SERVERS, MirrorVerb.class),
            Verb.of("upgrade", Group.SERVERS, UpgradeVerb.class),
            Verb.of("limits", Group.SERVERS, LimitsVerb.class),
            Verb.of("ladder", Group.SERVERS, LadderVerb.class),
            Verb.of("top", Group.SERVERS, TopVerb.class),
            Verb.of("token", Group.SERVERS, TokenVerb.class),
            Verb.of("sim", Group.PROTOCOLS, SimVerb.class),
            Verb.of("lab", Group.PROTOCOLS, LabVerb.class),
            Verb.of("tx", Group.PROTOCOLS, TxVerb.class),
            Verb.of("bench", Group.PROTOCOLS, BenchVerb.class),
            Verb.shell("shell"),
            Verb.aboutOthers("completion", CompletionVerb.class),
            Verb.aboutOthers("help", CommandLine.HelpCommand.class));

    private Verbs() {}

    /** Returns the verbs that work in the shell, by their names. */
    public static Map<String, Function<VerbContext, Object>> ofShell(List<Verb> verbs) {
        Map<String, Function<VerbContext, Object>> found = new LinkedHashMap<>();
        for (Verb verb : verbs) {
            if (verb.inShell() != null) {
                found.put(verb.name(), verb.inShell());
            }
        }
        return found;
    }
}
