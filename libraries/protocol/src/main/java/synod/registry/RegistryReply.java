package synod.registry;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * The result of a {@link RegistryCommand}. Each command describes the lists that it fills.
 *
 * @param order the {@link OutcomeEntry#order} of the newest entry that the realm has had
 */
public record RegistryReply(long order, List<Ruling> rulings, List<OutcomeEntry> entries, List<OpenEpoch> epochs) {
    private static final List<Ruling> RULINGS = List.of(Ruling.values());

    /** Returns the entry of a transaction, or null. */
    public @Nullable OutcomeEntry entry(GlobalId id) {
        return entries.stream()
                .filter(entry -> entry.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /** Returns the bytes for the client. */
    public Bytes encode() {
        ByteWriter out = new ByteWriter(64);
        out.writeLong(order);
        out.writeList(rulings, (ruling, to) -> to.writeConstant(ruling));
        out.writeList(entries, OutcomeEntry::write);
        out.writeList(epochs, OpenEpoch::write);
        return out.toBytes();
    }

    /** Reads the result of {@link #encode}. */
    public static RegistryReply decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        RegistryReply reply = new RegistryReply(
                in.readLong(),
                in.readList(each -> each.readConstant(RULINGS)),
                in.readList(OutcomeEntry::read),
                in.readList(OpenEpoch::read));
        in.end();
        return reply;
    }
}
