package synod.feature;

import io.netty.channel.ChannelHandler;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import synod.server.api.ApiCalls;
import synod.server.config.AdminSettings;
import synod.server.http.AcceptedTokens;
import synod.server.http.ReplicatedTokens;
import synod.server.metrics.MetricsSink;
import synod.server.state.HealthPages;

/**
 * The parts of the admin port that routes share.
 *
 * @param thread the thread of the HTTP server
 * @param api the logins, threads and limits of the routes below {@code /api/v1}
 * @param filters takes a factory of handlers, which see the requests of a connection before the routes do
 * @param metrics writes the present metrics to a sink; for the thread of the HTTP server
 */
public record AdminPort(
        AdminSettings settings,
        ScheduledExecutorService thread,
        AcceptedTokens tokens,
        ReplicatedTokens replicatedTokens,
        HealthPages health,
        ApiCalls api,
        Consumer<Supplier<ChannelHandler>> filters,
        Consumer<MetricsSink> metrics) {}
