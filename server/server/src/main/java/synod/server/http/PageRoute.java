package synod.server.http;

/**
 * A route that the thread of the HTTP server answers alone, so that it also works while the event loop is busy.
 *
 * @param role {@link RouteRole#NONE} or {@link RouteRole#OPEN}. Other logins than tokens need the event loop
 */
public record PageRoute(String path, RouteRole role, String description, AdminPage page) {
    private static final int UNAUTHORIZED = 401;

    public PageRoute {
        if (role != RouteRole.NONE && role != RouteRole.OPEN) {
            throw new IllegalArgumentException("the page " + path + " cannot check the role " + role);
        }
    }

    /**
     * Returns the page with the check of its callers.
     *
     * @param isOpen true if the routes for viewers need no login
     */
    public AdminPage protect(AcceptedTokens tokens, boolean isOpen) {
        if (isOpen || role == RouteRole.NONE) {
            return page;
        }
        return (accept, authorization) -> tokens.entryOf(authorization) == null
                ? new AdminPage.Text(
                        UNAUTHORIZED,
                        "text/plain; charset=utf-8",
                        "with synod.admin.open=health, this page needs a token (synod token)\n")
                : page.write(accept, authorization);
    }
}
