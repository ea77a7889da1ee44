/**
 * Servers inside the JVM of a test: {@link synod.embedded.SynodServer}, {@link synod.embedded.SynodEnsemble}, and {@link
 * synod.embedded.SynodExtension} for JUnit. The other packages in the jar are no API.
 *
 * <p>The servers run the code of production. Clients and peers reach each one through a relay, which keeps the port during a
 * restart and causes the faults of the network. Nothing here reads or changes settings of the process.
 *
 * <p>The servers use no fsync, and these defaults differ from those of production:
 *
 * <ul>
 *   <li>{@code tickTime=100} and {@code maxSessionTimeout=600000}, so a session gets any timeout from 200 ms to 10 minutes.
 *   <li>{@code maxClientCnxns=0} and {@code 4lw.commands.whitelist=*}.
 *   <li>{@code admin.enableServer=false}, {@code synod.flow=off} and {@code synod.memory.budgetMiB=256}.
 * </ul>
 *
 * <p>Faults inside the server would put test code on the path of each request. The relays must read the traffic instead, so there is no
 * TLS, and no SASL between the servers. A kill loses no record that the server has passed to its journal.
 *
 * <p>The jar has its own copy of Netty under other package names, because Apache's client brings another version. The lock port needs
 * that Netty, so gRPC, protobuf and Guava are copied too, and an application needs none of them. The jar has no native code. The servers log through SLF4J, and bring no backend.
 */
@NullMarked
package synod.embedded;

import org.jspecify.annotations.NullMarked;
