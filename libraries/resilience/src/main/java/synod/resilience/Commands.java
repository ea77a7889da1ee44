package synod.resilience;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** All commands of an application. Create one object for each process: it owns the circuit breakers and the counters. */
public final class Commands {
    private final Environment environment;
    private final Map<String, Command<?, ?>> commands = new ConcurrentHashMap<>();
    private final Map<String, RetryBudget> budgets = new ConcurrentHashMap<>();
    private final List<Consumer<BreakerChange>> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, CallSource> sources = new LinkedHashMap<>();
    private final List<Consumer<CallSource>> sourceListeners = new ArrayList<>();

    private Commands(Environment environment) {
        this.environment = environment;
    }

    /** Creates an empty set of commands with the clock of this machine. */
    public static Commands create() {
        return new Commands(Environment.system());
    }

    /** Creates an empty set of commands, for example with {@link VirtualTime}. */
    public static Commands with(Environment environment) {
        return new Commands(environment);
    }

    /**
     * Starts the definition of a command. The part of the name before the first dot is the name of the service, whose commands
     * share one retry budget.
     *
     * @param <A> type of the argument
     * @param <R> type of the answer
     */
    public <A, R> CommandBuilder<A, R> named(String name) {
        return new CommandBuilder<>(this, name);
    }

    /**
     * Calls the listener at each change of a circuit breaker. The call that has caused the change waits for the listener, and no other one
     * does. An exception of the listener does not affect the call.
     */
    public void onBreakerChange(Consumer<BreakerChange> listener) {
        listeners.add(listener);
    }

    Environment environment() {
        return environment;
    }

    static String serviceOf(String name) {
        int dot = name.indexOf('.');
        return dot > 0 ? name.substring(0, dot) : name;
    }

    RetryBudget budget(String group) {
        return budgets.computeIfAbsent(group, name -> new RetryBudget(environment));
    }

    void report(BreakerChange change) {
        listeners.forEach(listener -> Callbacks.run(() -> listener.accept(change)));
    }

    void add(Command<?, ?> command) {
        CommandParts<?, ?> parts = command.parts();
        add(new CallSource(
                command.name(),
                parts.settings().group(),
                parts.stats(),
                parts.budget(),
                parts.breaker(),
                parts.permits()));
        commands.put(command.name(), command);
    }

    synchronized void add(CallSource source) {
        if (sources.putIfAbsent(source.name(), source) != null) {
            throw new IllegalStateException("there is already a command " + source.name());
        }
        sourceListeners.forEach(listener -> listener.accept(source));
    }

    /** Passes all present and future sources of calls to a listener. */
    synchronized void onEachSource(Consumer<CallSource> listener) {
        sources.values().forEach(listener);
        sourceListeners.add(listener);
    }

    /** Returns all commands, ordered by name. */
    List<Command<?, ?>> all() {
        List<Command<?, ?>> all = new ArrayList<>(commands.values());
        all.sort((one, other) -> one.name().compareTo(other.name()));
        return all;
    }
}
