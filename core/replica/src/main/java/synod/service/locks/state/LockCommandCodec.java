package synod.service.locks.state;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.LockHold.Mode;

/**
 * The layout of commands in the log. Strings and contents have their length in front.
 *
 * <pre>
 * command       = leadership:8  kind:1  fields
 * open session  = key:8  is super:1  count:4  principal*  label  lease:4
 * end session   = session:8  has expired:1
 * create        = session:8  path  is directory:1  lifetime:1  content  has lists:1  (read  write  change)
 * delete        = session:8  instance:8
 * delete unused = instance:8
 * set content   = session:8  instance:8  expected:8  content
 * set acl       = session:8  instance:8  expected:8  read  write  change
 * acquire       = session:8  handle:8  instance:8  mode:1  may wait:1  delay:4  wants fence:1
 * release       = session:8  handle:8  instance:8
 * end delay     = session:8  handle:8  instance:8
 * add key       = session:8 public key private key
 * set stretch   = factor:1
 * fenced        = sequencer kind:1 fields
 * adopt         = ensemble:8
 * end cell delay = number:8
 * mark cached   = session:8  path
 * renew         = session:8
 * revoke        = session:8
 * </pre>
 */
public final class LockCommandCodec {
    private static final int SHARED = 1;
    private static final int EXCLUSIVE = 2;
    private static final Code[] CODES = Code.values();

    /** The log contains the position of a constant, counted from 1. Append new ones. */
    private enum Code {
        OPEN_SESSION,
        END_SESSION,
        CREATE,
        DELETE,
        DELETE_UNUSED,
        SET_CONTENT,
        SET_ACL,
        ACQUIRE,
        RELEASE,
        END_DELAY,
        ADD_KEY,
        SET_STRETCH,
        FENCED,
        ADOPT,
        END_CELL_DELAY,
        MARK_CACHED,
        RENEW,
        REVOKE
    }

    private LockCommandCodec() {}

    /**
     * Writes a command.
     *
     * @param leadership the leadership in which the master admitted the command
     */
    public static void write(ByteWriter out, long leadership, LockCommand command) {
        out.writeLong(leadership);
        writeWithoutLeadership(out, command);
    }

    /** Writes a command as {@link #read} reads it. */
    @SuppressWarnings("EnumOrdinal") // The order of the codes is the stored format.
    public static void writeWithoutLeadership(ByteWriter out, LockCommand command) {
        out.writeByte(code(command).ordinal() + 1);
        switch (command) {
            case LockCommand.OpenSession openSession -> writeOpenSession(out, openSession);
            case LockCommand.EndSession end -> {
                out.writeLong(end.session());
                out.writeBoolean(end.hasExpired());
            }
            case LockCommand.Create create -> writeCreate(out, create);
            case LockCommand.Delete delete -> {
                out.writeLong(delete.session());
                out.writeLong(delete.instance());
            }
            case LockCommand.DeleteUnused deleteUnused -> out.writeLong(deleteUnused.instance());
            case LockCommand.SetContent set -> {
                writeThree(out, set.session(), set.instance(), set.expected());
                out.writeSized(set.content());
            }
            case LockCommand.SetAcl set -> {
                writeThree(out, set.session(), set.instance(), set.expected());
                writeAcl(out, set.acl());
            }
            case LockCommand.Acquire acquire -> writeAcquire(out, acquire);
            case LockCommand.Release release ->
                writeThree(out, release.session(), release.handle(), release.instance());
            case LockCommand.EndDelay end -> writeThree(out, end.session(), end.handle(), end.instance());
            case LockCommand.AddKey add -> {
                out.writeLong(add.session());
                add.key().write(out);
            }
            case LockCommand.SetStretch setStretch -> out.writeByte(setStretch.factor());
            case LockCommand.Adopt adopt -> out.writeLong(adopt.ensemble());
            case LockCommand.EndCellDelay endCellDelay -> out.writeLong(endCellDelay.number());
            case LockCommand.MarkCached markCached -> writeMarkCached(out, markCached);
            case LockCommand.Renew renew -> out.writeLong(renew.session());
            case LockCommand.Revoke revoke -> out.writeLong(revoke.session());
            case LockCommand.Fenced fenced -> {
                out.writeSized(fenced.sequencer().encode());
                writeWithoutLeadership(out, fenced.change());
            }
        }
    }

