/**
 * The values that a source sends to its mirrors: positions, entries of the change log, and chunks of the tree. All are immutable,
 * and their readers check every field. {@code docs/protocols/log-shipping.md} explains the protocol.
 */
@NullMarked
package synod.changes;

import org.jspecify.annotations.NullMarked;
