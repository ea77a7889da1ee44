package synod.service.zookeeper.tree;

/**
 * The sum of all quotas below one child of the root. ZooKeeper calls that child a namespace.
 *
 * @param isSet true if there are limits at present; otherwise the next four values are 0
 * @param countLimit the limit for the number of znodes, the hard one if there is one; -1 means no limit
 * @param bytesLimit the limit for bytes of data, in the same way
 * @param count the number of znodes
 * @param bytes the number of bytes of data
 * @param refused the number of writes that a hard limit has refused since this tree was restored
 */
public record QuotaFigures(boolean isSet, long countLimit, long bytesLimit, long count, long bytes, long refused) {
    static final QuotaFigures NONE = new QuotaFigures(false, 0, 0, 0, 0, 0);

    QuotaFigures plus(Quota limits, Quota held) {
        return new QuotaFigures(
                true,
                countLimit + (limits.hardCount() > -1 ? limits.hardCount() : limits.count()),
                bytesLimit + (limits.hardBytes() > -1 ? limits.hardBytes() : limits.bytes()),
                count + held.count(),
                bytes + held.bytes(),
                refused);
    }

    QuotaFigures withRefusal() {
        return new QuotaFigures(isSet, countLimit, bytesLimit, count, bytes, refused + 1);
    }
}
