package synod.wire.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.txn.CloseSessionTxn;
import org.apache.zookeeper.txn.CreateTTLTxn;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.ErrorTxn;
import org.apache.zookeeper.txn.MultiTxn;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnDigest;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Txn;

/** Compares transactions with the records of ZooKeeper's own library. */
class TransactionCodecTest {
    private static final long ZXID = 0x1_0000_0002L;
    private static final long TIME = 1_000;
    private static final long SESSION = 0x100_0000_0000_0007L;
    private static final Bytes PATH = Paths.of("/abc");
    private static final Bytes DATA = Bytes.wrap(new byte[] {1, 2});

    private static Bytes bytes(Record... records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
        for (Record each : records) {
            each.serialize(archive, "record");
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    private static TxnHeader header(int type) {
        return new TxnHeader(SESSION, 5, ZXID, TIME, type);
    }

    private static List<ACL> open() {
        return List.of(new ACL(31, new Id("world", "anyone")));
    }

    private static OrderedTransaction of(int type, Txn change) {
        return new OrderedTransaction(SESSION, 5, ZXID, TIME, type, 0, change);
    }

    private static Txn.Create create(CreateMode mode, long ttl, boolean withStat) {
        long lifetime = Lifetime.of(mode, SESSION, ttl);
        return new Txn.Create(ZXID, TIME, PATH, DATA, Acl.OPEN, lifetime, 3, withStat);
    }

    @Test
    void recordsHaveTheBytesOfZooKeeper() throws Exception {
        assertThat(TransactionCodec.encode(of(OpCode.CREATE, create(CreateMode.EPHEMERAL, 0, false))))
                .isEqualTo(bytes(header(1), new CreateTxn("/abc", new byte[] {1, 2}, open(), true, 3)));
        assertThat(TransactionCodec.encode(of(OpCode.CREATE_TTL, create(CreateMode.PERSISTENT_WITH_TTL, 77, true))))
                .isEqualTo(bytes(header(21), new CreateTTLTxn("/abc", new byte[] {1, 2}, open(), 3, 77)));
        Txn.CloseSession close = new Txn.CloseSession(ZXID, TIME, SESSION, List.of(PATH));
        assertThat(TransactionCodec.encode(of(OpCode.CLOSE_SESSION, close)))
                .isEqualTo(bytes(header(-11), new CloseSessionTxn(List.of("/abc"))));
    }

    @Test
    void createInAMultiHasTheFormThatAllReleasesApply() throws Exception {
        Txn multi = new Txn.Multi(ZXID, TIME, List.of(create(CreateMode.PERSISTENT, 0, true)));
        byte[] part = bytes(new CreateTxn("/abc", new byte[] {1, 2}, open(), false, 3))
                .toArray();

        assertThat(TransactionCodec.encode(of(OpCode.MULTI, multi)))
                .isEqualTo(bytes(header(14), new MultiTxn(List.of(new org.apache.zookeeper.txn.Txn(1, part)))));
    }

    @Test
    void endOfASessionFitsIntoAPacketWithAnyNumberOfEphemerals() throws Exception {
        Txn close = new Txn.CloseSession(ZXID, TIME, SESSION, Collections.nCopies(200_000, PATH));

        assertThat(TransactionCodec.encode(of(OpCode.CLOSE_SESSION, close)))
                .isEqualTo(bytes(header(-11), new CloseSessionTxn(List.of())));
    }

    static Stream<OrderedTransaction> transactions() {
        Txn delete = new Txn.Delete(ZXID, TIME, PATH);
        Txn set = new Txn.SetData(ZXID, TIME, PATH, null, 4);
        Txn check = new Txn.Check(ZXID, TIME, PATH);
        return Stream.of(
                new OrderedTransaction(SESSION, 0, ZXID, TIME, TransactionCodec.CREATE_SESSION, 30_000, null),
                of(OpCode.CREATE, create(CreateMode.PERSISTENT, 0, false)),
                of(OpCode.CREATE2, create(CreateMode.EPHEMERAL, 0, true)),
                of(OpCode.CREATE_CONTAINER, create(CreateMode.CONTAINER, 0, true)),
                of(OpCode.CREATE_TTL, create(CreateMode.PERSISTENT_WITH_TTL, 9, true)),
                of(OpCode.DELETE, delete),
                of(OpCode.SET_DATA, set),
                of(OpCode.SET_ACL, new Txn.SetAcl(ZXID, TIME, PATH, Acl.READ_ONLY, 2)),
                of(OpCode.MULTI, new Txn.Multi(ZXID, TIME, List.of(delete, set, check))),
                of(OpCode.MULTI, new Txn.MultiFailed(ZXID, TIME, 1, 3, ErrorCode.NO_NODE)),
                of(OpCode.ERROR, new Txn.Failed(ZXID, TIME, ErrorCode.BAD_VERSION)),
                of(OpCode.RECONFIG, new Txn.Configure(ZXID, TIME, DATA)),
                of(OpCode.CLOSE_SESSION, new Txn.CloseSession(ZXID, TIME, SESSION, List.of())),
                of(OpCode.CLOSE_SESSION, new Txn.CloseSession(ZXID, TIME, SESSION, List.of(PATH))));
    }

    @ParameterizedTest
    @MethodSource("transactions")
    void transactionSurvivesItsBytes(OrderedTransaction transaction) throws Exception {
        assertThat(TransactionCodec.decode(TransactionCodec.encode(transaction)))
                .isEqualTo(transaction);
    }

    @Test
    void digestAfterTheRecordIsIgnored() throws Exception {
        TxnDigest digest = new TxnDigest(2, 99);
        OrderedTransaction close = TransactionCodec.decode(bytes(header(-11), new CloseSessionTxn(List.of()), digest));
        assertThat(close.change()).isEqualTo(new Txn.CloseSession(ZXID, TIME, SESSION, List.of()));
        assertThat(TransactionCodec.decode(bytes(header(-11), digest)).change())
                .isEqualTo(new Txn.CloseSession(ZXID, TIME, SESSION, List.of()));
        assertThat(TransactionCodec.decode(bytes(header(5), new SetDataTxn("/abc", new byte[] {1, 2}, 4), digest))
                        .change())
                .isEqualTo(new Txn.SetData(ZXID, TIME, PATH, DATA, 4));
    }

    /** ZooKeeper keeps the parts before the one that failed. */
    @Test
    void multiWithOneFailedPartHasNoEffect() throws Exception {
        org.apache.zookeeper.txn.Txn good = new org.apache.zookeeper.txn.Txn(
                5, bytes(new SetDataTxn("/abc", new byte[0], 1)).toArray());
        org.apache.zookeeper.txn.Txn bad =
                new org.apache.zookeeper.txn.Txn(-1, bytes(new ErrorTxn(-101)).toArray());
        assertThat(TransactionCodec.decode(bytes(header(14), new MultiTxn(List.of(good, bad))))
                        .change())
                .isEqualTo(new Txn.MultiFailed(ZXID, TIME, 1, 2, ErrorCode.NO_NODE));
    }

    @Test
    void randomBytesAreRefusedOrRead() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 20_000; i++) {
            List<OrderedTransaction> all = transactions().toList();
            byte[] bytes =
                    TransactionCodec.encode(all.get(random.nextInt(all.size()))).toArray();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                assertThat(TransactionCodec.decode(Bytes.wrap(bytes, 0, random.nextInt(bytes.length + 1))))
                        .isNotNull();
            } catch (MalformedBytesException expected) {
                assertThat(expected.getMessage()).isNotEmpty();
            }
        }
    }
}
