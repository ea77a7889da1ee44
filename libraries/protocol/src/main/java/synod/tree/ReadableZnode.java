package synod.tree;

import synod.kernel.ByteWriter;

/** The parts of a stored znode that a reply contains. A server writes them without allocating a {@link Stat}. */
public interface ReadableZnode {
    /** Returns the zxid of the creation. */
    long czxid();

    /** Returns the zxid of the last change of the data. */
    long mzxid();

    /** Returns the zxid of the last change of the children. */
    long pzxid();

    /** Returns the time of the creation. */
    long ctime();

    /** Returns the time of the last change of the data. */
    long mtime();

    /** Returns the version of the data. */
    int version();

    /** Returns the version of the children. */
    int cversion();

    /** Returns the version of the access list. */
    int aversion();

    /** Returns the owner as clients see it. */
    long ephemeralOwner();

    /** Returns the length of the data. */
    int dataLength();

    /** Returns the number of children. */
    int numChildren();

    /** Appends the length of the data, or -1 if there is none, and then the data. */
    void writeData(ByteWriter out);

    /** Visits the names of all children. */
    void children(NameSink sink);
}
