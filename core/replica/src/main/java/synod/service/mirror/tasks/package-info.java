/**
 * The tasks of log shipping on one server: the change log and the dump tasks of a source, and the I/O task, the relay log and the
 * apply task of a mirror. {@code docs/protocols/log-shipping.md} explains them.
 *
 * <p>The files of both logs are caches. After a crash, each task starts from the replicated state in {@code synod.service.mirror.state}.
 * Inputs only store their values. The tasks act in the next tick, so they never submit a command while another one is applied.
 */
@NullMarked
package synod.service.mirror.tasks;

import org.jspecify.annotations.NullMarked;
