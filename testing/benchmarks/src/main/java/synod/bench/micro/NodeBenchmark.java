package synod.bench.micro;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import synod.bench.load.LoadConnection;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.RequestEncoder;

/** Measures a replica with one client and 64 outstanding requests, from the bytes of the request to those of the reply. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class NodeBenchmark {
    private static final int GROUP = 64;
    private static final int ZNODES = 1_024;
    private static final int DATA_BYTES = 100;
    private static final int TIMEOUT_MILLIS = 40_000;
    private static final long CLIENT = 1;
    private static final long OPERATOR = 2;

    /** Switches flow control on or off. With {@code limited}, the client also has a rate limit that it never reaches. */
    @Param({"on", "off", "limited"})
    public String flow = "on";

    private SingleReplica node = new SingleReplica(true);
    private final Bytes[] sets = new Bytes[ZNODES];
    private final Bytes[] gets = new Bytes[ZNODES];
    private int at;

    /** Connects the client and creates the znodes. */
    @Setup
    public void fill() {
        node = new SingleReplica(!flow.equals("off"));
        if (flow.equals("limited")) {
            node.connect(OPERATOR, List.of(Identity.of("super", "")));
            answered(OPERATOR, connect());
            for (String path : List.of("/synod", "/synod/limits", "/synod/limits/default")) {
                answered(OPERATOR, create(bytes(path), bytes("rate=10000000")));
            }
            node.disconnect(OPERATOR);
        }
        node.connect(CLIENT, List.of());
        answered(CLIENT, connect());
        Bytes data = Bytes.wrap(new byte[DATA_BYTES]);
        for (int i = 0; i < ZNODES; i++) {
            Bytes path = bytes(String.format(Locale.ROOT, "/k%06d", i));
            answered(CLIENT, create(path, data));
            sets[i] = encode(new ClientRequest.Write(new Request.SetData(path, data, RequestEncoder.ANY_VERSION)));
            gets[i] = encode(new ClientRequest.GetData(path, false));
        }
    }

    /** Writes 100 bytes. */
    @Benchmark
    @OperationsPerInvocation(GROUP)
    public long setData() {
        return exchange(sets);
    }

    /** Reads 100 bytes. */
    @Benchmark
    @OperationsPerInvocation(GROUP)
    public long getData() {
        return exchange(gets);
    }

    private long exchange(Bytes[] frames) {
        long before = node.repliedBytes();
        for (int i = 0; i < GROUP; i++) {
            at = (at + 1) % ZNODES;
            node.frame(CLIENT, frames[at]);
        }
        node.turn();
        long after = node.repliedBytes();
        SingleReplica.require(after > before, "no answer");
        return after;
    }

    private static Bytes create(Bytes path, Bytes data) {
        return encode(new ClientRequest.Write(new Request.Create(path, data, Acl.OPEN, CreateMode.PERSISTENT, false)));
    }

    private void answered(long connection, Bytes frame) {
        long before = node.repliedBytes();
        node.frame(connection, frame);
        node.turn();
        SingleReplica.require(node.repliedBytes() > before, "no answer");
    }

    private static Bytes connect() {
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.connect(out, LoadConnection.newSession(TIMEOUT_MILLIS));
        return frame(out);
    }

    private static Bytes encode(ClientRequest request) {
        ByteWriter out = new ByteWriter(256);
        RequestEncoder.encode(out, 1, request);
        return frame(out);
    }

    private static Bytes frame(ByteWriter out) {
        return out.toBytes().slice(Integer.BYTES, out.length() - Integer.BYTES);
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
