package synod.bench.locks;

import java.time.Duration;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;

/** Synod's lock service. The resource is a guarded znode, and a checked write requires the fence. */
final class SynodUser implements LockUser {
    private final LockClient locks;
    private final CuratorUser znodes;

    SynodUser(LockSystem.Leaders leaders, int leaseSeconds) throws InterruptedException {
        locks = LockClient.connect(LockClientSettings.of(leaders.locks()).withLease(Duration.ofSeconds(leaseSeconds)));
        znodes = new CuratorUser(leaders.znodes(), leaseSeconds);
    }

    @Override
    public void createResource(String name) throws Exception {
        znodes.createResource(name);
        znodes.create("/synod/guards/" + name, "/" + name);
    }

    @Override
    public Held acquire(String name) throws InterruptedException {
        HeldLock lock = locks.acquire(name);
        return new Held() {
            @Override
            public void release() {
                lock.close();
            }

            @Override
            public boolean write(boolean isChecked) throws Exception {
                return znodes.write(name, isChecked ? lock.fence().orElseThrow() : null);
            }
        };
    }

    @Override
    public void close() {
        locks.close();
        znodes.close();
    }
}
