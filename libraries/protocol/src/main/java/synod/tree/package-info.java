/**
 * The values of ZooKeeper's data model, which clients and servers share: requests, replies, transactions, access lists and
 * paths. The tree itself is in {@code synod.service.zookeeper.tree}.
 */
@NullMarked
package synod.tree;

import org.jspecify.annotations.NullMarked;
