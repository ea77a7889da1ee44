/**
 * Decides who a server is, and what happens to its data. {@link synod.replica.identity.Startup} decides while the node is stopped, and
 * {@link synod.replica.identity.ServerIdentity} while it runs. Both produce {@link synod.replica.identity.StartStep}s, which the server
 * or the simulator carries out. {@code docs/internals/decisions/0083-a-server-gives-up-data-for-two-reasons.md} has the rules.
 */
@NullMarked
package synod.replica.identity;

import org.jspecify.annotations.NullMarked;
