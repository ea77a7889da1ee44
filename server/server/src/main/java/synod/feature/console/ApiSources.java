package synod.feature.console;

import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import synod.kernel.MemoryBudget;
import synod.server.api.JsonObject;
import synod.server.gateway.ClientGateway;
import synod.server.gateway.FourLetterData;
import synod.server.http.TokenFile;
import synod.server.loop.NodeView;
import synod.server.process.SpareMemory;
import synod.service.zookeeper.ClientRules;

/**
 * The parts of a server that the routes read.
 *
 * @param loop the event loop
 * @param journal the folder of the journal
 * @param snapshots the folder of the snapshots
 * @param backups the folder of the scheduled backups; null if there is none
 * @param maxFrameBytes the maximum length of a client's request
 * @param settings the answer of {@code /api/v1/settings}
 * @param spare lends the memory for the history of znodes
 */
public record ApiSources(
        NodeView node,
        ScheduledExecutorService loop,
        ClientGateway gateway,
        FourLetterData data,
        Path journal,
        Path snapshots,
        @Nullable Path backups,
        ClientRules rules,
        int maxFrameBytes,
        TokenFile tokens,
        JsonObject settings,
        MemoryBudget memory,
        SpareMemory spare) {}
