/**
 * The servers of an ensemble with their addresses, as {@code zoo.cfg} and {@code /zookeeper/config} list them.
 *
 * <p>{@link synod.replica.members.list.ServerList} is the value that a change of the members writes to the log.
 */
@NullMarked
package synod.replica.members.list;

import org.jspecify.annotations.NullMarked;
