package synod.replica.wire.quorum;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.TransactionCodec;
import synod.zab.Transaction;

/** Finds the transactions that concern the protocol itself: changes of the members, and the switch to Multi-Paxos. */
public final class ZabTransactions {
    /** Type of a switch. Only Synod's servers ever receive it. */
    private static final int SWITCH = 0x5359;

    private static final int TYPE_OFFSET = 28;
    private static final int HEADER_BYTES = TYPE_OFFSET + Integer.BYTES;

    private ZabTransactions() {}

    /**
     * Returns a transaction for the core.
     *
     * @param data in the format of {@link TransactionCodec}
     * @throws MalformedBytesException if it has new members that cannot be read
     */
    public static Transaction of(long zxid, Bytes data) throws MalformedBytesException {
        if (hasType(data, OpCode.RECONFIG) && TransactionCodec.decode(data).change() instanceof Txn.Configure change) {
            return new Transaction(zxid, data, MembersText.decode(change.data()).membership());
        }
        return new Transaction(zxid, data);
    }

    /** Returns the data of the transaction for a switch. */
    public static Bytes encode(ProtocolSwitch change) {
        ByteWriter out = new ByteWriter(256);
        out.write(Bytes.wrap(new byte[TYPE_OFFSET]));
        out.writeInt(SWITCH);
        out.write(change.encoded());
        return out.toBytes();
    }

    /**
     * Returns the switch in a transaction; null for all other transactions.
     *
     * @throws MalformedBytesException if the switch is damaged
     */
    public static @Nullable ProtocolSwitch switchIn(Transaction transaction) throws MalformedBytesException {
        Bytes data = transaction.data();
        return hasType(data, SWITCH)
                ? ProtocolSwitch.decode(data.slice(HEADER_BYTES, data.length() - HEADER_BYTES))
                : null;
    }

    private static boolean hasType(Bytes data, int type) throws MalformedBytesException {
        return data.length() >= HEADER_BYTES
                && new ByteReader(data.slice(TYPE_OFFSET, Integer.BYTES)).readInt() == type;
    }
}
