package synod.service.outcomes;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Note;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryRequest;
import synod.replica.log.CallPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.ServingMode;
import synod.service.outcomes.state.OutcomeRegistry;
import synod.service.zookeeper.ClientNote.AuditedCall;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;

/** Checks the requests for the outcome registry, submits them, and returns the results. It has no connections of its own. */
final class RegistryClients implements ClientSide {
    private final OutcomeRegistry state;
    private final CommandLog log;
    private final CallPort calls;
    private final Znode realm = new Znode();

    RegistryClients(OutcomeRegistry state, CommandLog log, CallPort calls) {
        this.calls = calls;
        this.state = state;
        this.log = log;
    }

    /**
     * Takes the calls of the clients of the ZooKeeper service from now on.
     *
     * @param audit takes the notes for the audit log; null without one
     */
    void serve(Tree tree, LongSupplier ensemble, @Nullable Consumer<Note> audit) {
        calls.register(RegistryRequest.SERVICE, (caller, body) -> {
            RegistryRequest request;
            try {
                request = RegistryRequest.decode(body);
            } catch (MalformedBytesException e) {
                return ErrorCode.BAD_ARGUMENTS;
            }
            ErrorCode refusal = refusal(tree, caller.identities(), request);
            if (audit != null) {
                audit(caller, request, refusal, audit);
            }
            if (refusal == ErrorCode.OK) {
                OutcomeRegistry.write(log.begin(), caller.xid(), caller.session(), ensemble.getAsLong(), body);
                log.submit(caller.connection());
            }
            return refusal;
        });
        state.restrictToLog();
    }

    @Override
    public void onApplied(long waiter) {
        OutcomeRegistry.Result result = state.takeResult();
        if (result != null && waiter != 0) {
            calls.answer(waiter, result.xid(), result.reply().encode());
        }
    }

    /** Reports the commands of operators. Those of transaction managers are as frequent as their transactions. */
    private static void audit(CallPort.Sender caller, RegistryRequest request, ErrorCode refusal, Consumer<Note> sink) {
        Map.Entry<String, GlobalId> action = switch (request.command()) {
            case RegistryCommand.Abort abort -> Map.entry("tx.abort", abort.id());
            case RegistryCommand.Forget forget -> Map.entry("tx.forget", forget.id());
            case RegistryCommand.Relocate relocate -> Map.entry("tx.relocate", relocate.id());
            case RegistryCommand.Open _,
                    RegistryCommand.Close _,
                    RegistryCommand.Decide _,
                    RegistryCommand.Delegate _,
                    RegistryCommand.Settle _,
                    RegistryCommand.Resolve _,
                    RegistryCommand.Report _,
                    RegistryCommand.Sweep _,
                    RegistryCommand.Read _ -> null;
        };
        if (action != null) {
            sink.accept(new AuditedCall(
                    caller.session(),
                    caller.identities(),
                    action.getKey(),
                    List.of(
                            Map.entry("realm", request.realm()),
                            Map.entry("transaction", action.getValue().toString())),
                    refusal == ErrorCode.OK ? AuditedCall.Result.INVOKED : AuditedCall.Result.FAILURE));
        }
    }

    private ErrorCode refusal(Tree tree, List<Identity> identities, RegistryRequest request) {
        if (log.turn().featureLevel() < request.command().featureLevel()) {
            // A server of the last release gives the same answer.
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (!tree.find(Paths.of(RegistryRequest.path(request.realm())), realm)) {
            return ErrorCode.NO_NODE;
        }
        return AccessControl.allows(realm.acl(), permission(request.command()), identities)
                ? ErrorCode.OK
                : ErrorCode.NO_AUTH;
    }

    private static int permission(RegistryCommand command) {
        return switch (command) {
            case RegistryCommand.Abort _, RegistryCommand.Forget _, RegistryCommand.Relocate _ -> Acl.ADMIN;
            case RegistryCommand.Read _ -> Acl.READ;
            case RegistryCommand.Open _,
                    RegistryCommand.Close _,
                    RegistryCommand.Decide _,
                    RegistryCommand.Delegate _,
                    RegistryCommand.Settle _,
                    RegistryCommand.Resolve _,
                    RegistryCommand.Report _,
                    RegistryCommand.Sweep _ -> Acl.WRITE;
        };
    }

    @Override
    public void onConnected(long connection, Bytes address, List<Identity> proved) {
        throw new IllegalStateException("the outcome registry has no port of its own");
    }

    @Override
    public void onGone(long connection) {}

    @Override
    public void onRequest(long connection, Bytes request) {
        throw new IllegalStateException("the outcome registry has no port of its own");
    }

    @Override
    public void advance(long now, long wallMillis) {}

    @Override
    public void onReadable(long waiter) {}

    @Override
    public void onServing(ServingMode mode) {}

    @Override
    public void onLeading(boolean isLeading) {}

    @Override
    public void onTick(boolean isFollowed) {}

    @Override
    public long deadline() {
        return Long.MAX_VALUE;
    }
}
