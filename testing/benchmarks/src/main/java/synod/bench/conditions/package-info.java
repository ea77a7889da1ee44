/**
 * Runs each system on long links, slow disks and bad days, and compares the effects on clients.
 *
 * <p>{@code Conditions} lists the rows. A row is a script for a {@code Stage}, which has the servers and the measuring clients.
 * {@code Machines} preloads a small library into each server. The library delays fsync, and sends the connections between servers
 * through the relays of a {@code PeerNetwork}. So both products run unchanged, with the usual {@code zoo.cfg}.
 */
@NullMarked
package synod.bench.conditions;

import org.jspecify.annotations.NullMarked;
