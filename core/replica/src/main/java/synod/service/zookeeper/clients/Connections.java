package synod.service.zookeeper.clients;

import synod.service.zookeeper.ZooKeeperSettings;

/** The connections of this server's clients, with the tables that all kinds of requests need. */
record Connections(
        ClientTable clients,
        Replies replies,
        Backpressure backpressure,
        Authentication authentication,
        SessionTouches touches) {
    /** Returns the tables for a server without connections. */
    static Connections of(ServerContext server) {
        ZooKeeperSettings settings = server.settings;
        Authentication authentication = new Authentication(settings.rules(), settings.limits(), server.held);
        Replies replies = new Replies(server.held, server.unread);
        Backpressure backpressure = new Backpressure(settings, server.held, server.log);
        ClientTable clients = new ClientTable(server, replies, backpressure, authentication);
        return new Connections(clients, replies, backpressure, authentication, new SessionTouches(server, clients));
    }
}
