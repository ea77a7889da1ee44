package synod.service.locks.master;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.locks.state.AclNames;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockSession;
import synod.service.locks.state.LockTable;
import synod.service.zookeeper.ClientNote.AuditedCall;
import synod.tree.Identity;
import synod.tree.Paths;

/** Describes the commands of clients for the audit log. */
final class LockAudit {
    private LockAudit() {}

    /** Returns the note for a command that the log has not applied yet; null if it changes neither a node nor the keys. */
    static @Nullable AuditedCall of(LockTable table, long sessionId, LockCommand command) {
        LockCommand change = command instanceof LockCommand.Fenced fenced ? fenced.change() : command;
        String operation = switch (change) {
            case LockCommand.Create _ -> "lock.create";
            case LockCommand.Delete _ -> "lock.delete";
            case LockCommand.SetContent _ -> "lock.setContent";
            case LockCommand.SetAcl _ -> "lock.setAcl";
            case LockCommand.AddKey _ -> "lock.addKey";
            case LockCommand.OpenSession _,
                    LockCommand.EndSession _,
                    LockCommand.DeleteUnused _,
                    LockCommand.Acquire _,
                    LockCommand.Release _,
                    LockCommand.EndDelay _,
                    LockCommand.SetStretch _,
                    LockCommand.Fenced _,
                    LockCommand.Adopt _,
                    LockCommand.EndCellDelay _,
                    LockCommand.MarkCached _,
                    LockCommand.Renew _,
                    LockCommand.Revoke _ -> null;
        };
        LockSession session = table.session(sessionId);
        if (operation == null || session == null) {
            return null;
        }
        List<Identity> identities =
                session.principals().stream().map(LockAudit::identity).toList();
        return new AuditedCall(sessionId, identities, operation, details(table, change), AuditedCall.Result.INVOKED);
    }

    private static List<Map.Entry<String, String>> details(LockTable table, LockCommand change) {
        Bytes path = CommandProperties.changedPath(table, change);
        if (path == null) {
            return List.of();
        }
        Map.Entry<String, String> node = Map.entry("node", Paths.text(path));
        return change instanceof LockCommand.SetAcl set
                ? List.of(node, Map.entry("acl", text(set.acl())))
                : List.of(node);
    }

    private static String text(AclNames acl) {
        return "read=" + Paths.text(acl.read()) + " write=" + Paths.text(acl.write()) + " change="
                + Paths.text(acl.change());
    }

    /** Reads the form of {@link ProvedIdentities}. */
    private static Identity identity(Bytes principal) {
        String text = Paths.text(principal);
        int colon = text.indexOf(':');
        return Identity.of(text.substring(0, colon), text.substring(colon + 1));
    }
}
