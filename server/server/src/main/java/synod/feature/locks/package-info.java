/**
 * A small authoritative DNS server, with which clients find the servers and the master of the lock service (Burrows, The Chubby
 * lock service 2.2). It answers from memory, on a thread of its own, and never asks other servers.
 */
@NullMarked
package synod.feature.locks;

import org.jspecify.annotations.NullMarked;
