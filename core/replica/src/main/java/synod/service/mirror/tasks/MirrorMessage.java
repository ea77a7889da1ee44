package synod.service.mirror.tasks;

import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.CellDelay;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.Lineage;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.TreeChunk;

/** A message between a mirror and a server of its source. The link delivers messages in order, or it closes. */
public sealed interface MirrorMessage {
    /** The version of the messages and of the entries in them. It is the first byte of each message. */
    int FORMAT = 1;

    /** The maximum length of an encoded message. */
    int MAX_BYTES = ChangeEntry.MAX_ROW_BYTES + (4 << 20);

    /** The reason for a refusal. The order is part of the format. */
    enum Reason {
        /** The server does not have the next entry. The position is its newest one, at which a copy can begin. */
        TOO_OLD,
        /** The mirror has changes that the source does not have. The position is the last common one. */
        BRANCHED,
        /** The histories have nothing in common. */
        UNRELATED,
        /** The source gets the requested paths from the mirror. */
        CYCLE,
        /** The credentials, the format or a message are wrong. */
        DENIED,
        /** The server cannot answer at present. */
        UNAVAILABLE,
        /** The source has lost changes without a new formation, so it uses their zxids again. The last common position is unknown. */
        SET_BACK
    }

    /** The kinds of messages, only for the link, which carries their positions. */
    enum Kind {
        FOLLOW,
        REFUSED,
        BATCH,
        ACK,
        PING,
        HEARTBEAT,
        ASK,
        CHUNK,
        FENCE,
        FENCED,
        FENCED_WITH_LOCK_FILES
    }

    /** Writes the kind, and the components in their order. */
    void write(ByteWriter out);

