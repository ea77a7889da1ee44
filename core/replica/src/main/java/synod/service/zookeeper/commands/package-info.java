/**
 * The state machine of the ZooKeeper service: its commands, its replicated state, and its part of a snapshot.
 *
 * <p>{@code ZooKeeperCommands} applies the commands of the log. Each change that takes a zxid is a {@code TreeTransaction}, and runs
 * in {@code ZooKeeperState.transaction}. So no command can bypass the write mode or the change log of the mirrors.
 *
 * <p>One connection serves a session at a time. The log numbers each <em>attachment</em> of a session to a connection, and a
 * request with an older number has no effect. So a request that a client sent through an earlier server cannot take effect
 * after the ones that it sends through the next server.
 */
@NullMarked
package synod.service.zookeeper.commands;

import org.jspecify.annotations.NullMarked;
