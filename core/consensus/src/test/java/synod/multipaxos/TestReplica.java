package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.MajorityQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.paxos.Ballot;

/** A single core. The test sends the messages of the other nodes and sets the clock. */
final class TestReplica {
    static final long MILLISECOND = 1_000_000L;
    static final NodeNumbers DISK_IDS =
            NodeNumbers.NONE.with(NodeId.of(1), 11).with(NodeId.of(2), 12).with(NodeId.of(3), 13);
    static final ReplicaIdentity VOTER =
            new ReplicaIdentity(11, List.of(), DISK_IDS, new MajorityQuorums(3), NodeNumbers.NONE, true);

    final RecordedEffects out = new RecordedEffects();
    final PaxosSettings settings;
    final MultiPaxos core;
    long now;

    TestReplica(int self, PaxosSettings settings, Restored restored) {
        this(self, settings, restored, Hosting.BARE);
    }

    TestReplica(int self, PaxosSettings settings, Restored restored, Hosting hosting) {
        this.settings = settings;
        this.core = MultiPaxos.restore(NodeId.of(self), settings, restored, hosting, 0);
    }

    /** Returns voter 1 of three in an existing ensemble, with these records in its journal. */
    static TestReplica voter(Record... records) {
        return voter(PaxosSettings.defaults(), Damage.NONE, records);
    }

    static TestReplica voter(PaxosSettings settings, Damage damage, Record... records) {
        return voter(settings, damage, Hosting.BARE, records);
    }

    /** Returns a voter whose chosen values may leave the memory. */
    static TestReplica voterWithJournal(PaxosSettings settings) {
        return voter(settings, Damage.NONE, new Hosting(Hosting.Founding.BY_ALL, true, 0, 0, Value.NO_OP, null));
    }

    private static TestReplica voter(PaxosSettings settings, Damage damage, Hosting hosting, Record... records) {
        List<Record> all = new ArrayList<>();
        all.add(new Record.Identified(VOTER));
        all.addAll(List.of(records));
        TestReplica replica = new TestReplica(
                1, settings, new Restored(Membership.ofVoters(1, 2, 3), 0, null, all, damage, false, 5), hosting);
        replica.begin();
        return replica;
    }

    /** Starts the core and waits until it may promise ballots. */
    void begin() {
        step(new Event.LinkUp(NodeId.of(2)));
        out.effects();
        out.notes();
        now = settings.leaseNanos();
    }

    TestReplica at(long time) {
        now = time;
        return this;
    }

    List<Object> step(Event event) {
        core.step(now, event, out);
        return out.effects();
    }

    List<Object> receive(int from, Message message) {
        return step(new Event.Received(NodeId.of(from), message));
    }

    List<Object> tick() {
        return step(new Event.Tick(7));
    }

    List<Note> notes() {
        return out.notes();
    }

    static Ballot ballot(long round, int node) {
        return new Ballot(round, node);
    }

    static Value.Command command(String text) {
        return new Value.Command(Bytes.wrap(text.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    }

    static Record.Accepted accepted(Ballot ballot, long slot, Value value) {
        return new Record.Accepted(ballot, slot, value);
    }

    static Entry entry(long slot, Ballot ballot, Value value) {
        return new Entry(slot, ballot, value);
    }

    static Message.Promise promise(Ballot ballot, long from, long chosenUpTo, Entry... entries) {
        return new Message.Promise(ballot, from, List.of(entries), 0, chosenUpTo, NodeNumbers.NONE);
    }

    /** Makes the core start an election, with the agreement of voter 2. Returns the ballot. */
    Ballot campaign() {
        Ballot ballot = beginPreVote();
        receive(2, new Message.PreVoteReply(ballot, 0));
        return ballot;
    }

    /** Lets the timeout of the core end. Returns the ballot for which it asks. */
    Ballot beginPreVote() {
        Ballot asked = null;
        // The core ignores the first tick if it is late.
        for (int tick = 0; tick < 2 && asked == null; tick++) {
            now = Math.max(now, core.deadline());
            for (Object effect : tick()) {
                if (effect instanceof RecordedEffects.SentAhead sent && sent.message() instanceof Message.PreVote ask) {
                    asked = ask.ballot();
                }
            }
        }
        return java.util.Objects.requireNonNull(asked);
    }

    /**
     * Makes the core the leader, and returns its ballot. The leader has proposed its first own value, which is not
     * chosen yet.
     */
    Ballot lead(Entry... reportedByTwo) {
        Ballot ballot = campaign();
        long from = core.chosenUpTo() + 1;
        for (Object effect : receive(1, new Message.Prepare(ballot, from, Ballot.ZERO))) {
            if (effect instanceof RecordedEffects.Sent sent) {
                receive(1, sent.message());
            }
        }
        core.step(now, new Event.Received(NodeId.of(2), promise(ballot, from, core.chosenUpTo(), reportedByTwo)), out);
        return ballot;
    }

    /** Makes the core an established leader, and returns its ballot. Slot 1 has the leader's first own value. */
    Ballot establish() {
        Ballot ballot = lead();
        acceptedBy(1, ballot, 1, 1);
        acceptedBy(2, ballot, 1, 1);
        out.effects();
        out.notes();
        return ballot;
    }

    List<Object> acceptedBy(int voter, Ballot ballot, long first, long last) {
        return receive(voter, new Message.Accepted(ballot, first, last, NodeNumbers.NONE));
    }

    List<Object> propose(String text) {
        return step(new Event.Propose(command(text).bytes()));
    }

    static <T> List<T> only(Class<T> type, List<Object> effects) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** Returns the sent messages of one type. */
    static <T extends Message> List<T> messages(Class<T> type, List<Object> effects) {
        List<T> found = new ArrayList<>();
        for (Object effect : effects) {
            Message message = effect instanceof RecordedEffects.Sent sent
                    ? sent.message()
                    : effect instanceof RecordedEffects.SentAhead ahead ? ahead.message() : null;
            if (type.isInstance(message)) {
                found.add(type.cast(message));
            }
        }
        return found;
    }
}
