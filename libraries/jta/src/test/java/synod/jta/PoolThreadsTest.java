package synod.jta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;

/** The threads of a manager run the XA calls and synchronizations of all callers. */
class PoolThreadsTest {
    @Test
    void threadTakesNothingFromTheCallerThatCreatesIt() throws Exception {
        ThreadLocal<String> user = new InheritableThreadLocal<>();
        ThreadFactory threads = TransactionRuntime.threads("test");
        FutureTask<List<Object>> seen = new FutureTask<>(
                () -> List.of(String.valueOf(user.get()), Thread.currentThread().getContextClassLoader()));
        Thread caller = new Thread(() -> {
            user.set("ann");
            threads.newThread(seen).start();
        });
        caller.setContextClassLoader(new ClassLoader() {});
        caller.start();
        assertThat(seen.get()).containsExactly("null", Thread.currentThread().getContextClassLoader());
    }
}
