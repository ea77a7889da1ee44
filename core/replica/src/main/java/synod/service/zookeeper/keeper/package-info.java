/**
 * The reads that ClickHouse Keeper adds to ZooKeeper's protocol: the znodes that describe a server, and the lists with filters, data and
 * descendants. Keeper's writes are requests of the tree like all others.
 */
@NullMarked
package synod.service.zookeeper.keeper;

import org.jspecify.annotations.NullMarked;
