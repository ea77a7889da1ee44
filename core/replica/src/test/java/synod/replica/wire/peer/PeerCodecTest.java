package synod.replica.wire.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FlexibleQuorums;
import synod.kernel.Health;
import synod.kernel.HierarchicalQuorums;
import synod.kernel.LevelRange;
import synod.kernel.MajorityQuorums;
import synod.kernel.MalformedBytesException;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.kernel.Quorums;
import synod.kernel.WeightedQuorums;
import synod.multipaxos.AskerVote;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.Entry;
import synod.multipaxos.LeaderTerm;
import synod.multipaxos.Lineage;
import synod.multipaxos.Message;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Record;
import synod.multipaxos.ReplicaIdentity;
import synod.multipaxos.SlotRange;
import synod.multipaxos.Value;
import synod.paxos.Ballot;

/** Encodes and decodes random messages. Damaged messages must be refused or decoded, at a limited cost. */
class PeerCodecTest {
    private final SplittableRandom random = new SplittableRandom(20260101);

    private long slot() {
        return random.nextLong(1, 1L << random.nextInt(2, 60));
    }

    /** Returns a random server number. Small, large, minimum and maximum numbers are all likely. */
    private NodeId node() {
        int[] numbers = {0, 1 + random.nextInt(255), 256 + random.nextInt(1000), NodeId.MAX_VALUE};
        return NodeId.of(numbers[random.nextInt(numbers.length)]);
    }

    private Ballot ballot() {
        return random.nextInt(8) == 0 ? Ballot.ZERO : new Ballot(slot(), node().value());
    }

    private Bytes bytes() {
        byte[] array = new byte[random.nextInt(40)];
        random.nextBytes(array);
        return Bytes.wrap(array);
    }

    private NodeNumbers numbers() {
        NodeNumbers numbers = NodeNumbers.NONE;
        for (int i = random.nextInt(6); i > 0; i--) {
            numbers = numbers.with(node(), random.nextLong());
        }
        return numbers;
    }

    private ReplicaIdentity identity() {
        NodeNumbers diskIds = numbers();
        return new ReplicaIdentity(
                random.nextLong(),
                List.of(random.nextLong(), random.nextLong()),
                diskIds,
                diskIds.isEmpty() ? null : quorums(diskIds.size()),
                numbers(),
                random.nextBoolean());
    }

    private Membership configuration() {
        TreeSet<Integer> ids = new TreeSet<>();
        int size = 1 + random.nextInt(7);
        while (ids.size() < size + 2) {
            ids.add(node().value());
        }
        List<Member> voters = new ArrayList<>();
        List<NodeId> observers = new ArrayList<>();
        for (int id : ids) {
            if (voters.size() < size) {
                voters.add(new Member(NodeId.of(id), random.nextInt()));
            } else {
                observers.add(NodeId.of(id));
            }
        }
        return new Membership(voters, observers, quorums(size), bytes());
    }

