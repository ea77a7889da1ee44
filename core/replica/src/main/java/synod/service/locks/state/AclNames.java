package synod.service.locks.state;

import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Paths;

/**
 * The names of the three access lists of a node. Each is the name of a file in {@link #DIRECTORY} that lists one principal per
 * line.
 *
 * @param read the clients that may read the node
 * @param write the clients that may write the node, delete it, create children and acquire its lock
 * @param change the clients that may change these names
 */
public record AclNames(Bytes read, Bytes write, Bytes change) {
    /** The directory of the files that list principals. */
    public static final Bytes DIRECTORY = Paths.of("/acl");

    /** The name of the access list that contains all clients. It needs no file. */
    public static final Bytes ANYONE = Paths.of("*");

    /** The name of the access list that contains only super users. It needs no file. */
    public static final Bytes SUPER = Bytes.EMPTY;

    private static final int MAX_NAME_BYTES = 64;
    private static final int NEW_LINE = '\n';

    /** Permits everything to all clients. */
    public static final AclNames OPEN = new AclNames(ANYONE, ANYONE, ANYONE);

    /** Permits all clients to read, and only super users to write. */
    static final AclNames READ_ONLY = new AclNames(ANYONE, SUPER, SUPER);

    /** Returns true if no name is too long. */
    boolean isValid() {
        return Math.max(read.length(), Math.max(write.length(), change.length())) <= MAX_NAME_BYTES;
    }

    /** Returns the path of the file that lists the principals of an access list. */
    static Bytes file(Bytes list) {
        ByteWriter out = new ByteWriter(DIRECTORY.length() + 1 + list.length());
        out.write(DIRECTORY);
        out.writeByte('/');
        out.write(list);
        return out.toBytes();
    }

    /** Returns true if a line of a file is one of these principals. */
    static boolean lists(Bytes file, List<Bytes> principals) {
        int start = 0;
        for (int i = 0; i <= file.length(); i++) {
            if (i == file.length() || file.at(i) == NEW_LINE) {
                if (principals.contains(file.slice(start, i - start))) {
                    return true;
                }
                start = i + 1;
            }
        }
        return false;
    }

    /** Returns the length of all names. */
    int length() {
        return read.length() + write.length() + change.length();
    }
}
