package synod.transactions.xa;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;

/** The surroundings of a transaction manager: the registry, threads and the log. */
public interface XaHost {
    /** Returns the name of the realm. */
    String realm();

    /** Returns true if a command could be sent now. */
    boolean isConnected();

    /** Sends a command at most once. Returns null without an answer; the command can then still take effect later. */
    @Nullable
    RegistryReply call(RegistryCommand command);

    /** Sends a report later, together with others. It may get lost: recovery then finds the branch absent. */
    void reportLater(RegistryCommand.Progress progress);

    /** Runs an action for each branch, possibly in parallel, and waits for all. */
    void forEach(List<XaBranch> branches, Consumer<XaBranch> action);

    /** Counts an event. The detail names the transaction and the next step for an operator. */
    void note(XaEvent event, String detail);

    /** Learns that a resource has not listed its branches. Returns the reason for the log, with the fix if one is known. */
    default String onScanFailed(XaSource source, Exception cause) {
        return cause.toString();
    }
}
