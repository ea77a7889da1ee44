package synod.service.zookeeper.tree;

/**
 * Reports that a subtree exceeds the soft limits of its quota after a change. The change was not refused.
 *
 * @param path the path of the subtree
 * @param count the number of znodes in the subtree
 * @param mostCount the soft limit for the number of znodes; -1 for none
 * @param bytes the number of bytes of data in the subtree
 * @param mostBytes the soft limit for bytes of data; -1 for none
 */
public record SoftLimit(String path, long count, long mostCount, long bytes, long mostBytes) {}
