package synod.sim.world.tokens;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import synod.replica.paxos.PaxosReplica;
import synod.service.tokens.TokenRequests;
import synod.service.tokens.TokenService;
import synod.service.tokens.state.StoredToken;
import synod.service.tokens.state.TokenCommand;
import synod.service.tokens.state.TokenHash;
import synod.service.tokens.state.TokenResult;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.Workload;
import synod.sim.world.World;

/**
 * An admin who issues, revokes and forgets one token after the other, and repeats each step at any server until it is confirmed. A
 * server that has applied the slot of a confirmed step must show its effect, and no other cluster may accept the token.
 */
public final class TokenWorkload implements Workload {
    private static final long SECOND = 1_000_000_000L;
    private static final int LOGIN_MILLIS = 1_500;

    private enum Step {
        ISSUE,
        REVOKE,
        FORGET
    }

    /** The life of one token. The role of a token names its cluster. */
    private static final class Life {
        final String name;

        /** True if only a file has the token, so that its life begins with the revocation. */
        final boolean isInFile;

        Step next;
        boolean isNextSent;

        /** The log and the slot in which the step before {@link #next} was confirmed. */
        long ensembleId;

        long slot = Long.MAX_VALUE;

        Life(int number, boolean isInFile) {
            this.name = "t" + number;
            this.isInFile = isInFile;
            this.next = isInFile ? Step.REVOKE : Step.ISSUE;
        }
    }

    private final long seed;
    private final SplittableRandom random;
    private Life life = new Life(0, false);
    private int lives;
    private boolean isStopped;

    public TokenWorkload(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed ^ 0x70cE9L);
    }

    /** A mirror has admins of its own. */
    @Override
    public Workload atMirror() {
        return new TokenWorkload(~seed);
    }

    @Override
    public void onFormed(World world) {
        act(world);
    }

    private void act(World world) {
        if (isStopped) {
            return;
        }
        world.timeline().after(1 + random.nextLong(SECOND / 2), () -> act(world));
        requireOwnTokens(world);
        world.nodes().forEach(server -> check(world, server));
        if (random.nextInt(3) == 0) {
            send(world, world.nodes().get(random.nextInt(world.nodes().size())));
        }
    }

    private void send(World world, SimServer server) {
        Life sent = life;
        Step step = sent.next;
        boolean isLogin = random.nextInt(6) == 0;
        server.input(replica -> {
            String cluster = Long.toHexString(replica.cluster().id());
            if (isLogin) {
                TokenHash login = new TokenHash("login", cluster, "s", sent.name + "@" + server.id.value());
                requests(replica)
                        .submit(new TokenCommand.BeginLogin(login, server.id.value(), LOGIN_MILLIS), result -> {});
                return;
            }
            TokenHash token = new TokenHash(sent.name, cluster, "s", sent.name);
            TokenCommand command = switch (step) {
                case ISSUE -> new TokenCommand.Issue(token);
                case REVOKE -> new TokenCommand.Revoke(sent.name, sent.isInFile ? List.of(token) : List.of());
                case FORGET -> new TokenCommand.Forget(sent.name);
            };
            sent.isNextSent |= sent.next == step;
            requests(replica).submit(command, result -> {
                world.count("token answer " + result);
                if (sent == life && sent.next == step) {
                    onResult(world, replica, result);
                }
            });
        });
    }

    private void onResult(World world, PaxosReplica replica, TokenResult result) {
        if (List.of(TokenResult.UNAVAILABLE, TokenResult.UNKNOWN).contains(result)) {
            return;
        }
        if (life.next == Step.FORGET) {
            // An earlier attempt may have removed the revocation.
            world.count("token forgotten");
            life = new Life(++lives, random.nextInt(3) == 0);
            return;
        }
        if (result != TokenResult.DONE) {
            throw new ViolationException(life.next + " of the token " + life.name + " has the result " + result);
        }
        life.next = life.next == Step.ISSUE ? Step.REVOKE : Step.FORGET;
        life.isNextSent = false;
        life.ensembleId = replica.ensembleId();
        // The slot of the command is not complete yet.
        life.slot = replica.appliedSlot() + 1;
    }

    private void check(World world, SimServer server) {
        PaxosReplica replica = server.replica();
        if (replica == null || replica.ensembleId() != life.ensembleId || replica.appliedSlot() < life.slot) {
            return;
        }
        StoredToken.@Nullable Kind found = requests(replica).entries().stream()
                .filter(entry -> entry.token().name().equals(life.name))
                .map(StoredToken::kind)
                .findFirst()
                .orElse(null);
        StoredToken.Kind confirmed = life.next == Step.REVOKE ? StoredToken.Kind.ISSUED : StoredToken.Kind.REVOKED;
        // After a forget, a late issue can bring the token back.
        boolean mayDiffer = life.isNextSent && (life.next == Step.FORGET || found == StoredToken.Kind.REVOKED);
        world.judge(Check.TOKENS);
        if (found != confirmed && !mayDiffer) {
            throw new ViolationException("the token " + life.name + " was confirmed as " + confirmed + " in slot "
                    + life.slot + ", but " + server + " has " + (found == null ? "no entry" : found));
        }
    }

    /** Fails if a server accepts a token that this workload has issued in another cluster. */
    public static void requireOwnTokens(World world) {
        for (SimServer server : world.nodes()) {
            PaxosReplica replica = server.replica();
            if (replica == null) {
                continue;
            }
            String cluster = Long.toHexString(replica.cluster().id());
            for (StoredToken entry : requests(replica).entries()) {
                if (!entry.isRevoked() && !entry.token().role().equals(cluster)) {
                    throw new ViolationException(
                            server + " of cluster " + cluster + " accepts the foreign token " + entry.token());
                }
            }
        }
    }

    private static TokenRequests requests(PaxosReplica replica) {
        return (TokenRequests) replica.clientSide(TokenService.ID);
    }

    @Override
    public void onHealed(World world) {
        int before = lives;
        world.await("a token is revoked and forgotten", 120 * SECOND, () -> lives > before);
        isStopped = true;
    }
}
