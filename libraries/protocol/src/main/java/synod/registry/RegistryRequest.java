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

    private static final RegistryCommand.Kind[] KINDS = RegistryCommand.Kind.values();

    /** Returns the path of the znode of a realm. */
    public static String path(String realm) {
        return REALMS + "/" + realm;
    }

    /** Returns the bytes of the request. */
    public Bytes encode() {
        ByteWriter out = new ByteWriter(128);
        out.writeText(realm);
        out.writeByte(code(command.kind()));
        switch (command.kind()) {
            case OPEN -> {
                RegistryCommand.Open open = (RegistryCommand.Open) command;
                out.writeText(open.instance());
                out.writeLong(open.nonce());
            }
            case CLOSE -> ((RegistryCommand.Close) command).epoch().write(out);
            case DECIDE -> {
                RegistryCommand.Decide decide = (RegistryCommand.Decide) command;
                decide.id().write(out);
                out.writeList(decide.branches(), BranchRecord::write);
            }
            case DELEGATE -> {
                RegistryCommand.Delegate delegate = (RegistryCommand.Delegate) command;
                delegate.id().write(out);
                out.writeList(delegate.branches(), BranchRecord::write);
                out.writeText(delegate.marker());
            }
            case SETTLE -> {
                RegistryCommand.Settle settle = (RegistryCommand.Settle) command;
                settle.id().write(out);
                out.writeBoolean(settle.isCommitted());
            }
            case RESOLVE -> {
                RegistryCommand.Resolve resolve = (RegistryCommand.Resolve) command;
                resolve.sender().write(out);
                out.writeList(resolve.ids(), GlobalId::write);
            }
            case REPORT -> {
                RegistryCommand.Report report = (RegistryCommand.Report) command;
                report.sender().write(out);
                out.writeList(report.branches(), RegistryRequest::write);
            }
            case SWEEP -> {
                // It has no fields.
            }
            case READ -> ((RegistryCommand.Read) command).after().write(out);
            case ABORT -> {
                RegistryCommand.Abort abort = (RegistryCommand.Abort) command;
                abort.id().write(out);
                out.writeText(abort.note());
            }
            case FORGET -> {
                RegistryCommand.Forget forget = (RegistryCommand.Forget) command;
                forget.id().write(out);
                out.writeText(forget.resource());
                out.writeText(forget.note());
            }
            case RELOCATE -> write((RegistryCommand.Relocate) command, out);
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

    /** Returns the byte for a kind. Journals contain it, so it never changes. */
    private static int code(RegistryCommand.Kind kind) {
        return switch (kind) {
            case OPEN -> 1;
            case CLOSE -> 2;
            case DECIDE -> 3;
            case RESOLVE -> 4;
            case REPORT -> 5;
            case SWEEP -> 6;
            case READ -> 7;
            case ABORT -> 8;
            case FORGET -> 9;
            case DELEGATE -> 10;
            case SETTLE -> 11;
            case RELOCATE -> 12;
        };
    }

    private static RegistryCommand.Kind kind(int code) throws MalformedBytesException {
        for (RegistryCommand.Kind kind : KINDS) {
            if (code(kind) == code) {
                return kind;
            }
        }
        throw new MalformedBytesException("command " + code + " of the outcome registry");
    }

    /** Reads a request, and checks its names and sizes. */
    public static RegistryRequest decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        RegistryRequest request = new RegistryRequest(RegistryLimits.readName(in), command(in));
        in.end();
        return request;
    }

    private static RegistryCommand command(ByteReader in) throws MalformedBytesException {
        return switch (kind(in.readByte())) {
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
