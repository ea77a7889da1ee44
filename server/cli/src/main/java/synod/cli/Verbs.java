package synod.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import synod.cli.Verb.Group;
import synod.cli.admin.LoginVerb;
import synod.cli.admin.TokenVerb;
import synod.cli.backup.BackupVerb;
import synod.cli.backup.JournalVerb;
import synod.cli.backup.RecoverVerb;
import synod.cli.backup.SeedVerb;
import synod.cli.backup.SnapshotVerb;
import synod.cli.client.VerbContext;
import synod.cli.flow.LimitsVerb;
import synod.cli.flow.OverloadVerb;
import synod.cli.locks.LockVerb;
import synod.cli.locks.LocksVerb;
import synod.cli.members.MemberVerb;
import synod.cli.members.UpgradeVerb;
import synod.cli.migration.MigrateVerb;
import synod.cli.mirror.MirrorVerb;
import synod.cli.restore.CopyVerb;
import synod.cli.restore.ExportVerb;
import synod.cli.restore.HistoryVerb;
import synod.cli.restore.ImportVerb;
import synod.cli.restore.RestoreVerb;
import synod.cli.restore.UndoVerb;
import synod.cli.sessions.AddAuthVerb;
import synod.cli.sessions.BalanceVerb;
import synod.cli.sessions.EphemeralsVerb;
import synod.cli.sessions.ExpireVerb;
import synod.cli.sessions.SessionVerb;
import synod.cli.sessions.SessionsVerb;
import synod.cli.sessions.WhoAmIVerb;
import synod.cli.shell.CdVerb;
import synod.cli.status.DoctorVerb;
import synod.cli.status.StatusVerb;
import synod.cli.status.TopVerb;
import synod.cli.tx.TxVerb;
import synod.cli.znodes.AclVerb;
import synod.cli.znodes.CountVerb;
import synod.cli.znodes.CreateVerb;
import synod.cli.znodes.DeleteVerb;
import synod.cli.znodes.DuVerb;
import synod.cli.znodes.FindVerb;
import synod.cli.znodes.GetVerb;
import synod.cli.znodes.GuardVerb;
import synod.cli.znodes.LsVerb;
import synod.cli.znodes.MultiVerb;
import synod.cli.znodes.QuotaVerb;
import synod.cli.znodes.RateLimitVerb;
import synod.cli.znodes.SetVerb;
import synod.cli.znodes.StatVerb;
import synod.cli.znodes.SyncVerb;
import synod.cli.znodes.TreeVerb;
import synod.cli.znodes.WatchVerb;

/** The list of the verbs of {@code bin/synod}. The command line, the shell, their help and the completion follow from it. */
public final class Verbs {
    /** All verbs. The help of a group and the help of the shell have this order. */
    public static final List<Verb> ALL = List.of(
            Verb.of("lock", Group.LOCKS, LockVerb.class),
            Verb.of("locks", Group.LOCKS, LocksVerb.class),
            Verb.of("expire", Group.LOCKS, ExpireVerb.class),
            Verb.inSession("get", Group.ZNODES, GetVerb::new),
            Verb.inSession("set", Group.ZNODES, SetVerb::new),
            Verb.inSession("create", Group.ZNODES, CreateVerb::new),
            Verb.inSession("delete", Group.ZNODES, DeleteVerb::new),
            Verb.inSession("cp", Group.ZNODES, CopyVerb.Copy::new),
            Verb.inSession("mv", Group.ZNODES, CopyVerb.Move::new),
            Verb.inSession("ls", Group.ZNODES, LsVerb::new),
            Verb.inSession("tree", Group.ZNODES, TreeVerb::new),
            Verb.inSession("find", Group.ZNODES, FindVerb::new),
            Verb.inShellOnly("cd", CdVerb::new),
            Verb.inSession("stat", Group.ZNODES, StatVerb::new),
            Verb.inSession("count", Group.ZNODES, CountVerb::new),
            Verb.inSession("du", Group.ZNODES, DuVerb::new),
            Verb.inSession("acl", Group.ZNODES, AclVerb::new),
            Verb.inSession("quota", Group.ZNODES, QuotaVerb::new),
            Verb.inSession("rate-limit", Group.ZNODES, RateLimitVerb::new),
            Verb.inSession("guard", Group.LOCKS, GuardVerb::new),
            Verb.inSession("watch", Group.ZNODES, WatchVerb::new),
            Verb.inSession("multi", Group.ZNODES, MultiVerb::new),
            Verb.inSession("history", Group.ZNODES, HistoryVerb::new),
            Verb.inSession("undo", Group.ZNODES, UndoVerb::new),
            Verb.inSession("restore", Group.ZNODES, RestoreVerb::new),
            Verb.inSession("export", Group.ZNODES, ExportVerb::new),
            Verb.inSession("import", Group.ZNODES, ImportVerb::new),
            Verb.inSession("sync", Group.ZNODES, SyncVerb::new),
            Verb.inSession("whoami", Group.ZNODES, WhoAmIVerb::new),
            Verb.inShellOnly("addauth", AddAuthVerb::new),
            Verb.inSession("session", Group.ZNODES, SessionVerb::new),
            Verb.inSession("ephemerals", Group.ZNODES, EphemeralsVerb::new),
            Verb.of("server", Group.RUN, ServerVerb.class),
            Verb.of("ensemble", Group.RUN, EnsembleVerb.class),
            Verb.of("token", Group.RUN, TokenVerb.class),
            Verb.of("login", Group.RUN, LoginVerb.class),
            Verb.inSession("status", Group.DIAGNOSE, StatusVerb::new),
            Verb.of("doctor", Group.DIAGNOSE, DoctorVerb.class),
            Verb.of("top", Group.DIAGNOSE, TopVerb.class),
            Verb.of("sessions", Group.DIAGNOSE, SessionsVerb.class),
            Verb.of("limits", Group.DIAGNOSE, LimitsVerb.class),
            Verb.of("backup", Group.RECOVER, BackupVerb.class),
            Verb.of("seed", Group.RECOVER, SeedVerb.class),
            Verb.of("recover", Group.RECOVER, RecoverVerb.class),
            Verb.of("snapshot", Group.RECOVER, SnapshotVerb.class),
            Verb.of("detach", Group.RECOVER, DetachVerb.class),
            Verb.of("member", Group.CHANGE, MemberVerb.class),
            Verb.of("upgrade", Group.CHANGE, UpgradeVerb.class),
            Verb.of("balance", Group.CHANGE, BalanceVerb.class),
            Verb.of("overload", Group.CHANGE, OverloadVerb.class),
            Verb.of("journal", Group.CHANGE, JournalVerb.class),
            Verb.of("migrate", Group.CHANGE, MigrateVerb.class),
            Verb.of("mirror", Group.CHANGE, MirrorVerb.class),
            Verb.of("sim", Group.PROTOCOLS, TeachingVerbs.SIM, TeachingVerbs::sim),
            Verb.of("lab", Group.PROTOCOLS, TeachingVerbs.LAB, TeachingVerbs::lab),
            Verb.of("tx", Group.PROTOCOLS, TxVerb.SUMMARY, TeachingVerbs::txWithDemo),
            Verb.of("bench", Group.PROTOCOLS, TeachingVerbs.BENCH, TeachingVerbs::bench),
            Verb.shell("shell"),
            Verb.aboutOthers("completion", CompletionVerb.class),
            Verb.of("help", Group.COMMAND_LINE, CommandLine.HelpCommand.class));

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
