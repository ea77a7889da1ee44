/**
 * Metrics in the text formats of Prometheus and OpenMetrics: counters that one thread writes and every thread can read,
 * the table of all names, and the figures of the Java process.
 *
 * <p>The thread that owns a figure only adds to arrays of fixed size. The text is written by the thread that answers the
 * scrape.
 */
@NullMarked
package synod.server.metrics;

import org.jspecify.annotations.NullMarked;
