package synod.replica.wire.peer;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.multipaxos.LeaderTerm;
import synod.multipaxos.Lineage;
import synod.multipaxos.Message;
import synod.multipaxos.Record;
import synod.multipaxos.SlotRange;
import synod.paxos.Ballot;

/**
 * Encodes and decodes lineages, for messages, the journal and snapshots. All of this needs feature level 5.
 *
 * <pre>
 * lineage    = count:4  leadership*  isTruncated:1
 * leadership = membershipSlot:8  ballot  ranges  leadSlot:8
 * ranges     = count:4  (first:8  last:8)*
 * adopted    = lineage  ranges
 * report     = lineage  chosenUpTo:8  membershipSlot:8  isWorking:1  (0:1 | 1:1 refused ballot)  wantsAnswer:1
 * </pre>
 */
public final class LineageCodec {
    private static final int SMALLEST_LEADERSHIP = 8 + 9 + 4 + 8;

    private LineageCodec() {}

    /** Appends a lineage. */
    public static void encode(Lineage lineage, ByteWriter out) {
        out.writeInt(lineage.leaderships().size());
        for (LeaderTerm leadership : lineage.leaderships()) {
            out.writeLong(leadership.membershipSlot());
            Fields.writeBallot(leadership.ballot(), out);
            writeRanges(leadership.gaps(), out);
            out.writeLong(leadership.leadSlot());
        }
        out.writeBoolean(lineage.isTruncated());
    }

    /**
     * Reads a lineage.
     *
     * @throws MalformedBytesException if the input does not continue with one
     */
    public static Lineage decode(ByteReader in) throws MalformedBytesException {
        int count = in.readCount(SMALLEST_LEADERSHIP);
        List<LeaderTerm> leaderships = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            leaderships.add(
                    new LeaderTerm(Fields.readSlot(in), Fields.readBallot(in), readRanges(in), Fields.readNatural(in)));
        }
        try {
            return new Lineage(leaderships, Fields.readFlag(in));
        } catch (IllegalArgumentException contradiction) {
            throw new MalformedBytesException("invalid lineage: " + contradiction.getMessage());
        }
    }

    static Bytes encode(Record.Adopted adopted) {
        ByteWriter out = new ByteWriter(256);
        encode(adopted.lineage(), out);
        writeRanges(adopted.superseded(), out);
        return out.toBytes();
    }

    static Record.Adopted decodeAdopted(Bytes body) throws MalformedBytesException {
        ByteReader in = new ByteReader(body);
        Record.Adopted adopted = new Record.Adopted(decode(in), readRanges(in));
        in.end();
        return adopted;
    }

    static void encode(Message.LineageReport report, ByteWriter out) {
        encode(report.lineage(), out);
        out.writeLong(report.chosenUpTo());
        out.writeLong(report.membershipSlot());
        out.writeBoolean(report.isWorking());
        Ballot refused = report.refused();
        out.writeBoolean(refused != null);
        if (refused != null) {
            Fields.writeBallot(refused, out);
        }
        out.writeBoolean(report.wantsAnswer());
    }

    static Message.LineageReport decodeReport(ByteReader in) throws MalformedBytesException {
        return new Message.LineageReport(
                decode(in),
                Fields.readSlot(in),
                Fields.readSlot(in),
                Fields.readFlag(in),
                Fields.readFlag(in) ? Fields.readBallot(in) : null,
                Fields.readFlag(in));
    }

    private static void writeRanges(List<SlotRange> ranges, ByteWriter out) {
        out.writeInt(ranges.size());
        for (SlotRange range : ranges) {
            out.writeLong(range.first());
            out.writeLong(range.last());
        }
    }

    private static List<SlotRange> readRanges(ByteReader in) throws MalformedBytesException {
        int count = in.readCount(2 * Long.BYTES);
        List<SlotRange> ranges = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ranges.add(new SlotRange(Fields.readSlot(in), Fields.readSlot(in)));
        }
        return ranges;
    }
}
