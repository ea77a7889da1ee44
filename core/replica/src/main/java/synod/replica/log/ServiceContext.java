package synod.replica.log;

import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import synod.kernel.Membership;

/**
 * Everything that a server offers to the client side of one service.
 *
 * @param start the time and the random number of this start
 * @param log takes the commands of this service
 * @param port the connections of this service's clients
 * @param calls the calls that arrive at ZooKeeper's client port
 * @param flowControl applies the operator's limits for single clients to a service with a port of its own
 * @param ensembleId supplies the random number of the ensemble; 0 before it is formed
 * @param clusterId supplies the id that outlasts protocol switches and forced recoveries; 0 before the ensemble is formed
 * @param members supplies the newest members in the log. Ask each time, and keep no copy
 */
public record ServiceContext(
        ServerStart start,
        CommandLog log,
        ClientPort port,
        CallPort calls,
        Consumer<CallLimits.Limited> flowControl,
        LongSupplier ensembleId,
        LongSupplier clusterId,
        Supplier<Membership> members) {}
