/**
 * Load generator for ZooKeeper's client protocol, with one thread.
 *
 * <p>The generator keeps a fixed number of requests outstanding (a closed loop). It checks the xid, the error code and the length
 * of every reply. It runs in a separate process and reads one {@link synod.bench.load.LoadPlan} per line. It also reports its own
 * processor time, because on a small machine the servers lack this time.
 *
 * <p>{@link synod.bench.load.BareServer} shows the minimum latency of a durable write.
 *
 * <p>Latencies are not corrected for coordinated omission. {@code synod.bench.trial} generates load at a fixed rate.
 */
@NullMarked
package synod.bench.load;

import org.jspecify.annotations.NullMarked;
