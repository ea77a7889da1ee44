/**
 * Tests with real server processes and real clients, and tests of the documentation.
 *
 * <p>Classes named {@code *Test} run with surefire and start no process. Classes named {@code *IT} run with failsafe. They
 * start servers as processes on loopback ports, and are the only tests of the project that wait in real time. They wait for
 * conditions and never for a fixed time. Their assertions compare counts and histories, not durations, because test machines
 * are small and shared.
 */
@NullMarked
package synod.it;

import org.jspecify.annotations.NullMarked;
