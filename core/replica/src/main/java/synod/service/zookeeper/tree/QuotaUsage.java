package synod.service.zookeeper.tree;

import synod.kernel.Bytes;

/**
 * The quota of one subtree.
 *
 * @param usage its count and its bytes are -1 if the znode with the usage is missing
 */
public record QuotaUsage(Bytes path, Quota limits, Quota usage) {}
