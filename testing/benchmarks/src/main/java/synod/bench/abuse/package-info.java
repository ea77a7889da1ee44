/**
 * Runs greedy clients next to polite ones, and reports what the polite ones notice. All clients connect to servers that the benchmark
 * has started on the loopback interface. Each kind of client has an address of its own in 127.0.0.0/8.
 */
@NullMarked
package synod.bench.abuse;

import org.jspecify.annotations.NullMarked;
