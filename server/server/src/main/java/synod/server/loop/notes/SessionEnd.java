package synod.server.loop.notes;

/**
 * The end of a session.
 *
 * @param wallMillis milliseconds since 1970
 * @param isExpired false if the client has closed the session
 * @param reason the most exact sentence about it that this server has
 */
public record SessionEnd(long session, long wallMillis, boolean isExpired, String reason) {}
