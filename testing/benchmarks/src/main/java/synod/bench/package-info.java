/**
 * Benchmarks of whole servers, most of them comparisons with Apache ZooKeeper.
 *
 * <p>The speed of a machine changes from minute to minute. So a comparison runs the systems in turns, in several rounds. All
 * systems have the same Java version, Java options, configuration and load. The report contains medians, their spread, and the
 * ratios of the systems.
 *
 * <p>This package contains the commands and the report. {@code synod.bench.system} starts the servers, {@code synod.bench.load}
 * generates load, and {@code synod.bench.trial} measures everything else, such as memory, restarts and the loss of the leader.
 * {@code synod.bench.figures} combines the measurements for the documentation.
 *
 * <p>The comparisons do not use TLS or the ZooKeeper client. The folders of the servers are deleted after each turn.
 */
@NullMarked
package synod.bench;

import org.jspecify.annotations.NullMarked;
