package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.curator.CuratorZookeeperClient;
import org.apache.curator.SessionFailedRetryPolicy;
import org.apache.curator.drivers.EventTrace;
import org.apache.curator.drivers.TracerDriver;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.Test;

/** The decisions of the policy, on virtual time. Its client never connects. */
class CuratorRetryPolicyTest {
    private static final String READ = "GetDataBuilderImpl-Background";

    private final VirtualTime time = new VirtualTime(1);
    private final Commands commands = Commands.with(time);
    private CuratorRetryPolicy policy =
            new CuratorRetryPolicy(commands, "zookeeper", new SessionFailedRetryPolicy(new RetryNTimes(3, 1_000)));
    private final CuratorFramework client = CuratorFrameworkFactory.newClient("127.0.0.1:1", policy);
    private final List<Long> pausesMillis = new ArrayList<>();

    private boolean fail(int retryCount) {
        return policy.allowRetry(retryCount, 0, (pause, unit) -> pausesMillis.add(unit.toMillis(pause)));
    }

    private void keepBreakerClosed() {
        BreakerSettings never = BreakerSettings.DEFAULT.opensAt(Integer.MAX_VALUE, 100, 100);
        policy = new CuratorRetryPolicy(Commands.with(time), "zookeeper", new RetryNTimes(3, 1_000), never);
    }

    private long retriesFor(int failures) {
        return IntStream.range(0, failures).filter(i -> fail(0)).count();
    }

    private void trace(int times, String name, Code code) {
        for (int i = 0; i < times; i++) {
            client.getZookeeperClient()
                    .startAdvancedTracer(name)
                    .setReturnCode(code.intValue())
                    .commit();
        }
    }

    @Test
    void innerPolicyChoosesErrorsAndLimits() {
        assertThat(policy.allowRetry(new KeeperException.ConnectionLossException()))
                .isTrue();
        assertThat(policy.allowRetry(new KeeperException.SessionExpiredException()))
                .isFalse();
        assertThat(fail(2)).isTrue();
        assertThat(fail(3)).isFalse();
        assertThat(pausesMillis).hasSize(1);
    }

    @Test
    void quietClientRepeatsAllItsRequestsAtDifferentTimes() {
        assertThat(retriesFor(19)).isEqualTo(19);
        assertThat(pausesMillis).allMatch(pause -> pause >= 1_000 && pause < 1_500);
        assertThat(pausesMillis.stream().distinct()).hasSizeGreaterThan(15);
    }

    @Test
    void freeRetriesReturnAtOneASecond() {
        keepBreakerClosed();
        assertThat(retriesFor(100)).isEqualTo(20);
        assertThat(pausesMillis).as("a denied retry does not wait").hasSize(20);
        time.advance(Duration.ofSeconds(3));
        assertThat(retriesFor(100)).isEqualTo(3);
        time.advance(Duration.ofHours(1));
        assertThat(retriesFor(100)).isEqualTo(20);
    }

    @Test
    void onlyAnswersEarnRetries() {
        policy.observe(client);
        trace(500, "SetDataBuilderImpl-Foreground", Code.OK);
        trace(500, READ, Code.NONODE);
        for (Code code : List.of(
                Code.CONNECTIONLOSS, Code.SESSIONEXPIRED, Code.SESSIONMOVED, Code.REQUESTTIMEOUT, Code.THROTTLEDOP)) {
            trace(100, READ, code);
        }
        trace(100, "EventListener", Code.OK);
        assertThat(retriesFor(500)).isEqualTo(100 + 20);
        assertThat(policy.breaker().state()).isEqualTo(BreakerState.CLOSED);
    }

    @Test
    void errorOfAHealthyServerIsOneAnswer() {
        keepBreakerClosed();
        for (int i = 0; i < 100; i++) {
            KeeperException missing = KeeperException.create(Code.NONODE, "/a");
            policy.allowRetry(missing);
            policy.allowRetry(missing);
            policy.allowRetry(KeeperException.create(Code.SESSIONEXPIRED, "/a"));
        }
        assertThat(retriesFor(100)).isEqualTo(10 + 20);
    }

    @Test
    void openBreakerDeniesRetriesUntilAnswersCloseIt() {
        policy.observe(client);
        assertThat(retriesFor(20)).isEqualTo(19);
        time.advance(Duration.ofSeconds(3));
        assertThat(fail(0)).isFalse();
        time.advance(Duration.ofSeconds(4));
        trace(2, "CuratorMultiTransactionImpl-Background", Code.OK);
        assertThat(policy.breaker().state()).as("these traces have no result").isEqualTo(BreakerState.OPEN);
        trace(2, READ, Code.OK);
        assertThat(policy.breaker().state()).isEqualTo(BreakerState.CLOSED);
        assertThat(fail(0)).isTrue();
    }

    @Test
    void policyThatSeesNoAnswersRecoversToo() {
        for (int second = 0; second < 120; second++) {
            retriesFor(30);
            time.advance(Duration.ofSeconds(1));
        }
        assertThat(policy.breaker().state()).isEqualTo(BreakerState.OPEN);
        time.advance(Duration.ofSeconds(10));
        assertThat(retriesFor(10)).isEqualTo(10);
    }

    @Test
    void interruptEndsTheRetries() {
        assertThat(policy.allowRetry(0, 0, (pause, unit) -> {
                    throw new InterruptedException();
                }))
                .isFalse();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void formerTracerKeepsWorking() {
        List<String> seen = new ArrayList<>();
        CuratorZookeeperClient zookeeper = client.getZookeeperClient();
        zookeeper.setTracerDriver(new TracerDriver() {
            @Override
            public void addTrace(String name, long duration, TimeUnit unit) {
                seen.add(name);
            }

            @Override
            public void addCount(String name, int increment) {
                seen.add(name);
            }
        });
        policy.observe(client);
        trace(1, READ, Code.OK);
        new EventTrace("session-expired", zookeeper.getTracerDriver()).commit();
        assertThat(seen).containsExactly(READ, "session-expired");
    }
}
