package synod.client;

/**
 * Identity of a connection, as the server reports it.
 *
 * @param scheme method that proved the identity
 * @param user name without a secret
 */
public record ClientIdentity(String scheme, String user) {
    @Override
    public String toString() {
        return scheme + ":" + user;
    }
}
