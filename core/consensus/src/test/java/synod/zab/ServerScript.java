package synod.zab;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** One server of an ensemble of three voters. The test plays the others and compares the effects, which are texts. */
final class ServerScript implements Effects<Message, Record, Transaction> {
    static final ZabSettings SETTINGS = ZabSettings.tiny();
    private static final long CONNECTION = 1;

    private final List<String> effects = new ArrayList<>();
    private final Zab core;
    private long now;

    ServerScript(int number, Record... records) {
        this(number, Membership.ofVoters(1, 2, 3), records);
    }

    ServerScript(int number, Membership members, Record... records) {
        core = new Zab(
                NodeId.of(number),
                SETTINGS,
                new RestoredHistory(new ZabMembers(0, members), 0, List.of(records), CONNECTION - 1));
        tick();
    }

    static Transaction transaction(long epoch, long counter) {
        return new Transaction(Zxid.of(epoch, counter), Bytes.wrap(new byte[] {(byte) epoch, (byte) counter}));
    }

    static Record logged(long epoch, long counter) {
        return new Record.Appended(transaction(epoch, counter));
    }

    /** Returns a server that has just connected to the leader 3. Its log contains the records. */
    static ServerScript follower(Record... records) {
        ServerScript script = new ServerScript(1, records);
        ElectionVote vote = new ElectionVote(3, 0, 7, 0);
        script.receive(2, new Message.Notification(ServerState.FOLLOWING, vote));
        script.receive(3, new Message.Notification(ServerState.LEADING, vote));
        return script;
    }

    /** Returns a server that was elected and waits for followers. */
    static ServerScript leader(Record... records) {
        ServerScript script = new ServerScript(3, records);
        script.receive(2, new Message.Notification(ServerState.LOOKING, script.vote()));
        script.pass(SETTINGS.finalizeNanos());
        return script;
    }

    /** Returns a leader of epoch 1 with the follower 2, which has the connection 9. */
    static ServerScript establishedLeader() {
        ServerScript script = leader();
        script.receive(2, new Message.LearnerInfo(9, 0, false));
        script.receive(2, new Message.EpochAck(9, 0, 0));
        script.receive(3, new Message.Ack(Message.NO_CONNECTION, Zxid.of(1, 0)));
        script.receive(2, new Message.Ack(9, Zxid.of(1, 0)));
        return script;
    }

    Zab core() {
        return core;
    }

    private ElectionVote vote() {
        return new ElectionVote(3, core.lastLogged(), 1, 0);
    }

    /** Delivers a message and returns the effects. */
    List<String> receive(int from, Message message) {
        return step(new Event.Received(NodeId.of(from), message));
    }

    List<String> tick() {
        return step(new Event.Tick());
    }

    List<String> pass(long nanos) {
        now += nanos;
        return tick();
    }

    List<String> step(Event event) {
        effects.clear();
        core.step(now, event, this);
        return List.copyOf(effects);
    }

    @Override
    public void persist(Record written) {
        effects.add("persist " + written);
    }

    @Override
    public void send(NodeId to, Message message) {
        effects.add("send " + to + " " + message);
    }

    @Override
    public void sendAhead(NodeId to, Message message) {
        effects.add("send ahead " + to + " " + message);
    }

    @Override
    public void deliver(long position, Transaction value) {
        effects.add("deliver " + Zxid.text(position));
    }

    @Override
    public void note(Note note) {
        effects.add("note " + note);
    }
}
