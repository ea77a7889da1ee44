package synod.bench.micro;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Reply;
import synod.tree.Stat;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyEncoder;
import synod.wire.zookeeper.RequestDecoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.RequestHeader;

/** Measures the codec of the client protocol. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class WireBenchmark {
    private static final int DATA_BYTES = 100;
    private static final Bytes PATH = Bytes.wrap("/bench/k000007".getBytes(StandardCharsets.UTF_8));

    private final Bytes frame = setDataFrame();
    private final RequestDecoder decoder = new RequestDecoder(false);
    private final ByteWriter out = new ByteWriter(1 << 16);
    private final Reply reply = new Reply.DataSet(new Stat(1, 2, 3, 4, 5, 6, 7, 0, DATA_BYTES, 0, 8));

    /** Decodes a setData of 100 bytes. */
    @Benchmark
    public ClientRequest decodeSetData() throws MalformedBytesException {
        RequestHeader header = RequestHeader.decode(frame);
        return decoder.decode(header.type(), RequestHeader.body(frame));
    }

    /** Encodes the reply to a setData. */
    @Benchmark
    public int encodeSetDataReply() {
        out.reset();
        ReplyEncoder.written(out, 7, 8, reply);
        return out.length();
    }

    private static Bytes setDataFrame() {
        ByteWriter written = new ByteWriter(256);
        RequestEncoder.writeSetData(written, 7, PATH, Bytes.wrap(new byte[DATA_BYTES]));
        return written.toBytes().slice(Integer.BYTES, written.length() - Integer.BYTES);
    }
}
