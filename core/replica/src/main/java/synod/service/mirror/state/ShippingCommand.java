package synod.service.mirror.state;

import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Paths;

/**
 * A change of the {@link ShippingState}. Each command checks its conditions when it is applied. So it does no harm if it comes
 * late, twice, or from a former leader. Commands of the tasks name their mirror by its generation.
 */
public sealed interface ShippingCommand {
    /** The kinds of commands, only for the log, which contains their positions. */
    enum Kind {
        SUBSCRIBE,
        FORGET,
        FENCE,
        UNFENCE,
        CONFIGURE,
        CONTROL,
        REPAIR,
        REMOVE,
        JUMP,
        MIRRORED,
        CHUNK,
        FAIL,
        ADVANCE,
        DRAINED,
        FINISH,
        FINISH_WITH_LOCK_FILES
    }

    /** Writes the kind, and the components in their order. */
    void write(ByteWriter out);

    /** Adds a subscriber of this ensemble, or records its progress. */
    record Subscribe(Subscriber subscriber) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.SUBSCRIBE);
            subscriber.write(out);
        }
    }

    /** Removes a subscriber. The change log ends with the last one. */
    record Forget(String id) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.FORGET);
            out.writeText(id);
        }
    }

    /** Changes the fence for a successor of this ensemble. */
    record Fence(String successor, long attempt, PathFilter filter, SourceFence.Step step) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.FENCE);
            out.writeText(successor);
            out.writeLong(attempt);
            filter.write(out);
            out.writeConstant(step);
        }
    }

    /** Ends all fences, at the request of an operator. */
    record Unfence() implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.UNFENCE);
        }
    }

    /**
     * Adds a mirror, or changes its settings.
     *
     * @param replacesData true if the mirror may overwrite znodes that this ensemble has
     */
    record Configure(MirrorConfig config, boolean replacesData) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.CONFIGURE);
            config.write(out);
            out.writeBoolean(replacesData);
        }
    }

    /** Starts or stops the tasks of a mirror. */
    record Control(String name, MirrorControl control) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.CONTROL);
            out.writeText(name);
            control.write(out);
        }
    }

    /**
     * Copies a subtree again, and ends a failure.
     *
     * @param subtree a path of the source
     * @param dropsPosition true to copy everything, also from a source with another history
     */
    record Repair(String name, Bytes subtree, boolean dropsPosition) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.REPAIR);
            out.writeText(name);
            out.writeSized(subtree);
            out.writeBoolean(dropsPosition);
        }
    }

    /** Ends a mirror without telling its source. The znodes stay, and become writable. */
    record Remove(String name) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.REMOVE);
            out.writeText(name);
        }
    }

    /** Begins a new copy at a later position, because the source does not have the entries before it. */
    record Jump(long generation, Position to) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.JUMP);
            out.writeLong(generation);
            to.write(out);
        }
    }

    /** Applies entries, if the mirror is at the position before them. */
    record Mirrored(long generation, ChangeBatch batch) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.MIRRORED);
            out.writeLong(generation);
            batch.write(out);
        }
    }

    /** Copies or compares a chunk, if the mirror is at its position. */
    record Chunk(long generation, TreeChunk chunk) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.CHUNK);
            out.writeLong(generation);
            chunk.write(out);
        }
    }

    /** Stops the apply task, because a server has found a difference. */
    record Fail(long generation, String reason) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.FAIL);
            out.writeLong(generation);
            out.writeText(reason);
        }
    }

    /**
     * Moves a mirror to another phase, if it is still in the given attempt and phase.
     *
     * @param zxid the zxid that the mirror must reach, or exceed if it is promoted already; 0 if the step has no such condition
     * @param reason the reason for a return to {@code FOLLOWING}
     */
    record Advance(String name, long attempt, MirrorPhase from, MirrorPhase to, long zxid, String reason)
            implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.ADVANCE);
            writeFields(out);
        }

        private void writeFields(ByteWriter out) {
            out.writeText(name);
            out.writeLong(attempt);
            out.writeConstant(from);
            out.writeConstant(to);
            out.writeLong(zxid);
            out.writeText(reason);
        }
    }

    /**
     * The last step of a promotion, if the fenced source has reported on its lock service or its outcome registry. Needs feature level 2.
     *
     * @param lockDelayMillis the time for which clients of the source may still rely on their locks; -1 if it is unknown
     * @param registry the copy of the source's outcome registry; empty for none
     * @param ensemble the id of this ensemble
     * @param lockFiles the copy of the files of the source's lock service; empty for none. Needs feature level 7
     */
    record Finish(Advance step, int lockDelayMillis, Bytes registry, long ensemble, Bytes lockFiles)
            implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(lockFiles.length() == 0 ? Kind.FINISH : Kind.FINISH_WITH_LOCK_FILES);
            step.writeFields(out);
            out.writeInt(lockDelayMillis);
            out.writeSized(registry);
            out.writeLong(ensemble);
            if (lockFiles.length() > 0) {
                out.writeSized(lockFiles);
            }
        }
    }

    /** Reports that a server's relay log has no further entries. */
    record Drained(String name, long attempt, int server) implements ShippingCommand {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.DRAINED);
            out.writeText(name);
            out.writeLong(attempt);
            out.writeInt(server);
        }
    }

    /** Reads a kind and the components. */
    static ShippingCommand read(ByteReader in) throws MalformedBytesException {
        return switch (in.readConstant(List.of(Kind.values()))) {
            case SUBSCRIBE -> new Subscribe(Subscriber.read(in));
            case FORGET -> new Forget(in.readText());
            case FENCE ->
                new Fence(
                        in.readText(),
                        in.readLong(),
                        PathFilter.read(in),
                        in.readConstant(List.of(SourceFence.Step.values())));
            case UNFENCE -> new Unfence();
            case CONFIGURE -> new Configure(MirrorConfig.read(in), in.readBoolean());
            case CONTROL -> new Control(in.readText(), MirrorControl.read(in));
            case REPAIR -> new Repair(in.readText(), Paths.read(in).compact(), in.readBoolean());
            case REMOVE -> new Remove(in.readText());
            case JUMP -> new Jump(in.readLong(), Position.read(in));
            case MIRRORED -> new Mirrored(in.readLong(), ChangeBatch.read(in));
            case CHUNK -> new Chunk(in.readLong(), TreeChunk.read(in));
            case FAIL -> new Fail(in.readLong(), in.readText());
            case ADVANCE -> readAdvance(in);
            case DRAINED -> new Drained(in.readText(), in.readLong(), in.readInt());
            case FINISH -> new Finish(readAdvance(in), in.readInt(), in.readSized(), in.readLong(), Bytes.EMPTY);
            case FINISH_WITH_LOCK_FILES ->
                new Finish(readAdvance(in), in.readInt(), in.readSized(), in.readLong(), in.readSized());
        };
    }

    private static Advance readAdvance(ByteReader in) throws MalformedBytesException {
        return new Advance(
                in.readText(),
                in.readLong(),
                in.readConstant(MirrorPhase.ALL),
                in.readConstant(MirrorPhase.ALL),
                in.readLong(),
                in.readText());
    }
}
