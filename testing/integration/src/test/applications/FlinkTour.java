import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import synod.it.thirdparty.TestControl;

/**
 * A job of Apache Flink whose leaders and checkpoints are in the ensemble. Flink restarts the job when it loses its connection, and
 * must then continue from a checkpoint. The tour reports the restarts for each fault.
 */
public final class FlinkTour {
    private static final AtomicInteger STARTS = new AtomicInteger();
    private static final AtomicLong CHECKPOINTS = new AtomicLong();
    private static final AtomicBoolean HAS_BEGUN_AGAIN = new AtomicBoolean();
    private static final AtomicBoolean HAS_CHECKPOINT = new AtomicBoolean();

    /** Observes the job. All parts of Flink run in this process. */
    public static final class Probe extends RichMapFunction<Long, Long> implements CheckpointListener {
        private static final long serialVersionUID = 1;
        private boolean hasNumbers;

        @Override
        public void open(OpenContext context) {
            STARTS.incrementAndGet();
        }

        @Override
        public Long map(Long number) {
            hasNumbers = true;
            if (number == 0 && HAS_CHECKPOINT.get()) {
                HAS_BEGUN_AGAIN.set(true);
            }
            return number;
        }

        @Override
        public void notifyCheckpointComplete(long id) {
            if (hasNumbers) {
                CHECKPOINTS.incrementAndGet();
            }
        }
    }

    /** @param arguments the connect string, and the number of faults of each kind */
    public static void main(String[] arguments) {
        TestControl.run(() -> run(arguments[0], Integer.parseInt(arguments[1])));
    }

    private static void run(String servers, int rounds) throws Exception {
        Configuration settings = settings(servers);
        MiniCluster flink = new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(settings)
                .setCommonBindAddress("127.0.0.1")
                .withRandomPorts()
                .build());
        flink.start();
        StreamExecutionEnvironment job = new StreamExecutionEnvironment(settings);
        DataGeneratorSource<Long> numbers =
                new DataGeneratorSource<>(index -> index, Long.MAX_VALUE, RateLimiterStrategy.perSecond(50), Types.LONG);
        job.fromSource(numbers, WatermarkStrategy.noWatermarks(), "numbers").map(new Probe()).sinkTo(new DiscardingSink<>());
        flink.submitJob(job.getStreamGraph().getJobGraph()).get();
        awaitCheckpoints();
        HAS_CHECKPOINT.set(true);
        TestControl.done("checkpoints");

        countRestarts("kill of the leader", rounds, () -> {
            TestControl.killLeader();
            TestControl.startServers();
        });
        TestControl.done("checkpoints after the loss of the leader");
        countRestarts("rolling restart", rounds, () -> {
            // Without the checkpoints, one restart of the job could cover the outages of several servers.
            for (String server : servers.split(",")) {
                TestControl.restartServer(Integer.parseInt(server.substring(server.lastIndexOf(':') + 1)));
                awaitCheckpoints();
            }
        });
        TestControl.done("checkpoints after a rolling restart");
    }

    private static Configuration settings(String servers) {
        Configuration settings = new Configuration();
        settings.setString("high-availability.type", "zookeeper");
        settings.setString("high-availability.zookeeper.quorum", servers);
        settings.setString("high-availability.storageDir", Path.of("recovery").toUri().toString());
        settings.setString("execution.checkpointing.dir", Path.of("checkpoints").toUri().toString());
        settings.setString("execution.checkpointing.interval", "200 ms");
        settings.setString("io.tmp.dirs", Path.of("").toAbsolutePath().toString());
        for (String key : List.of("jobmanager.bind-host", "taskmanager.bind-host", "rest.bind-address")) {
            settings.setString(key, "127.0.0.1");
        }
        settings.setString("parallelism.default", "1");
        return settings;
    }

    private static void countRestarts(String name, int rounds, TestControl.Program fault) throws Exception {
        List<Integer> restarts = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            int before = STARTS.get();
            fault.run();
            awaitCheckpoints();
            TestControl.check("the job has lost its checkpoints", !HAS_BEGUN_AGAIN.get());
            restarts.add(STARTS.get() - before);
        }
        TestControl.report("restarts of the job for each " + name + ": " + restarts);
    }

    /** Each checkpoint is a write to the ensemble. The first ones may have begun before the fault. */
    private static void awaitCheckpoints() throws Exception {
        long wanted = CHECKPOINTS.get() + 5;
        TestControl.await("checkpoints", () -> CHECKPOINTS.get() >= wanted);
    }
}
