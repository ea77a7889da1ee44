/**
 * ZooKeeper's protocol between a learner and its leader, as bytes. {@link synod.replica.wire.quorum.QuorumPacket} is the record
 * that both send. {@link synod.replica.wire.quorum.QuorumMessageCodec} converts it to the messages of {@code synod.zab}.
 *
 * <p>The stream is a sequence of packets without frames. All numbers are big-endian. After a SNAP packet, the stream
 * contains a snapshot, which is not part of this package.
 */
@NullMarked
package synod.replica.wire.quorum;

import org.jspecify.annotations.NullMarked;
