/**
 * ZooKeeper's data over HTTP and in the four-letter commands: the commands of its admin server with their names and fields, its
 * metrics, and the routes for znodes, their history and sessions.
 */
@NullMarked
package synod.feature.zookeeper;

import org.jspecify.annotations.NullMarked;
