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

    /** Journals contain the position of a constant, counted from 1. Append new ones. */
    private enum Code {
        OPEN,
        CLOSE,
        DECIDE,
        RESOLVE,
        REPORT,
        SWEEP,
        READ,
        ABORT,
        FORGET,
        DELEGATE,
        SETTLE,
        RELOCATE
    }

    private static final Code[] CODES = Code.values();

    /** Returns the path of the znode of a realm. */
    public static String path(String realm) {
        return REALMS + "/" + realm;
    }

    /** Returns the bytes of the request. */
    @SuppressWarnings("EnumOrdinal") // The order of the codes is the stored format.
    public Bytes encode() {
        ByteWriter out = new ByteWriter(128);
        out.writeText(realm);
        out.writeByte(code(command).ordinal() + 1);
        switch (command) {
            case RegistryCommand.Open open -> {
                out.writeText(open.instance());
                out.writeLong(open.nonce());
            }
            case RegistryCommand.Close close -> close.epoch().write(out);
            case RegistryCommand.Decide decide -> {
                decide.id().write(out);
                out.writeList(decide.branches(), BranchRecord::write);
            }
            case RegistryCommand.Delegate delegate -> {
                delegate.id().write(out);
                out.writeList(delegate.branches(), BranchRecord::write);
                out.writeText(delegate.marker());
            }
            case RegistryCommand.Settle settle -> {
                settle.id().write(out);
                out.writeBoolean(settle.isCommitted());
            }
            case RegistryCommand.Resolve resolve -> {
                resolve.sender().write(out);
                out.writeList(resolve.ids(), GlobalId::write);
            }
            case RegistryCommand.Report report -> {
                report.sender().write(out);
                out.writeList(report.branches(), RegistryRequest::write);
            }
            case RegistryCommand.Sweep _ -> {
                // It has no fields.
            }
            case RegistryCommand.Read read -> read.after().write(out);
            case RegistryCommand.Abort abort -> {
                abort.id().write(out);
                out.writeText(abort.note());
            }
            case RegistryCommand.Forget forget -> {
                forget.id().write(out);
                out.writeText(forget.resource());
                out.writeText(forget.note());
            }
            case RegistryCommand.Relocate relocate -> write(relocate, out);
        }
        return out.toBytes();
    }

    private static void write(RegistryCommand.Relocate relocate, ByteWriter out) {
        relocate.id().write(out);
        out.writeText(relocate.resource());
        out.writeText(relocate.from().text());
        out.writeText(relocate.to().text());
        out.writeText(relocate.note());
    }

    private static void write(RegistryCommand.Progress progress, ByteWriter out) {
        progress.id().write(out);
        out.writeBoolean(progress.isCommitted());
        progress.branch().write(out);
    }

    private static Code code(RegistryCommand command) {
        return switch (command) {
            case RegistryCommand.Open _ -> Code.OPEN;
            case RegistryCommand.Close _ -> Code.CLOSE;
            case RegistryCommand.Decide _ -> Code.DECIDE;
            case RegistryCommand.Resolve _ -> Code.RESOLVE;
            case RegistryCommand.Report _ -> Code.REPORT;
            case RegistryCommand.Sweep _ -> Code.SWEEP;
            case RegistryCommand.Read _ -> Code.READ;
            case RegistryCommand.Abort _ -> Code.ABORT;
            case RegistryCommand.Forget _ -> Code.FORGET;
            case RegistryCommand.Delegate _ -> Code.DELEGATE;
            case RegistryCommand.Settle _ -> Code.SETTLE;
            case RegistryCommand.Relocate _ -> Code.RELOCATE;
        };
    }

    private static Code readCode(ByteReader in) throws MalformedBytesException {
        int number = in.readByte();
        if (number < 1 || number > CODES.length) {
            throw new MalformedBytesException("command " + number + " of the outcome registry");
        }
        return CODES[number - 1];
    }

    /** Reads a request, and checks its names and sizes. */
    public static RegistryRequest decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        RegistryRequest request = new RegistryRequest(RegistryLimits.readName(in), command(in));
        in.end();
        return request;
    }

    private static RegistryCommand command(ByteReader in) throws MalformedBytesException {
        return switch (readCode(in)) {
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
            case RELOCATE ->
                new RegistryCommand.Relocate(
                        GlobalId.read(in),
                        RegistryLimits.readName(in),
                        Fingerprint.read(in),
                        Fingerprint.read(in),
                        in.readText());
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