    private Quorums quorums(int size) {
        List<Integer> ones = new ArrayList<>();
        List<Integer> groups = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            ones.add(1 + random.nextInt(3));
            groups.add(random.nextInt(3));
        }
        return switch (random.nextInt(4)) {
            case 0 -> new MajorityQuorums(size);
            case 1 -> new WeightedQuorums(ones);
            case 2 -> new HierarchicalQuorums(groups, ones);
            default -> new FlexibleQuorums(size, size, 1 + random.nextInt(size));
        };
    }

    private Value value() {
        return switch (random.nextInt(6)) {
            case 0 -> Value.NO_OP;
            case 1 -> new Value.Lead(ballot());
            case 2 -> new Value.Configure(slot(), configuration(), numbers(), numbers());
            case 3 -> Value.DAMAGED;
            default -> new Value.Command(bytes());
        };
    }

    private List<Entry> entries(long from, boolean isDense) {
        List<Entry> entries = new ArrayList<>();
        long slot = from;
        for (int i = random.nextInt(5); i > 0; i--) {
            entries.add(new Entry(slot, ballot(), value()));
            slot += isDense ? 1 : 1 + random.nextInt(4);
        }
        return entries;
    }

    private List<SlotRange> ranges() {
        return random.nextBoolean() ? List.of() : List.of(new SlotRange(slot(), slot()));
    }

    private Lineage lineage() {
        List<LeaderTerm> leaderships = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            leaderships.add(
                    new LeaderTerm(slot(), ballot(), ranges(), random.nextBoolean() ? slot() : LeaderTerm.NO_SLOT));
        }
        return new Lineage(leaderships, !leaderships.isEmpty() && random.nextBoolean());
    }

    /** Returns one random message of each kind. */
    private List<PeerMessage> oneOfEach() {
        List<Message> messages = new ArrayList<>();
        messages.add(new Message.PreVote(ballot(), slot()));
        messages.add(new Message.PreVoteReply(ballot(), slot()));
        messages.add(new Message.Prepare(ballot(), slot(), ballot()));
        long from = slot() / 2;
        long next = random.nextBoolean() ? 0 : from + 1000;
        messages.add(new Message.Promise(ballot(), from, entries(from, false), next, slot(), numbers()));
        List<Value> values = new ArrayList<>(List.of(value()));
        for (int i = random.nextInt(4); i > 0; i--) {
            values.add(value());
        }
        messages.add(new Message.Accept(ballot(), slot(), values, slot()));
        long first = slot() / 2 + 1;
        messages.add(new Message.Accepted(ballot(), first, first + random.nextInt(9), numbers()));
        messages.add(new Message.Written(new Message.Accepted(ballot(), first, first + random.nextInt(9), numbers())));
        messages.add(new Message.EarlyVotesStored(slot()));
        messages.add(new Message.Promise(ballot(), from, entries(from, false), next, slot(), numbers(), true));
        messages.add(new Message.Promise(ballot(), from, entries(from, false), next, slot(), numbers(), true, true));
        messages.add(new Message.Promise(ballot(), from, entries(from, false), next, slot(), numbers()).ofOldCopy());
        messages.add(new Message.Refused(ballot(), ballot()));
        messages.add(new Message.Heartbeat(ballot(), slot(), slot(), List.of()));
        messages.add(new Message.Heartbeat(ballot(), slot(), slot(), List.of(), 75_000_000, 0));
        messages.add(
                new Message.Heartbeat(ballot(), slot(), slot(), List.of(), Message.Heartbeat.NO_LEASE, 75_000_000));
        messages.add(
                new Message.Heartbeat(ballot(), slot(), slot(), List.of(), Message.Heartbeat.FULL_LEASE, 200_000_000));
        messages.add(new Message.HeartbeatAck(ballot(), slot(), slot(), numbers()));
        messages.add(
                new Message.LeaderVote(new Message.Accepted(ballot(), 3, 5, numbers()), slot(), random.nextLong()));
        messages.add(new Message.Withdraw(ballot(), slot()));
        messages.add(new Message.Withdrawn(ballot(), slot(), slot(), random.nextLong(), numbers()));
        messages.add(new Message.Chosen(ballot(), slot()));
        messages.add(new Message.TimeoutNow(ballot(), slot()));
        messages.add(new Message.LearnRequest(slot(), slot()));
        messages.add(new Message.Learned(from, entries(from, true), slot(), slot()));
        messages.add(new Message.BootstrapRequest(random.nextLong(), random.nextLong()));
        messages.add(new Message.BootstrapReply(random.nextLong(), random.nextLong(), random.nextBoolean()));
        messages.add(new Message.BootstrapDone(random.nextLong(), numbers(), random.nextLong()));
        messages.add(new Message.IdentityRequest(random.nextLong()));
        messages.add(new Message.IdentityReply(numbers(), numbers()));
        messages.add(new Message.NewGeneration(slot()));
        messages.add(new Message.MembershipStored(slot()));
        messages.add(new Message.GenerationReply(slot(), ballot(), slot(), slot(), numbers()));
        messages.add(new Message.LineageReport(lineage(), slot(), slot(), true, null, false));
        messages.add(new Message.LineageReport(lineage(), slot(), slot(), false, ballot(), true));
        messages.add(
                new Message.Promise(ballot(), 1, List.of(new Entry(1, ballot(), Value.SUPERSEDED)), 0, 0, numbers()));
        List<PeerMessage> all = new ArrayList<>();
        for (Message message : messages) {
            all.add(new PeerMessage.Paxos(message, random.nextBoolean() ? null : ballot()));
        }
        all.add(new PeerMessage.Submit(bytes()));
        all.add(new PeerMessage.Touches(random.longs(random.nextInt(6)).toArray()));
        all.add(new PeerMessage.Barrier(random.nextLong()));
        all.add(new PeerMessage.BarrierReply(random.nextLong(), random.nextLong()));
        all.add(new PeerMessage.SnapshotRequest(slot(), slot(), random.nextInt(1 << 20)));
        all.add(new PeerMessage.SnapshotChunk(slot(), 10, slot() + 100, bytes()));
        all.add(new PeerMessage.StateDigest(slot(), random.nextLong()));
        all.add(new PeerMessage.Limits(
                random.nextBoolean(), List.of(new PeerMessage.Limits.Entry(bytes(), random.nextInt(1_000)))));
        all.add(new PeerMessage.SendAgain());
        all.add(new PeerMessage.LeaderMissed());
        all.add(new PeerMessage.Renewal(random.nextLong(), random.nextLong(), slot()));
        all.add(new PeerMessage.CopyReport(7, 9, true, false, true));
        all.add(new PeerMessage.Overtaken(NodeId.of(3), 7, true, false));
        all.add(new PeerMessage.ForeignVoter(NodeId.of(3), true));
        Stream.of(
                        new PriorityMessage.Offer(7, true, false),
                        new PriorityMessage.Ping(-5),
                        new PriorityMessage.Pong(-5),
                        new PriorityMessage.Preferred(NodeId.of(2)),
                        new PriorityMessage.Chosen())
                .forEach(message -> all.add(new PeerMessage.Priority(message)));
        all.add(new PeerMessage.Ports(65_535, true, 0, Bytes.wrap(new byte[PeerMessage.Ports.KEY_BYTES])));
        all.add(new PeerMessage.FinishUpgrade());
        all.add(new PeerMessage.SilentSessions(
                slot(), List.of(new PeerMessage.SilentSessions.Silence(random.nextLong(), random.nextLong(), slot()))));
        all.add(new PeerMessage.DigestRequest());
        all.add(new PeerMessage.QuorumBarrier(
                random.nextLong(), new PeerMessage.Touches(random.longs(3).toArray()), random.nextBoolean(), null));
        AskerVote vote = new AskerVote(ballot(), numbers(), random.nextBoolean() ? ballot() : null);
        all.add(new PeerMessage.QuorumBarrier(random.nextLong(), new PeerMessage.Touches(new long[0]), false, vote));
        all.add(new PeerMessage.DigestReply(slot(), random.nextLong()));
        all.add(new PeerMessage.ChangeMembers(
                random.nextLong(), List.of(ChangeMode.values()).get(random.nextInt(3)), slot(), configuration()));
        PeerMessage.MembersAnswer.Verdict[] verdicts = PeerMessage.MembersAnswer.Verdict.values();
        all.add(new PeerMessage.MembersAnswer(random.nextLong(), verdicts[random.nextInt(verdicts.length)]));
        all.add(new PeerMessage.ListedServers(bytes()));
        all.add(new PeerMessage.Transfer(random.nextBoolean() ? null : node()));
        all.add(new PeerMessage.Progress(
                slot(),
                slot(),
                random.nextBoolean(),
                random.nextBoolean(),
                slot(),
                random.nextBoolean(),
                bytes(),
                null));
        PeerState state = List.of(PeerState.values()).get(1 + random.nextInt(PeerState.values().length - 1));
        Health.Report health = new Health.Report(state, List.of(node(), node()));
        all.add(new PeerMessage.Progress(slot(), slot(), true, false, slot(), false, bytes(), health));
        all.add(new PeerMessage.ChangeMembers(
                random.nextLong(), List.of(ChangeMode.values()).get(random.nextInt(3)), slot(), configuration()));
        all.add(new PeerMessage.MembersAnswer(
                random.nextLong(),
                List.of(PeerMessage.MembersAnswer.Verdict.values()).get(random.nextInt(6))));
        all.add(new PeerMessage.ListedServers(bytes()));
        all.add(new PeerMessage.Transfer(random.nextBoolean() ? node() : null));
        all.add(new PeerMessage.SwitchReport(
                random.nextLong(), random.nextBoolean(), random.nextBoolean(), random.nextBoolean()));
        all.add(new PeerMessage.ServerReport(random.nextBoolean(), random.nextBoolean(), slot(), slot()));
        return all;
    }

    private static Bytes encoded(PeerMessage message) {
        ByteWriter out = new ByteWriter(16);
        PeerCodec.encode(message, out);
        return out.toBytes();
    }

    @Test
    void everyKindIsTried() {
        TreeSet<String> tried = new TreeSet<>();
        for (PeerMessage message : oneOfEach()) {
            tried.add((message instanceof PeerMessage.Paxos paxos ? paxos.message() : message)
                    .getClass()
                    .getSimpleName());
        }
        for (Class<?> family : List.of(Message.class, Message.AboutIdentity.class)) {
            for (Class<?> kind : family.getPermittedSubclasses()) {
                if (kind != Message.AboutIdentity.class) {
                    assertThat(tried).contains(kind.getSimpleName());
                }
            }
        }
        for (Class<?> kind : PeerMessage.class.getPermittedSubclasses()) {
            assertThat(kind == PeerMessage.Paxos.class || tried.contains(kind.getSimpleName()))
                    .isTrue();
        }
    }

    @Test
    void whatIsWrittenIsRead() throws MalformedBytesException {
        for (int run = 0; run < 300; run++) {
            for (PeerMessage message : oneOfEach()) {
                assertThat(PeerCodec.decode(encoded(message))).isEqualTo(message);
            }
        }
    }

    @Test
    void everyTruncationIsRefused() {
        for (int run = 0; run < 10; run++) {
            for (PeerMessage message : oneOfEach()) {
                Bytes whole = encoded(message);
                for (int length = 0; length < whole.length(); length++) {
                    Bytes cut = whole.slice(0, length);
                    assertThatThrownBy(() -> PeerCodec.decode(cut))
                            .as("%s cut to %s bytes", message, length)
                            .isInstanceOf(MalformedBytesException.class)
                            .message()
                            .isNotBlank();
                }
            }
        }
    }

    @Test
    void whateverFollowsIsRefused() {
        for (PeerMessage message : oneOfEach()) {
            ByteWriter out = new ByteWriter(16);
            PeerCodec.encode(message, out);
            out.writeByte(0);
            Bytes longer = out.toBytes();
            assertThatThrownBy(() -> PeerCodec.decode(longer)).isInstanceOf(MalformedBytesException.class);
        }
    }

    @Test
    void anyBytesGiveAValueOrAClearErrorInBoundedMemory() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long thread = Thread.currentThread().threadId();
        int values = 0;
        for (int run = 0; run < 400; run++) {
            for (PeerMessage message : oneOfEach()) {
                byte[] array = encoded(message).toArray();
                for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                    array[random.nextInt(array.length)] ^= (byte) (1 << random.nextInt(8));
                }
                Bytes flipped = Bytes.wrap(array);
                PeerMessage decoded = decodedOrRefused(flipped);
                // Measure the second time, because the first message of an exception also loads classes.
                long before = threads.getThreadAllocatedBytes(thread);
                PeerMessage again = decodedOrRefused(flipped);
                long allocated = threads.getThreadAllocatedBytes(thread) - before;
                assertThat(again).isEqualTo(decoded);
                assertThat(allocated).as("for %s", decoded).isLessThan(64 * 1024 + 32L * array.length);
                if (decoded != null) {
                    values++;
                    // Encoding and decoding again must give the same message.
                    assertThat(decodedOrRefused(encoded(decoded))).isEqualTo(decoded);
                }
            }
        }
        assertThat(values).isGreaterThan(100);
    }

    private static @Nullable PeerMessage decodedOrRefused(Bytes bytes) {
        try {
            return PeerCodec.decode(bytes);
        } catch (MalformedBytesException expected) {
            assertThat(expected.getMessage()).isNotBlank();
            return null;
        }
    }

    @Test
    void aCountThatCannotFitIsRefusedBeforeAnythingIsAllocated() {
        ByteWriter out = new ByteWriter(64);
        out.writeByte(5);
        out.writeLong(1);
        out.writeByte(1);
        out.writeLong(1);
        out.writeInt(Integer.MAX_VALUE);
        assertThatThrownBy(() -> PeerCodec.decode(out.toBytes()))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessage("a count of 2147483647 with 0 bytes left");
    }

    @Test
    void payloadsAreSlices() throws MalformedBytesException {
        Bytes whole = encoded(new PeerMessage.Submit(Bytes.wrap(new byte[] {1, 2, 3})));
        assertThat(((PeerMessage.Submit) PeerCodec.decode(whole)).requestBatch().array())
                .isSameAs(whole.array());
    }

    /** The journal can write a command from the buffer in which it was received or built. */
    @Test
    void aCommandBehindItsHeaderIsNotCopied() throws MalformedBytesException {
        ByteWriter out = new ByteWriter(16);
        ValueCodec.beginCommand(out);
        out.write(new byte[] {1, 2, 3}, 0, 3);
        Bytes command = ValueCodec.endCommand(out);
        assertThat(command).isEqualTo(Bytes.wrap(new byte[] {1, 2, 3}));
        Bytes made = ValueCodec.encode(new Value.Command(command));
        assertThat(made.array()).isSameAs(command.array());
        assertThat(made).isEqualTo(ValueCodec.encode(new Value.Command(Bytes.wrap(new byte[] {1, 2, 3}))));

        Value decoded = ValueCodec.decode(made);
        assertThat(decoded).isEqualTo(new Value.Command(command));
        assertThat(ValueCodec.encode(decoded).array()).isSameAs(made.array());
    }

    /** The bytes before a command are reused only if they are the header of this command. */
    @Test
    void aCommandBehindAnythingElseIsCopied() throws MalformedBytesException {
        for (byte[] before :
                List.of(new byte[0], new byte[] {0, 0, 0, 3}, new byte[] {2, 0, 0, 0, 3}, new byte[] {3, 0, 0, 0, 4})) {
            byte[] array = java.util.Arrays.copyOf(before, before.length + 3);
            Value command = new Value.Command(Bytes.wrap(array, before.length, 3));
            assertThat(ValueCodec.encode(command).array()).isNotSameAs(array);
            assertThat(ValueCodec.decode(ValueCodec.encode(command))).isEqualTo(command);
        }
    }

    @Test
    void recordsComeBackFromTheirParts() throws MalformedBytesException {
        for (int run = 0; run < 300; run++) {
            List<Record> records = List.of(
                    new Record.Promised(ballot()),
                    new Record.Accepted(ballot(), slot(), value()),
                    new Record.ChosenUpTo(slot()),
                    new Record.ChosenUpTo(slot(), slot()),
                    new Record.EarlyVotes(slot(), random.nextLong()),
                    new Record.Adopted(lineage(), ranges()),
                    new Record.Identified(identity()));
            for (Record entry : records) {
                Ballot ballot = RecordCodec.ballot(entry);
                assertThat(RecordCodec.decode(
                                RecordCodec.kind(entry),
                                RecordCodec.slot(entry),
                                ballot.round(),
                                ballot.node(),
                                RecordCodec.body(entry)))
                        .isEqualTo(entry);
            }
        }
    }

    @Test
    void ofAnAcceptedSlotTheIdentitySurvivesItsBody() throws MalformedBytesException {
        assertThat(RecordCodec.decodeDamaged(RecordCodec.ACCEPTED, 7, 3, 2))
                .isEqualTo(new Record.Accepted(new Ballot(3, 2), 7, Value.DAMAGED));
        assertThatThrownBy(() -> RecordCodec.decodeDamaged(RecordCodec.IDENTIFIED, 0, 0, 0))
                .isInstanceOf(MalformedBytesException.class);
    }

    @Test
    void aNumberHasOneForm() throws MalformedBytesException {
        for (int value : new int[] {0, 1, 255, 256, NodeId.MAX_VALUE}) {
            ByteWriter out = new ByteWriter(1);
            NodeIdCodec.write(NodeId.of(value), out);
            assertThat(out.length()).isEqualTo(NodeIdCodec.length(NodeId.of(value)));
            assertThat(NodeIdCodec.read(new ByteReader(out.toBytes()))).isEqualTo(NodeId.of(value));
        }
        assertThatThrownBy(() -> NodeIdCodec.read(new ByteReader(Bytes.wrap(new byte[] {0, 0, 7}))))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining("server 7 takes one byte");
    }

    @Test
    void helloIsReadAsWritten() throws MalformedBytesException {
        List<NodeId> voters = List.of(NodeId.of(0), NodeId.of(3), NodeId.of(64), NodeId.of(1003));
        PeerHello hello = new PeerHello(
                new LevelRange(2, 300),
                7,
                99,
                NodeId.of(0),
                NodeId.of(1003),
                voters,
                -7,
                5,
                -6,
                new PeerHello.Start(1, 2),
                new PeerHello.Start(3, 4),
                new PeerHello.Place(5, 6, true));
        ByteWriter out = new ByteWriter(1);
        hello.encode(out);
        assertThat(out.length()).isEqualTo(PeerHello.LENGTH);
        assertThat(PeerHello.decode(new ByteReader(out.toBytes()))).isEqualTo(hello);
        byte[] other = out.toBytes().toArray();
        other[0] ^= 1;
        assertThatThrownBy(() -> PeerHello.decode(new ByteReader(Bytes.wrap(other))))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining("not a server of Synod");
    }
}
