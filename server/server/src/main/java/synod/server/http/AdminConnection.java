package synod.server.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;

/** Answer that takes over the connection, for a stream without an end or for another protocol. */
public interface AdminConnection {
    /**
     * Takes the connection, on the thread of the HTTP server. Nothing has been sent yet. The pipeline ends with the HTTP codec,
     * and has no time limit.
     */
    void take(HttpRequest request, Channel channel);
}
