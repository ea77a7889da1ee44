/**
 * Servers inside the JVM of a test: {@link synod.embedded.SynodServer}, {@link synod.embedded.SynodEnsemble}, and {@link
 * synod.embedded.SynodExtension} for JUnit. The other packages in the jar are no API.
 *
 * <p>The servers run the code of production. Clients and peers reach each one through a relay, which keeps the port during a
 * restart and causes the faults of the network. Nothing here reads or changes settings of the process.
 */
@NullMarked
package synod.embedded;

import org.jspecify.annotations.NullMarked;
