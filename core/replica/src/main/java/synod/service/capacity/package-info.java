/**
 * The service that agrees on the limit of the replicated state. Each voter writes the amount that its memory can hold into the log,
 * and the smallest amount counts. So all servers refuse the same writes, whatever their heaps are.
 *
 * <p>Durable data: the amount of each voter, in snapshots. The service needs the second feature level.
 */
@NullMarked
package synod.service.capacity;

import org.jspecify.annotations.NullMarked;
