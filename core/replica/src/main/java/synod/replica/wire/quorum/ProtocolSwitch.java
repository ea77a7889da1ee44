package synod.replica.wire.quorum;

import java.util.List;
import java.util.zip.CRC32C;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.ReplicaIdentity;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.NodeIdCodec;
import synod.replica.wire.peer.ValueCodec;
import synod.zab.ZabMembers;

/**
 * The last entry of one protocol, which has everything that the other protocol needs for its start.
 *
 * <pre>
 * zxid:8 is to ZAB:1 feature level:4 version:8 membership count:4 (node disk id:8)* CRC32C:4
 * </pre>
 *
 * @param zxid the zxid of the entry. Each switch of an ensemble has a higher one than the switch before
 * @param to the next protocol
 * @param members the first members of the next protocol; with the version 0 if each server takes them from its file
 * @param diskIds the disk of each member. Any other disk may have voted in the next protocol and forgotten it
 * @param featureLevel the feature level, which a switch does not change
 */
public record ProtocolSwitch(long zxid, ServerProtocol to, ZabMembers members, NodeNumbers diskIds, int featureLevel) {
    /** Returns true if a server is a member with this disk, whose id is not 0. */
    public boolean names(NodeId server, long diskId) {
        return diskId != 0 && diskIds.of(server) == diskId;
    }

    /**
     * Returns true if a server with these members may give up its data for this switch. A wrong address can connect it to
     * another ensemble, so the sender must be a member, and both lists must have servers in common.
     */
    public boolean concerns(Membership known, NodeId sender) {
        ServerList listed = ServerList.of(members.membership());
        long common = ServerList.of(known).servers().stream()
                .filter(line -> {
                    ServerLine other = listed.find(line.id());
                    return other != null && other.mayBeAt(line.electionAddress());
                })
                .count();
        // One common line may be the wrong address itself.
        return known.contains(sender) && common > 1;
    }

    /** Returns true if a server knows the sender, and is a guest in this switch. That alone does not prove the same ensemble. */
    public boolean concernsGuest(NodeId guest, Membership known, NodeId sender) {
        return known.contains(sender)
                && members.membership().observers().contains(guest)
                && ServerList.of(members.membership()).find(guest) == null;
    }

    /**
     * Returns the first identity of a member in the log after a switch to Multi-Paxos. The switch forms the ensemble, so the log does not
     * wait for all voters as that of a new ensemble does.
     */
    public ReplicaIdentity identityOf(NodeId server) {
        Membership first = members.membership();
        NodeNumbers voters = NodeNumbers.NONE;
        for (Member voter : first.voters()) {
            voters = voters.with(voter.id(), diskIds.of(voter.id()));
        }
        boolean isVoting = first.indexOf(server) >= 0;
        return new ReplicaIdentity(diskIds.of(server), List.of(), voters, first.quorums(), NodeNumbers.NONE, isVoting);
    }

    /** Returns the bytes. */
    public Bytes encoded() {
        ByteWriter out = new ByteWriter(256);
        out.writeLong(zxid);
        out.writeBoolean(to == ServerProtocol.ZAB);
        out.writeInt(featureLevel);
        out.writeLong(members.version());
        ValueCodec.encode(members.membership(), out);
        out.writeInt(diskIds.size());
        for (int i = 0; i < diskIds.size(); i++) {
            NodeIdCodec.write(diskIds.nodeAt(i), out);
            out.writeLong(diskIds.numberAt(i));
        }
        out.writeInt(checksum(out.toBytes()));
        return out.toBytes();
    }

    /**
     * Reads a switch.
     *
     * @throws MalformedBytesException if the bytes are damaged
     */
    public static ProtocolSwitch decode(Bytes bytes) throws MalformedBytesException {
        ByteReader whole = new ByteReader(bytes);
        Bytes content = whole.readBytes(Math.max(0, bytes.length() - Integer.BYTES));
        if (whole.readInt() != checksum(content)) {
            throw new MalformedBytesException("a switch of the protocol has a wrong checksum");
        }
        ByteReader in = new ByteReader(content);
        long zxid = in.readLong();
        ServerProtocol to = in.readBoolean() ? ServerProtocol.ZAB : ServerProtocol.PAXOS;
        int featureLevel = in.readInt();
        ZabMembers members = new ZabMembers(in.readLong(), ValueCodec.decodeConfiguration(in));
        NodeNumbers diskIds = NodeNumbers.NONE;
        for (int count = in.readCount(1 + Long.BYTES); count > 0; count--) {
            diskIds = diskIds.with(NodeIdCodec.read(in), in.readLong());
        }
        in.end();
        for (Member voter : members.membership().voters()) {
            if (diskIds.of(voter.id()) == 0) {
                throw new MalformedBytesException("a switch of the protocol has no disk for " + voter.id());
            }
        }
        return new ProtocolSwitch(zxid, to, members, diskIds, featureLevel);
    }

    private static int checksum(Bytes bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), bytes.offset(), bytes.length());
        return (int) checksum.getValue();
    }
}
