/**
 * The switch of a running ensemble from ZAB to Multi-Paxos, and back.
 *
 * <p>The last entry of a protocol is a {@link synod.replica.wire.quorum.ProtocolSwitch}. When a quorum has it on disk, each server
 * writes the first files of the next protocol and starts from them. {@link synod.replica.migration.SwitchRule} lists the
 * rules, and decision 0038 has the reasons.
 *
 * <p>Durable data: the file {@code protocol} next to the journal has the last switch of this server.
 */
@NullMarked
package synod.replica.migration;

import org.jspecify.annotations.NullMarked;