    /**
     * Asks for all entries after the last position of the lineage. An empty lineage gets {@code TOO_OLD}.
     *
     * @param ensemble the id of the mirror's ensemble; 0 for a reader for which the source need not keep entries
     */
    record Follow(String name, long ensemble, Lineage lineage, PathFilter filter) implements MirrorMessage {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.FOLLOW);
            writeFields(out);
        }

        private void writeFields(ByteWriter out) {
            out.writeText(name);
            out.writeLong(ensemble);
            lineage.write(out);
            filter.write(out);
        }
    }

    /**
     * Ends a link.
     *
     * @param oldest the oldest position that this server can continue; only for {@code TOO_OLD}
     * @param text the cause and the remedy, for the operator
     */
    record Refused(Reason reason, Position position, Position oldest, String text) implements MirrorMessage {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.REFUSED);
            out.writeConstant(reason);
            position.write(out);
            oldest.write(out);
            out.writeText(text);
        }
    }

    /** Carries the next entries. */
    record Batch(ChangeBatch batch) implements MirrorMessage {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.BATCH);
            batch.write(out);
        }
    }

    /**
     * Reports progress, and lets the source send more.
     *
     * @param bytes the length of all batches of this link that the mirror has stored
     * @param appliedZxid the replicated position of the mirror
     */
    record Ack(long bytes, long appliedZxid, boolean isSemiSync) implements MirrorMessage {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.ACK);
            out.writeLong(bytes);
            out.writeLong(appliedZxid);
            out.writeBoolean(isSemiSync);
        }
    }

    /** Asks for a heartbeat. The source may answer only the last of several pings. */
    record Ping(long token) implements MirrorMessage {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.PING);
            out.writeLong(token);
        }
    }

    /**
     * Tells a position that contains all writes that the source had answered when the ping arrived.
     *
     * @param timeMillis the source's clock
     * @param znodes the size of the source's tree
     * @param chain the ensembles through which the entries have come, the source included
     */
    record Heartbeat(long token, Position position, long timeMillis, int znodes, List<Long> chain)
            implements MirrorMessage {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.HEARTBEAT);
            out.writeLong(token);
            position.write(out);
            out.writeLong(timeMillis);
            out.writeInt(znodes);
            out.writeList(chain, (id, to) -> to.writeLong(id));
        }
    }

    /** Asks for a chunk at the beginning of a range. */
    record Ask(long id, PathRange range, boolean withRows) implements MirrorMessage {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.ASK);
            out.writeLong(id);
            range.write(out);
            out.writeBoolean(withRows);
        }
    }

    /** Answers {@link Ask}, directly after the batch that ends at the position of the chunk. */
    record Chunk(long id, TreeChunk chunk) implements MirrorMessage {
        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.CHUNK);
            out.writeLong(id);
            chunk.write(out);
        }
    }

    /**
     * Asks the source to stop its writes. It needs no {@link Follow} before it.
     *
     * @param leapZxid the first own zxid of a promoted mirror. In a planned switch it can be {@link #WANTS_LOCK_FILES}: sources of
     *     earlier releases ignore it then, but would refuse a further field
     */
    record Fence(Follow mirror, long attempt, SourceFence.Step step, long leapZxid) implements MirrorMessage {
        static final long WANTS_LOCK_FILES = -1;

        boolean wantsLockFiles() {
            return leapZxid == WANTS_LOCK_FILES;
        }

        @Override
        public void write(ByteWriter out) {
            out.writeConstant(Kind.FENCE);
            mirror.writeFields(out);
            out.writeLong(attempt);
            out.writeConstant(step);
            out.writeLong(leapZxid);
        }
    }

    /**
     * Answers {@link Fence}.
     *
     * @param zxid the last change before the pause or the fence
     * @param text the reason for the state {@code OPEN}. With {@code FENCED} it can have the {@link #lockDelayMillis}: mirrors of the
     *     first release ignore the text then, but would refuse a further field
     * @param registry the copy of the outcome registry; empty for none. Mirrors of the first release refuse a message with one, so
     *     their switch ends before the source is fenced
     * @param lockFiles the copy of the lock service's files; empty unless the source is paused or fenced, and the mirror has asked for it
     */
    record Fenced(long attempt, SourceFence.State state, long zxid, String text, Bytes registry, Bytes lockFiles)
            implements MirrorMessage {
        private static final String LOCK_DELAY = "lock delay ";

        /** Creates an answer without copies. */
        public Fenced(long attempt, SourceFence.State state, long zxid, String text) {
            this(attempt, state, zxid, text, Bytes.EMPTY, Bytes.EMPTY);
        }

        Fenced with(Bytes registryCopy, Bytes lockCopy) {
            return new Fenced(attempt, state, zxid, text, registryCopy, lockCopy);
        }

        /** Returns the answer of a fenced source whose lock service has stopped. */
        static Fenced withLockDelay(long attempt, long zxid, int millis) {
            return new Fenced(attempt, SourceFence.State.FENCED, zxid, LOCK_DELAY + millis);
        }

        /** Returns the time for which clients of the source may still rely on their locks; -1 if the source has not reported it. */
        int lockDelayMillis() {
            if (state != SourceFence.State.FENCED || !text.startsWith(LOCK_DELAY)) {
                return -1;
            }
            try {
                int millis = Integer.parseInt(text.substring(LOCK_DELAY.length()));
                return millis >= 0 && millis <= CellDelay.MAX_MILLIS ? millis : CellDelay.MAX_MILLIS;
            } catch (NumberFormatException e) {
                return CellDelay.MAX_MILLIS;
            }
        }

        @Override
        public void write(ByteWriter out) {
            out.writeConstant(lockFiles.length() == 0 ? Kind.FENCED : Kind.FENCED_WITH_LOCK_FILES);
            out.writeLong(attempt);
            out.writeConstant(state);
            out.writeLong(zxid);
            out.writeText(text);
            if (lockFiles.length() == 0) {
                out.write(registry);
            } else {
                out.writeSized(registry);
                out.writeSized(lockFiles);
            }
        }
    }

    /** Reads a kind and the components. */
    private static MirrorMessage read(ByteReader in) throws MalformedBytesException {
        return switch (in.readConstant(List.of(Kind.values()))) {
            case FOLLOW -> readFollow(in);
            case REFUSED ->
                new Refused(
                        in.readConstant(List.of(Reason.values())),
                        Position.read(in).checked(),
                        Position.read(in),
                        in.readText());
            case BATCH -> new Batch(ChangeBatch.read(in));
            case ACK -> new Ack(in.readLong(), in.readLong(), in.readBoolean());
            case PING -> new Ping(in.readLong());
            case HEARTBEAT ->
                new Heartbeat(
                        in.readLong(),
                        Position.read(in),
                        in.readLong(),
                        in.readInt(),
                        in.readList(ByteReader::readLong));
            case ASK -> new Ask(in.readLong(), PathRange.read(in), in.readBoolean());
            case CHUNK -> new Chunk(in.readLong(), TreeChunk.read(in));
            case FENCE ->
                new Fence(
                        readFollow(in),
                        in.readLong(),
                        in.readConstant(List.of(SourceFence.Step.values())),
                        in.readLong());
            case FENCED ->
                new Fenced(
                        in.readLong(),
                        in.readConstant(List.of(SourceFence.State.values())),
                        in.readLong(),
                        in.readText(),
                        in.readBytes(in.remaining()),
                        Bytes.EMPTY);
            case FENCED_WITH_LOCK_FILES ->
                new Fenced(
                        in.readLong(),
                        in.readConstant(List.of(SourceFence.State.values())),
                        in.readLong(),
                        in.readText(),
                        in.readSized(),
                        in.readSized());
        };
    }

    private static Follow readFollow(ByteReader in) throws MalformedBytesException {
        String name = in.readText();
        if (!MirrorConfig.isName(name)) {
            throw new MalformedBytesException("an invalid name of a mirror");
        }
        return new Follow(name, in.readLong(), Lineage.read(in), PathFilter.read(in));
    }

    /** Returns a refusal without positions. */
    static Refused refusal(Reason reason, String text) {
        return new Refused(reason, Position.NONE, Position.NONE, text);
    }

    /** Returns {@code format:1 kind:1 fields}. The link adds a length and a checksum. */
    default Bytes encode() {
        ByteWriter out = new ByteWriter(128);
        out.writeByte(FORMAT);
        write(out);
        return Bytes.wrap(out.array(), 0, out.length());
    }

    /** Reads the bytes of {@link #encode}. The message keeps slices of them. */
    static MirrorMessage decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        int format = in.readByte();
        if (format != FORMAT) {
            throw new MalformedBytesException("the other side uses format " + format + ", and this release uses format "
                    + FORMAT + ": upgrade the older one");
        }
        MirrorMessage message = read(in);
        in.end();
        return message;
    }
}
