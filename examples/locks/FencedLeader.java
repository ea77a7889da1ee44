import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.client.lock.HeldLock;
import synod.client.lock.LockElection;
import synod.client.lock.LockFence;

/**
 * One instance of a scheduler. Only the elected one may publish a plan, in a znode that exists already.
 * {@code testing/FencedLeaderTest.java} starts several, and deposes the leader while it computes its plan.
 */
public final class FencedLeader implements LockElection.Listener {
    public static final String ELECTION = "leaders/scheduler";
    public static final String PLAN = "/plan";

    private final Client znodes;
    private volatile Optional<LockFence> fence = Optional.empty();

    public FencedLeader(Client znodes) {
        this.znodes = znodes;
    }

    @Override
    public void onElected(HeldLock lock) {
        fence = lock.fence();
    }

    @Override
    public void onLost() {
        fence = Optional.empty();
    }

    /** Returns the fence while this instance leads. Take it before you read the inputs of a plan, and publish the plan with it. */
    public Optional<LockFence> fence() {
        return fence;
    }

    /**
     * Stores a plan, unless the leadership has ended since the fence was taken. No check in this process can decide that, because the
     * process can be paused just after it. So the servers check the fence in the same transaction.
     *
     * @return false if the servers have refused the plan of a former leader
     */
    public boolean publish(LockFence taken, String plan) throws InterruptedException {
        try {
            znodes.call(Call.multi(List.of(
                    Call.check(taken.path(), taken.version()),
                    Call.set(PLAN, plan.getBytes(StandardCharsets.UTF_8)))));
            return true;
        } catch (ServerErrorException e) {
            // The fence of a lock that nobody uses any more is deleted.
            boolean isStale = e.code() == ServerError.BAD_VERSION || e.code() == ServerError.NO_NODE;
            if (isStale && e.path().equals(taken.path())) {
                return false;
            }
            throw e;
        }
    }
}
