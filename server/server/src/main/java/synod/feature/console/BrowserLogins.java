package synod.feature.console;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The logins of browsers. A login stands for the credentials that began it, and has no rights of its own. So
 * each request checks the role again. Logins exist only in memory. For one thread.
 */
// Ignore these futures: a connection that fails to close is closed already.
@SuppressWarnings("FutureReturnValueIgnored")
final class BrowserLogins {
    static final long LIFETIME_SECONDS = TimeUnit.HOURS.toSeconds(8);
    static final int MAX_LOGINS = 1024;

    /** The maximum length of the credentials of all logins. A client chooses their length. */
    static final int MAX_CHARS = 256 * MAX_LOGINS;

    private static final int SECRET_BYTES = 32;

    /**
     * The two secrets of a login. A request needs both.
     *
     * @param cookie scripts cannot read it, but the browser also sends it to the other ports of the host
     * @param key only the pages of this port have it; they send it in a header
     */
    record Secrets(String cookie, String key) {}

    /**
     * The headers that a login stands for.
     *
     * @param identity a ZooKeeper identity in addition to a token; null for none
     */
    record Credentials(String authorization, @Nullable String identity) {
        static final String IDENTITY_HEADER = "synod-login";

        int length() {
            return authorization.length() + (identity == null ? 0 : identity.length());
        }

        void addTo(HttpHeaders headers) {
            headers.set(HttpHeaderNames.AUTHORIZATION, authorization).remove(IDENTITY_HEADER);
            if (identity != null) {
                headers.set(IDENTITY_HEADER, identity);
            }
        }
    }

    /** @param channels the open connections, which may be streams of events */
    private record Login(String key, Credentials credentials, String address, long beginNanos, Set<Channel> channels) {
        boolean isOver(long now) {
            return now - beginNanos >= TimeUnit.SECONDS.toNanos(LIFETIME_SECONDS);
        }
    }

    private final SecureRandom random = new SecureRandom();

    /** The oldest login comes first. */
    private final Map<String, Login> byCookie = new LinkedHashMap<>();

    private int chars;

    /** Begins a login for credentials that the server has accepted. */
    Secrets begin(Credentials credentials, String address, long now) {
        endExpired(now);
        while (byCookie.size() >= MAX_LOGINS || chars + credentials.length() > MAX_CHARS) {
            endOneOfBusiestAddress();
        }
        Secrets secrets = new Secrets(secret(), secret());
        byCookie.put(secrets.cookie, new Login(secrets.key, credentials, address, now, new HashSet<>()));
        chars += credentials.length();
        return secrets;
    }

    /** Any name and password is a digest identity, so a stranger can log in often. That must not end the logins of others. */
    private void endOneOfBusiestAddress() {
        Map<String, Integer> counts = new HashMap<>();
        byCookie.values()
                .forEach(login -> counts.merge(
                        login.address, Math.max(MAX_CHARS / MAX_LOGINS, login.credentials.length()), Integer::sum));
        String busiest =
                Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
        byCookie.entrySet().stream()
                .filter(entry -> entry.getValue().address.equals(busiest))
                .map(Map.Entry::getKey)
                .findFirst()
                .ifPresent(this::remove);
    }

    /** Returns the credentials of a login, or null. The end of the login closes the connection. */
    @Nullable
    Credentials use(Secrets secrets, Channel channel, long now) {
        Login login = find(secrets, now);
        if (login == null) {
            return null;
        }
        login.channels.add(channel);
        channel.closeFuture().addListener(closed -> login.channels.remove(channel));
        return login.credentials;
    }

    private @Nullable Login find(Secrets secrets, long now) {
        Login login = byCookie.get(secrets.cookie);
        boolean isValid = login != null
                && !login.isOver(now)
                && MessageDigest.isEqual(
                        login.key.getBytes(StandardCharsets.UTF_8), secrets.key.getBytes(StandardCharsets.UTF_8));
        return isValid ? login : null;
    }

    /** Ends a login, if it exists. */
    void end(Secrets secrets, long now) {
        if (find(secrets, now) != null) {
            remove(secrets.cookie);
        }
    }

    /** Ends the logins that are too old, with their streams. */
    void endExpired(long now) {
        byCookie.entrySet().stream()
                .filter(entry -> entry.getValue().isOver(now))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
    }

    private void remove(String cookie) {
        Login login = byCookie.remove(cookie);
        if (login != null) {
            chars -= login.credentials.length();
            List.copyOf(login.channels).forEach(Channel::close);
        }
    }

    private String secret() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
