package synod.jta;

import jakarta.transaction.SystemException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;

/** A session with the ensemble. An ephemeral znode below the znode of the realm tells other managers when to look. */
final class EnsembleConnection implements RegistryConnection, Client.Listener {
    private static final AccessRule CREATOR = AccessRule.parse("auth::cdrwa");
    private static final AccessRule NEW_REALMS = AccessRule.parse("world:anyone:cr");

    private final TransactionSettings settings;
    private final Client client;
    private volatile Runnable onChange = () -> {};
    private volatile @Nullable ServerError lastRefusal;

    /** The end of the last connection, or null if there is a new one. */
    private volatile @Nullable Long lostNanos;

    /** Connects, and creates the znode of the realm if it is missing. */
    EnsembleConnection(TransactionSettings settings) throws InterruptedException, SystemException {
        this.settings = settings;
        try {
            // No write relies on the ephemeral znode, and the manager joins its realm again in each new session.
            Client.Builder builder = Client.builder(settings.servers())
                    .transport(settings.transport())
                    .sessionTimeout(settings.sessionTimeout())
                    .listener(this)
                    .renewExpiredSessions();
            settings.auths().forEach(builder::auth);
            client = builder.connect();
        } catch (NotConnectedException e) {
            throw SynodTransaction.failure(
                    "cannot connect to Synod at " + settings.servers() + " within the session timeout of "
                            + settings.sessionTimeout().toMillis() + " ms: " + e.getMessage(),
                    e);
        } catch (ServerErrorException | LoginFailedException e) {
            throw SynodTransaction.failure("cannot connect to Synod at " + settings.servers() + ": " + explain(e), e);
        }
        try {
            announce();
            client.call(Call.registry(new RegistryRequest(settings.realm(), new RegistryCommand.Sweep())));
        } catch (NotConnectedException | ServerErrorException e) {
            client.close();
            throw SynodTransaction.failure("cannot join the realm " + settings.realm() + ": " + explain(e), e);
        }
    }

    private String explain(RuntimeException failure) {
        ServerError code = failure instanceof ServerErrorException refused ? refused.code() : ServerError.OTHER;
        if (code == ServerError.AUTH_FAILED) {
            return "the servers refuse the credentials in auth. These begin with a scheme, as in digest:user:password";
        }
        return failure.getMessage()
                + switch (code) {
                    case NO_AUTH ->
                        ". A manager needs the permissions r, w and c on " + RegistryRequest.path(settings.realm());
                    case UNIMPLEMENTED -> ". The outcome registry needs Synod servers with synod.protocol=paxos";
                    case EPHEMERAL_ON_LOCAL_SESSION -> ". Set localSessionsUpgradingEnabled=true on the servers";
                    case NOT_READ_ONLY -> ". The ensemble is a read-only mirror";
                    default -> "";
                };
    }

    private void announce() throws InterruptedException {
        String realm = RegistryRequest.path(settings.realm());
        boolean isKnown = client.call(Call.whoAmI()).stream()
                .anyMatch(identity -> !identity.scheme().equals("ip"));
        createIfMissing(
                RegistryRequest.REALMS,
                isKnown ? List.of(CREATOR, NEW_REALMS) : AccessRule.OPEN,
                CreateOptions.PERSISTENT);
        List<AccessRule> acl = isKnown ? List.of(CREATOR) : AccessRule.OPEN;
        createIfMissing(realm, acl, CreateOptions.PERSISTENT);
        createIfMissing(realm + "/" + Long.toHexString(client.sessionId()), acl, CreateOptions.EPHEMERAL);
        client.call(Call.children(realm));
        client.call(Call.watch(realm));
    }

    private void createIfMissing(String path, List<AccessRule> acl, CreateOptions mode) throws InterruptedException {
        try {
            client.call(Call.create(path, null, acl, mode));
        } catch (ServerErrorException e) {
            // An operator may have created the znode. If not, the next request fails with the reason.
            boolean mayExist = e.code() == ServerError.NO_AUTH && !mode.isEphemeral();
            if (e.code() != ServerError.NODE_EXISTS && !mayExist) {
                throw e;
            }
        }
    }

    @Override
    public boolean join(Runnable action) {
        onChange = action;
        return ask(() -> {
                    announce();
                    return true;
                })
                != null;
    }

    @Override
    public boolean isConnected() {
        return client.state() == Client.State.CONNECTED;
    }

    @Override
    public boolean isLongGone() {
        Long since = lostNanos;
        return client.state() == Client.State.CLOSED
                || (since != null
                        && System.nanoTime() - since > settings.sessionTimeout().toNanos());
    }

    @Override
    public @Nullable RegistryReply call(RegistryCommand command) {
        // Client.call would repeat a refused request, and the caller counts the copies.
        return ask(() -> await(client.send(Call.registry(new RegistryRequest(settings.realm(), command)))));
    }

    /** Waits in spite of an interrupt, which would otherwise turn each decision in flight into an unknown outcome. */
    private RegistryReply await(CompletableFuture<RegistryReply> reply) {
        long endNanos = System.nanoTime()
                + Math.min(
                        settings.sessionTimeout().toNanos(),
                        settings.decisionWait().toNanos());
        try (Uninterrupted interrupt = new Uninterrupted()) {
            while (true) {
                try {
                    return Client.await(
                            reply,
                            Duration.ofMillis(
                                    Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime()))));
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    interrupt.hide();
                }
            }
        }
    }

    private interface Question<T> {
        T ask() throws InterruptedException;
    }

    private <T> @Nullable T ask(Question<T> question) {
        try {
            return isConnected() ? question.ask() : null;
        } catch (NotConnectedException e) {
            TransactionRuntime.LOG.log(Level.DEBUG, "no answer from Synod", e);
        } catch (ServerErrorException e) {
            TransactionRuntime.LOG.log(
                    e.code() == lastRefusal ? Level.DEBUG : Level.WARNING, "Synod refuses a request: " + explain(e));
            lastRefusal = e.code();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    @Override
    public long session() {
        return client.sessionId();
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public void onEvent(Event event) {
        onChange.run();
    }

    @Override
    public void onState(Client.State state, String detail) {
        boolean isExpected = state == Client.State.CONNECTED || state == Client.State.CLOSED;
        TransactionRuntime.LOG.log(isExpected ? Level.DEBUG : Level.WARNING, "Synod: " + detail);
        if (state == Client.State.CONNECTED) {
            lostNanos = null;
            onChange.run();
        } else if (lostNanos == null) {
            lostNanos = System.nanoTime();
        }
    }
}
