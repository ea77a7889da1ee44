package synod.tree;

/**
 * The metadata of a znode that clients see.
 *
 * @param czxid the zxid of the create
 * @param mzxid the zxid of the create, then of the last setData
 * @param ctime the time of the create, in milliseconds since 1970
 * @param mtime the time of the create, then of the last setData, in milliseconds since 1970
 * @param version the number of setData calls; may overflow
 * @param cversion the number of creates and deletes of children; may overflow
 * @param aversion the number of setACL calls; may overflow
 * @param ephemeralOwner the session that owns the znode; 0 if it is not ephemeral
 * @param dataLength the number of bytes of data; 0 if there is none
 * @param numChildren the number of children
 * @param pzxid the zxid of the create, then of the last create or delete of a child
 */
public record Stat(
        long czxid,
        long mzxid,
        long ctime,
        long mtime,
        int version,
        int cversion,
        int aversion,
        long ephemeralOwner,
        int dataLength,
        int numChildren,
        long pzxid) {}
