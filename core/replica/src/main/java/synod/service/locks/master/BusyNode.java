package synod.service.locks.master;

import synod.kernel.Bytes;
import synod.kernel.Note;

/**
 * Reports a node that changes often and has many readers.
 *
 * @param events the invalidations and notifications that its changes have caused
 * @param seconds the time in which they were counted
 */
public record BusyNode(Bytes path, int events, int seconds) implements Note {}
