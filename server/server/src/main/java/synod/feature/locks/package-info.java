/**
 * The port of the lock service, and the routes that list locks. A small authoritative DNS server lets clients find the servers and
 * the master (Burrows, The Chubby lock service 2.2). It answers from memory, on a thread of its own, and never asks other servers.
 */
@NullMarked
package synod.feature.locks;

import org.jspecify.annotations.NullMarked;
