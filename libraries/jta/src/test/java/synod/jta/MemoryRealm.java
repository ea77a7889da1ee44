package synod.jta;

import jakarta.transaction.SystemException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.registry.GlobalId;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryCommand;
import synod.registry.RegistryLimits;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.service.outcomes.state.OutcomeRegistry;

/** The real registry in memory, with managers whose recovery runs only on request. */
final class MemoryRealm implements AutoCloseable {
    final Set<Long> sessions = ConcurrentHashMap.newKeySet();
    final List<String> calls = new CopyOnWriteArrayList<>();
    final ScriptedResource a = new ScriptedResource("a", calls);
    final ScriptedResource b = new ScriptedResource("b", calls);

    /** Runs after the registry has executed a decision. The result tells if the answer arrives. */
    volatile BooleanSupplier afterDecision = () -> true;

    volatile boolean isConnected = true;

    /** Runs each time before a transaction waits for the connection. The result tells if the outage is long. */
    volatile BooleanSupplier isLongGone = () -> false;

    private final OutcomeRegistry registry = new OutcomeRegistry(RegistryLimits.USUAL, sessions::contains);
    private final List<SynodTransactions> managers = new ArrayList<>();

    SynodTransactions manager(String instance, ScriptedResource... resources) throws SystemException {
        return manager(instance, Duration.ofMillis(100), resources);
    }

    SynodTransactions manager(String instance, Duration decisionWait, ScriptedResource... resources)
            throws SystemException {
        return manager(settings -> settings.instance(instance).decisionWait(decisionWait), resources);
    }

    SynodTransactions manager(UnaryOperator<TransactionSettings.Builder> changes, ScriptedResource... resources)
            throws SystemException {
        long session = managers.size() + 1L;
        sessions.add(session);
        TransactionSettings settings = changes.apply(TransactionSettings.builder("localhost", "bank"))
                .parallelCalls(0)
                .maxActive(3)
                .build();
        SynodTransactions manager = new SynodTransactions(settings, new RegistryConnection() {
            @Override
            public boolean isConnected() {
                return isConnected;
            }

            @Override
            public boolean isLongGone() {
                return isLongGone.getAsBoolean();
            }

            @Override
            public @Nullable RegistryReply call(RegistryCommand command) {
                if (Thread.currentThread().isInterrupted() && !(command instanceof RegistryCommand.Decide)) {
                    calls.add("interrupted " + command.getClass().getSimpleName());
                }
                RegistryReply reply = send(command, session);
                if (command instanceof RegistryCommand.Decide) {
                    calls.add("decide");
                    return afterDecision.getAsBoolean() ? reply : null;
                }
                return reply;
            }

            @Override
            public long session() {
                return session;
            }

            @Override
            public boolean join(Runnable onChange) {
                return true;
            }

            @Override
            public void close() {}
        });
        managers.add(manager);
        for (ScriptedResource resource : resources) {
            resource.register(manager);
        }
        return manager;
    }

    synchronized RegistryReply send(RegistryCommand command, long session) {
        return registry.execute(new RegistryRequest("bank", command), session, 1, 1);
    }

    List<OutcomeEntry> entries() {
        return send(new RegistryCommand.Read(GlobalId.FIRST), 0).entries();
    }

    @Override
    public void close() {
        managers.forEach(SynodTransactions::close);
    }
}
