package synod.cli.locks;

import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.client.UsageException;
import synod.client.lock.LockClient;
import synod.client.lock.LockServiceException;
import synod.client.tls.TlsConfigurationException;
import synod.server.json.Json;

/** The connection, the output and the exit codes of the commands for the nodes and access lists of the lock service. */
abstract class LockServiceCommand implements Callable<Integer> {
    static final String EXIT_CODES = "Exit codes: 0 success, 1 refused, 2 invalid command line, 3 no answer.";

    private static final int REFUSED = 1;
    private static final int USAGE = 2;
    private static final int NO_ANSWER = 3;

    @Mixin
    private LockServers servers = new LockServers();

    @Option(names = "--json", description = "Prints one JSON object per line.")
    private boolean isJson;

    // Picocli sets it before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    /** The command cannot do its work in the present state of the lock service. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        RefusedException(String message) {
            super(message);
        }
    }

    /**
     * Checks the arguments, before the command connects.
     *
     * @throws IllegalArgumentException if they are invalid
     */
    void check() {}

    /** Returns the cell that the arguments name; null for none. */
    @Nullable
    String cell() {
        return null;
    }

    abstract void run(LockClient client) throws InterruptedException;

    final boolean isJson() {
        return isJson;
    }

    /** Prints a result at once, so that the output also shows the changes before a failure. */
    final void print(String text, Map<String, ? extends @Nullable Object> object) {
        spec.commandLine().getOut().println(isJson ? Json.compact(object) : text);
        spec.commandLine().getOut().flush();
    }

    final void warn(@Nullable String message) {
        spec.commandLine().getErr().println("synod: " + message);
        spec.commandLine().getErr().flush();
    }

    @Override
    public final Integer call() throws InterruptedException {
        try {
            for (CommandSpec group = spec.parent(); group != null; group = group.parent()) {
                if (!group.commandLine().getParseResult().matchedOptions().isEmpty()) {
                    throw new IllegalArgumentException("put the options after \"" + spec.name() + "\"");
                }
            }
            check();
            try (LockClient client =
                    LockClient.connect(servers.settings(spec.qualifiedName().replaceFirst("^\\S+ ", ""), cell()))) {
                run(client);
            }
            return 0;
        } catch (IllegalArgumentException | TlsConfigurationException | UsageException e) {
            warn(e.getMessage());
            return USAGE;
        } catch (RefusedException e) {
            warn(e.getMessage());
            return REFUSED;
        } catch (LockServiceException e) {
            warn(LockText.refusal(e.reason(), e.getMessage()));
            return switch (e.reason()) {
                case BAD_NAME, BAD_ARGUMENT -> USAGE;
                case NOT_MASTER,
                        TAKING_OVER,
                        OTHER_LEADERSHIP,
                        NO_SESSION,
                        BUSY,
                        UNKNOWN_CELL,
                        UNKNOWN_OUTCOME,
                        OTHER -> NO_ANSWER;
                default -> REFUSED;
            };
        }
    }
}