    private static Code code(LockCommand command) {
        return switch (command) {
            case LockCommand.OpenSession _ -> Code.OPEN_SESSION;
            case LockCommand.EndSession _ -> Code.END_SESSION;
            case LockCommand.Create _ -> Code.CREATE;
            case LockCommand.Delete _ -> Code.DELETE;
            case LockCommand.DeleteUnused _ -> Code.DELETE_UNUSED;
            case LockCommand.SetContent _ -> Code.SET_CONTENT;
            case LockCommand.SetAcl _ -> Code.SET_ACL;
            case LockCommand.Acquire _ -> Code.ACQUIRE;
            case LockCommand.Release _ -> Code.RELEASE;
            case LockCommand.EndDelay _ -> Code.END_DELAY;
            case LockCommand.AddKey _ -> Code.ADD_KEY;
            case LockCommand.SetStretch _ -> Code.SET_STRETCH;
            case LockCommand.Fenced _ -> Code.FENCED;
            case LockCommand.Adopt _ -> Code.ADOPT;
            case LockCommand.EndCellDelay _ -> Code.END_CELL_DELAY;
            case LockCommand.MarkCached _ -> Code.MARK_CACHED;
            case LockCommand.Renew _ -> Code.RENEW;
            case LockCommand.Revoke _ -> Code.REVOKE;
        };
    }

    private static void writeOpenSession(ByteWriter out, LockCommand.OpenSession open) {
        out.writeLong(open.key());
        out.writeBoolean(open.isSuper());
        writeStrings(out, open.principals());
        out.writeSized(open.label());
        out.writeInt(open.leaseMillis());
    }

    private static void writeMarkCached(ByteWriter out, LockCommand.MarkCached mark) {
        out.writeLong(mark.session());
        out.writeSized(mark.path());
    }

    private static void writeAcquire(ByteWriter out, LockCommand.Acquire acquire) {
        writeThree(out, acquire.session(), acquire.handle(), acquire.instance());
        writeMode(out, acquire.mode());
        out.writeBoolean(acquire.mayWait());
        out.writeInt(acquire.delayMillis());
        out.writeBoolean(acquire.wantsFence());
    }

    private static Code readCode(ByteReader in) throws MalformedBytesException {
        int number = in.readByte();
        if (number < 1 || number > CODES.length) {
            throw new MalformedBytesException("a command for locks of kind " + number);
        }
        return CODES[number - 1];
    }

    private static void writeThree(ByteWriter out, long first, long second, long third) {
        out.writeLong(first);
        out.writeLong(second);
        out.writeLong(third);
    }

    private static void writeCreate(ByteWriter out, LockCommand.Create create) {
        out.writeLong(create.session());
        out.writeSized(create.path());
        out.writeBoolean(create.isDirectory());
        out.writeByte(LockStateCodec.flag(create.lifetime()));
        out.writeSized(create.content());
        AclNames acl = create.acl();
        out.writeBoolean(acl != null);
        if (acl != null) {
            writeAcl(out, acl);
        }
    }

    /**
     * Reads a command, after its leadership. The result does not keep the bytes of the reader.
     *
     * @throws MalformedBytesException if the bytes are not a command
     */
    public static LockCommand read(ByteReader in) throws MalformedBytesException {
        return read(readCode(in), in);
    }

