/** Measures the lock service beside Curator's lock recipe and etcd's lock, and a fail-over with many sessions. */
@NullMarked
package synod.bench.locks;

import org.jspecify.annotations.NullMarked;
