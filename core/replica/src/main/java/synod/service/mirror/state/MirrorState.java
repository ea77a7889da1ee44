package synod.service.mirror.state;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;
import synod.tree.Paths;

/** The replicated state of one mirror. Only commands change it. */
public final class MirrorState {
    MirrorConfig config;
    long generation;
    MirrorControl control = MirrorControl.RUNNING;
    Position applied = Position.NONE;
    long appliedMillis;

    @Nullable
    PendingCopy copy;

    String failure = "";
    long failureMillis;

    /** The paths that the running comparison has not reached. */
    PathRange uncompared = PathRange.of(Paths.ROOT);

    Position compared = Position.NONE;
    MirrorPhase phase = MirrorPhase.FOLLOWING;
    long attempt;
    long promotionZxid;
    String cancellation = "";
    List<Integer> drained = List.of();

    MirrorState(MirrorConfig config, long generation) {
        this.config = config;
        this.generation = generation;
    }

    /** Returns the settings. */
    public MirrorConfig config() {
        return config;
    }

    /** Returns a random number that changes whenever the relay logs become useless. */
    public long generation() {
        return generation;
    }

    /** Returns the tasks that may run. */
    public MirrorControl control() {
        return control;
    }

    /** Returns the position of the state that clients read. */
    public Position applied() {
        return applied;
    }

    /** Returns the source's time of the last applied entry; 0 if there was none. */
    public long appliedMillis() {
        return appliedMillis;
    }

    /** Returns the copy that is under way, or null. */
    public @Nullable PendingCopy copy() {
        return copy;
    }

    /** Returns the reason why the apply task has stopped; empty if it has not failed. */
    public String failure() {
        return failure;
    }

    /** Returns the time of the failure, in milliseconds since 1970. */
    public long failureMillis() {
        return failureMillis;
    }

    /** Returns the position at which the last complete comparison has ended. */
    public Position compared() {
        return compared;
    }

    /** Returns the step of the promotion. */
    public MirrorPhase phase() {
        return phase;
    }

    /** Returns the number of the last promotion that was begun. Before the first one, it is the slot that added the mirror, or 0 below level 5. */
    public long attempt() {
        return attempt;
    }

    /** Returns the zxid that a draining mirror must reach, or the first own zxid of a promoted one. */
    public long promotionZxid() {
        return promotionZxid;
    }

    /** Returns the reason why the last promotion was cancelled; empty if it was not. */
    public String cancellation() {
        return cancellation;
    }

    /** Returns the servers whose relay logs are applied completely. */
    public List<Integer> drained() {
        return drained;
    }

    /** Returns the position after which the mirror needs the next entry. */
    public Position position() {
        return copy == null ? applied : copy.position;
    }

    /** Returns the delay that is in force. A copy and a promotion do not wait. */
    public long delayMillis() {
        return phase == MirrorPhase.FOLLOWING && copy == null ? config.delayMillis() : 0;
    }

    /** Returns true if entries and chunks have an effect. */
    public boolean isApplying() {
        return control.applies() && failure.isEmpty() && !phase.isWritable();
    }

    /** Writes everything except the rows of a copy. */
    void write(ByteWriter out) {
        config.write(out);
        out.writeLong(generation);
        control.write(out);
        applied.write(out);
        out.writeLong(appliedMillis);
        out.writeText(failure);
        out.writeLong(failureMillis);
        uncompared.write(out);
        compared.write(out);
        out.writeConstant(phase);
        out.writeLong(attempt);
        out.writeLong(promotionZxid);
        out.writeText(cancellation);
        out.writeList(drained, (server, to) -> to.writeInt(server));
        out.writeBoolean(copy != null);
        if (copy != null) {
            copy.position.write(out);
            copy.missing.write(out);
            out.writeLong(copy.copied);
        }
    }

    static MirrorState read(ByteReader in) throws MalformedBytesException {
        MirrorState mirror = new MirrorState(MirrorConfig.read(in), in.readLong());
        mirror.control = MirrorControl.read(in);
        mirror.applied = Position.read(in);
        mirror.appliedMillis = in.readLong();
        mirror.failure = in.readText();
        mirror.failureMillis = in.readLong();
        mirror.uncompared = PathRange.read(in);
        mirror.compared = Position.read(in);
        mirror.phase = in.readConstant(MirrorPhase.ALL);
        mirror.attempt = in.readLong();
        mirror.promotionZxid = in.readLong();
        mirror.cancellation = in.readText();
        mirror.drained = in.readList(ByteReader::readInt);
        if (in.readBoolean()) {
            mirror.copy = new PendingCopy(Position.read(in), PathRange.read(in));
            mirror.copy.copied = in.readLong();
        }
        return mirror;
    }
}
