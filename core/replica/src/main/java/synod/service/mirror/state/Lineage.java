package synod.service.mirror.state;

import java.util.List;
import java.util.stream.Stream;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * The formations of a history. A promotion and a restore each begin a new one.
 *
 * @param ends the last position of each formation, oldest first
 */
public record Lineage(List<Position> ends) {
    /** The lineage of an ensemble that has never had a mirror. */
    public static final Lineage EMPTY = new Lineage(List.of());

    /** Returns this lineage with a further formation, unless the position is none. */
    public Lineage with(Position end) {
        return end.isNone()
                ? this
                : new Lineage(Stream.concat(ends.stream(), Stream.of(end)).toList());
    }

    /** Returns the newest position. */
    public Position last() {
        return ends.isEmpty() ? Position.NONE : ends.get(ends.size() - 1);
    }

    /** Returns the newest position that both histories contain; none if they are unrelated. */
    public Position commonWith(Lineage other) {
        Position common = Position.NONE;
        for (Position own : ends) {
            for (Position theirs : other.ends) {
                if (own.formation() == theirs.formation()) {
                    common = own.isBefore(theirs) ? own : theirs;
                }
            }
        }
        return common;
    }

    /** Writes {@code count:4 position*}. */
    public void write(ByteWriter out) {
        out.writeList(ends, Position::write);
    }

    /** Reads the bytes of {@link #write}. */
    public static Lineage read(ByteReader in) throws MalformedBytesException {
        return new Lineage(in.readList(Position::read));
    }
}
