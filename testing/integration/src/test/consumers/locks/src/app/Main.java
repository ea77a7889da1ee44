package app;

import java.util.concurrent.CompletableFuture;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockElection;
import synod.client.lock.ReconnectingLockClient;
import synod.fencing.FencingToken;
import synod.fencing.SequencerVerifier;

/** Wins an election, and verifies its sequencer. */
public final class Main implements LockElection.Listener {
    private final CompletableFuture<HeldLock> elected = new CompletableFuture<>();

    public static void main(String[] args) throws Exception {
        try (ReconnectingLockClient client = ReconnectingLockClient.connect(LockClientSettings.of(args[1]))) {
            Main candidate = new Main();
            client.elect("leader", "app", candidate);
            HeldLock lock = candidate.elected.get();
            SequencerVerifier verifier = new SequencerVerifier(client.session().publicKeys());
            FencingToken signed = verifier.exclusiveHolder("leader", lock.sequencer());
            String leader = LockElection.leader(client.session(), "leader").orElseThrow();
            System.out.println(leader + " leads, verified " + signed.equals(lock.token()));
        }
    }

    @Override
    public void onElected(HeldLock lock) {
        elected.complete(lock);
    }

    @Override
    public void onLost() {
        System.out.println("resigned");
    }
}
