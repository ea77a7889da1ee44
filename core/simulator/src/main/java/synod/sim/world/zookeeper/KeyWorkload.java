package synod.sim.world.zookeeper;

import synod.check.History;
import synod.check.Linearizability;
import synod.check.Operation;
import synod.check.SessionGuarantees;
import synod.check.Verdict;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.ClientScript;
import synod.sim.world.SimClient;
import synod.sim.world.Workload;
import synod.sim.world.World;

/** Clients read and write a few shared znodes. Their history must be linearizable, and keep the guarantees of sessions. */
public final class KeyWorkload implements Workload {

    private static final long LINEARIZABILITY_STEPS = 20_000_000;

    /** The search for an order grows exponentially with the requests that overlap. */
    private static final int MAX_CLIENTS = 8;

    private final History history = new History();

    @Override
    public void onCreated(World world) {
        world.clients().stream().limit(MAX_CLIENTS).forEach(this::offer);
    }

    private void offer(SimClient client) {
        ClientScript script = client.script();
        KeyRequests keys = new KeyRequests(client, history);
        if (!client.isReader()) {
            script.offer(2, (key, value) -> keys.create(path(key), value));
            script.offer(3, (key, value) -> keys.setData(path(key), value, Operation.ANY_VERSION));
            script.offer(
                    1,
                    (key, value) ->
                            keys.setData(path(key), value, script.random().nextInt(4)));
            script.offer(1, (key, value) -> {
                if (script.random().nextInt(3) == 0) {
                    keys.delete(path(key));
                }
            });
        }
        script.offer(2, (key, value) -> keys.get(path(key)));
        script.listen(new ClientScript.Listener() {
            @Override
            public void onConnected(long lastZxid) {
                history.reconnected(client.session());
            }

            @Override
            public void onSessionEnded(long session) {
                if (session != 0) {
                    history.sessionEnded(session);
                }
            }
        });
    }

    private static String path(int key) {
        return "/k" + key;
    }

    @Override
    public void onQuorumLost(World world) {
        onFinished(world);
    }

    @Override
    public void onFinished(World world) {
        check("linearizability", Linearizability.check(history, LINEARIZABILITY_STEPS));
        check("session guarantees", SessionGuarantees.check(history));
        world.judge(Check.LINEARIZABLE);
    }

    private static void check(String what, Verdict verdict) {
        if (!verdict.isGood()) {
            throw new ViolationException(what + ": " + verdict);
        }
    }
}
