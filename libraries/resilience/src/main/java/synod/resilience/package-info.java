/**
 * Protects a Java application from services that fail or respond slowly. This package needs no other part of Synod.
 *
 * <p>A {@link synod.resilience.Command} wraps one kind of call to a service. Each attempt passes these steps in order:
 *
 * <pre>
 * deadline → [ retry: ( circuit breaker → concurrency limit → bulkhead → attempt with timeout ) ] → fallback
 * </pre>
 *
 * <p>Time and random numbers come from an {@link synod.resilience.Environment}. With {@link synod.resilience.VirtualTime},
 * tests of an application replay exactly and never wait.
 *
 * <p>{@link synod.resilience.CuratorRetryPolicy} needs Curator, and {@link synod.resilience.MicrometerMetrics} needs Micrometer. Commands
 * work without both libraries.
 */
@NullMarked
package synod.resilience;

import org.jspecify.annotations.NullMarked;