    private static LockCommand readFenced(ByteReader in) throws MalformedBytesException {
        Sequencer sequencer = Sequencer.decode(in.readSized());
        Code kind = readCode(in);
        if (kind != Code.SET_CONTENT && kind != Code.SET_ACL && kind != Code.DELETE) {
            throw new MalformedBytesException("a sequencer for a command of kind " + kind);
        }
        return new LockCommand.Fenced(sequencer, read(kind, in));
    }

    private static LockCommand read(Code kind, ByteReader in) throws MalformedBytesException {
        return switch (kind) {
            case OPEN_SESSION ->
                new LockCommand.OpenSession(
                        in.readLong(), in.readBoolean(), readStrings(in), readString(in), in.readInt());
            case END_SESSION -> new LockCommand.EndSession(in.readLong(), in.readBoolean());
            case CREATE ->
                new LockCommand.Create(
                        in.readLong(),
                        readString(in),
                        in.readBoolean(),
                        LockStateCodec.lifetime(in.readByte()),
                        readString(in),
                        in.readBoolean() ? readAcl(in) : null);
            case DELETE -> new LockCommand.Delete(in.readLong(), in.readLong());
            case DELETE_UNUSED -> new LockCommand.DeleteUnused(in.readLong());
            case SET_CONTENT -> {
                long session = in.readLong();
                long instance = in.readLong();
                long expected = in.readLong();
                yield new LockCommand.SetContent(session, instance, readString(in), expected);
            }
            case SET_ACL -> {
                long session = in.readLong();
                long instance = in.readLong();
                long expected = in.readLong();
                yield new LockCommand.SetAcl(session, instance, readAcl(in), expected);
            }
            case ACQUIRE ->
                new LockCommand.Acquire(
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        readMode(in),
                        in.readBoolean(),
                        in.readInt(),
                        in.readBoolean());
            case RELEASE -> new LockCommand.Release(in.readLong(), in.readLong(), in.readLong());
            case END_DELAY -> new LockCommand.EndDelay(in.readLong(), in.readLong(), in.readLong());
            case ADD_KEY -> new LockCommand.AddKey(in.readLong(), SigningKey.read(in));
            case SET_STRETCH -> new LockCommand.SetStretch(in.readByte());
            case FENCED -> readFenced(in);
            case ADOPT -> new LockCommand.Adopt(in.readLong());
            case END_CELL_DELAY -> new LockCommand.EndCellDelay(in.readLong());
            case MARK_CACHED -> new LockCommand.MarkCached(in.readLong(), readString(in));
            case RENEW -> new LockCommand.Renew(in.readLong());
            case REVOKE -> new LockCommand.Revoke(in.readLong());
        };
    }

    static void writeStrings(ByteWriter out, List<Bytes> strings) {
        out.writeInt(strings.size());
        strings.forEach(out::writeSized);
    }

    static List<Bytes> readStrings(ByteReader in) throws MalformedBytesException {
        int count = in.readCount(Integer.BYTES);
        List<Bytes> strings = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            strings.add(readString(in));
        }
        return strings;
    }

    /** The state keeps strings, so they must not refer to the large array of the log. */
    static Bytes readString(ByteReader in) throws MalformedBytesException {
        return in.readSized().compact();
    }

    static void writeAcl(ByteWriter out, AclNames acl) {
        out.writeSized(acl.read());
        out.writeSized(acl.write());
        out.writeSized(acl.change());
    }

    static AclNames readAcl(ByteReader in) throws MalformedBytesException {
        return new AclNames(readString(in), readString(in), readString(in));
    }

    static void writeMode(ByteWriter out, Mode mode) {
        out.writeByte(mode == Mode.SHARED ? SHARED : EXCLUSIVE);
    }

    static Mode readMode(ByteReader in) throws MalformedBytesException {
        int mode = in.readByte();
        if (mode != SHARED && mode != EXCLUSIVE) {
            throw new MalformedBytesException("a lock of mode " + mode);
        }
        return mode == SHARED ? Mode.SHARED : Mode.EXCLUSIVE;
    }
}
