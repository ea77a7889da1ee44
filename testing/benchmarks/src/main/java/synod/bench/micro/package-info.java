/**
 * JMH benchmarks of the components that process every request: decoder, tree, encoder and journal.
 *
 * <p>{@code bin/synod bench micro} runs them and also reports the allocated bytes per operation. Unlike the time, this number does
 * not depend on the other load of the machine. The benchmarks use no threads, sockets or real disks.
 */
@NullMarked
package synod.bench.micro;

import org.jspecify.annotations.NullMarked;
