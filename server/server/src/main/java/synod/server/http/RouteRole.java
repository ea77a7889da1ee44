package synod.server.http;

/** The callers of a route. */
public enum RouteRole {
    /** Everyone. */
    NONE("none"),
    /** Everyone, unless {@code synod.admin.open=health} demands a login. */
    OPEN("viewer"),
    /** Every token, and the super user. */
    LOGIN("login"),
    /** See {@link AdminRole#MIRROR}. Also admits {@link AcceptedTokens#restoredEntryOf}, to which the route must give no data. */
    MIRROR("mirror"),
    /** See {@link AdminRole#OPERATOR}. */
    OPERATOR("operator"),
    /** Operators, and the callers that ZooKeeper accepts: those with all permissions on the root znode. */
    ROOT_OWNER("operator"),
    /** See {@link AdminRole#ADMIN}. */
    ADMIN("admin");

    private final String described;

    RouteRole(String described) {
        this.described = described;
    }

    /** Returns the name in the description of the routes. */
    String described(boolean isOpen) {
        return isOpen && this == OPEN ? NONE.described : described;
    }
}
