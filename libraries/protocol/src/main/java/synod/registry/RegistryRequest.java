package synod.registry;

import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/** A command with its realm, as a client sends it: the name of the realm, one byte for the kind, and the fields. */
public record RegistryRequest(String realm, RegistryCommand command) {
    /** The id of the registry among the services of the log. */
    public static final int SERVICE = 17;

    /** The parent of the znodes whose access lists protect the realms. */
    public static final String REALMS = "/synod-transactions";

    private static final int OPEN = 1;
    private static final int CLOSE = 2;
    private static final int DECIDE = 3;
    private static final int RESOLVE = 4;
    private static final int REPORT = 5;
    private static final int SWEEP = 6;
    private static final int READ = 7;
    private static final int ABORT = 8;
    private static final int FORGET = 9;
    private static final int DELEGATE = 10;
    private static final int SETTLE = 11;

    /** Returns the path of the znode of a realm. */
    public static String path(String realm) {
        return REALMS + "/" + realm;
    }

    /** Returns the bytes of the request. */
    public Bytes encode() {
        ByteWriter out = new ByteWriter(128);
        out.writeText(realm);
        if (command instanceof RegistryCommand.Open open) {
            out.writeByte(OPEN);
            out.writeText(open.instance());
            out.writeLong(open.nonce());
        } else if (command instanceof RegistryCommand.Close close) {
            out.writeByte(CLOSE);
            close.epoch().write(out);
        } else if (command instanceof RegistryCommand.Decide decide) {
            out.writeByte(DECIDE);
            decide.id().write(out);
            out.writeList(decide.branches(), BranchRecord::write);
        } else if (command instanceof RegistryCommand.Delegate delegate) {
            out.writeByte(DELEGATE);
            delegate.id().write(out);
            out.writeList(delegate.branches(), BranchRecord::write);
            out.writeText(delegate.marker());
        } else if (command instanceof RegistryCommand.Settle settle) {
            out.writeByte(SETTLE);
            settle.id().write(out);
            out.writeBoolean(settle.isCommitted());
        } else if (command instanceof RegistryCommand.Resolve resolve) {
            out.writeByte(RESOLVE);
            resolve.sender().write(out);
            out.writeList(resolve.ids(), GlobalId::write);
        } else if (command instanceof RegistryCommand.Report report) {
            out.writeByte(REPORT);
            report.sender().write(out);
            out.writeList(report.branches(), (progress, to) -> {
                progress.id().write(to);
                to.writeBoolean(progress.isCommitted());
                progress.branch().write(to);
            });
        } else if (command instanceof RegistryCommand.Read read) {
            out.writeByte(READ);
            read.after().write(out);
        } else if (command instanceof RegistryCommand.Abort abort) {
            out.writeByte(ABORT);
            abort.id().write(out);
            out.writeText(abort.note());
        } else if (command instanceof RegistryCommand.Forget forget) {
            out.writeByte(FORGET);
            forget.id().write(out);
            out.writeText(forget.resource());
            out.writeText(forget.note());
        } else {
            out.writeByte(SWEEP);
        }
        return out.toBytes();
    }

    /** Reads a request, and checks its names and sizes. */
    public static RegistryRequest decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        RegistryRequest request = new RegistryRequest(RegistryLimits.readName(in), command(in));
        in.end();
        return request;
    }

    private static RegistryCommand command(ByteReader in) throws MalformedBytesException {
        int kind = in.readByte();
        return switch (kind) {
            case OPEN -> new RegistryCommand.Open(RegistryLimits.readName(in), in.readLong());
            case CLOSE -> new RegistryCommand.Close(EpochId.read(in));
            case DECIDE -> new RegistryCommand.Decide(GlobalId.read(in), prepared(in));
            case DELEGATE -> new RegistryCommand.Delegate(GlobalId.read(in), prepared(in), RegistryLimits.readName(in));
            case SETTLE -> new RegistryCommand.Settle(GlobalId.read(in), in.readBoolean());
            case RESOLVE ->
                new RegistryCommand.Resolve(
                        EpochId.read(in), atMost(RegistryLimits.RESOLVED_AT_ONCE, in.readList(GlobalId::read)));
            case REPORT ->
                new RegistryCommand.Report(
                        EpochId.read(in), atMost(RegistryLimits.PAGE, in.readList(RegistryRequest::progress)));
            case SWEEP -> new RegistryCommand.Sweep();
            case READ -> new RegistryCommand.Read(GlobalId.read(in));
            case ABORT -> new RegistryCommand.Abort(GlobalId.read(in), in.readText());
            case FORGET -> new RegistryCommand.Forget(GlobalId.read(in), in.readText(), in.readText());
            default -> throw new MalformedBytesException("command " + kind + " of the outcome registry");
        };
    }

    private static RegistryCommand.Progress progress(ByteReader in) throws MalformedBytesException {
        return new RegistryCommand.Progress(GlobalId.read(in), in.readBoolean(), BranchRecord.read(in));
    }

    private static List<BranchRecord> prepared(ByteReader in) throws MalformedBytesException {
        List<BranchRecord> branches = in.readList(BranchRecord::read);
        long numbers = branches.stream()
                .filter(branch -> branch.state() == BranchState.PENDING)
                .mapToInt(BranchRecord::number)
                .distinct()
                .count();
        if (numbers == 0 || numbers != branches.size()) {
            throw new MalformedBytesException("a decision needs pending branches with different numbers");
        }
        return branches;
    }

    private static <T> List<T> atMost(int limit, List<T> list) throws MalformedBytesException {
        if (list.size() > limit) {
            throw new MalformedBytesException(list.size() + " elements in a list of at most " + limit);
        }
        return list;
    }
}
