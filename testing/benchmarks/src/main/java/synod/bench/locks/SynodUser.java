package synod.bench.locks;

import java.time.Duration;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;

/**
 * Synod's lock service. With fences, the resource is a guarded znode. Without them, the resource stores the highest token, and a checked
 * write compares its own token with that.
 */
final class SynodUser implements LockUser {
    private final LockClient locks;
    private final CuratorUser znodes;
    private final LockOptions options;

    SynodUser(LockSystem.Leaders leaders, int leaseSeconds, boolean hasFences) throws InterruptedException {
        options = hasFences ? LockOptions.EXCLUSIVE.withFence() : LockOptions.EXCLUSIVE;
        locks = LockClient.connect(LockClientSettings.of(leaders.locks()).withLease(Duration.ofSeconds(leaseSeconds)));
        znodes = new CuratorUser(leaders.znodes(), leaseSeconds);
    }

    @Override
    public void createResource(String name) throws Exception {
        znodes.createResource(name);
        if (options.hasFence()) {
            znodes.create("/synod/guards/" + name, "/" + name);
        }
    }

    @Override
    public Held acquire(String name) throws InterruptedException {
        HeldLock lock = locks.acquire(name, options, null).orElseThrow();
        return new Held() {
            @Override
            public void release() {
                lock.close();
            }

            @Override
            public boolean write(boolean isChecked) throws Exception {
                if (isChecked && !options.hasFence()) {
                    return znodes.writeUnlessOlder(name, lock.token().toString());
                }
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
