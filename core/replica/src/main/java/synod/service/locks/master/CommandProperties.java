package synod.service.locks.master;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockTable;

/** The properties of a command that the master needs before it submits the command. */
final class CommandProperties {
    private CommandProperties() {}

    /** Returns true if a client may submit a command: one of its own session, and none of the master. */
    static boolean isAllowed(LockCommand command, long session) {
        return switch (command) {
            case LockCommand.OpenSession _,
                    LockCommand.DeleteUnused _,
                    LockCommand.EndDelay _,
                    LockCommand.Acquire _,
                    LockCommand.SetStretch _,
                    LockCommand.Adopt _,
                    LockCommand.EndCellDelay _,
                    LockCommand.MarkCached _,
                    LockCommand.Renew _,
                    LockCommand.Revoke _ -> false;
            case LockCommand.AddKey addKey -> addKey.session() == session;
            case LockCommand.Fenced fenced -> isAllowed(fenced.change(), session);
            case LockCommand.EndSession end -> end.session() == session && !end.hasExpired();
            case LockCommand.Create create -> create.session() == session;
            case LockCommand.Delete delete -> delete.session() == session;
            case LockCommand.SetContent setContent -> setContent.session() == session;
            case LockCommand.SetAcl setAcl -> setAcl.session() == session;
            case LockCommand.Release release -> release.session() == session;
        };
    }

    /** Returns the node whose cached state a command changes, or null. The path is empty if the node does not exist. */
    static @Nullable Bytes changedPath(LockTable table, LockCommand command) {
        return switch (command) {
            case LockCommand.Create create -> create.path();
            case LockCommand.Delete delete -> path(table, delete.instance());
            case LockCommand.DeleteUnused deleteUnused -> path(table, deleteUnused.instance());
            case LockCommand.SetContent setContent -> path(table, setContent.instance());
            case LockCommand.SetAcl setAcl -> path(table, setAcl.instance());
            case LockCommand.OpenSession _,
                    LockCommand.EndSession _,
                    LockCommand.Acquire _,
                    LockCommand.Release _,
                    LockCommand.EndDelay _,
                    LockCommand.AddKey _,
                    LockCommand.SetStretch _,
                    LockCommand.Adopt _,
                    LockCommand.EndCellDelay _,
                    LockCommand.MarkCached _,
                    LockCommand.Renew _,
                    LockCommand.Revoke _ -> null;
            case LockCommand.Fenced fenced -> changedPath(table, fenced.change());
        };
    }

    /** Returns the node whose holders decide the result of a change; 0 if there is none. */
    static long decidingLock(LockCommand command) {
        if (command instanceof LockCommand.Fenced fenced) {
            return fenced.sequencer().instance();
        }
        return command instanceof LockCommand.Delete delete ? delete.instance() : 0;
    }

    private static Bytes path(LockTable table, long instance) {
        LockNode node = table.node(instance);
        return node == null ? Bytes.EMPTY : node.path();
    }
}
