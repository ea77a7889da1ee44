package synod.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import org.jspecify.annotations.Nullable;

/** Detects requests that a page of another site makes with the browser of an operator. */
public final class CrossSite {
    /**
     * The console repeats its origin in this header, because proxies often replace {@code Host} or drop its port. A page of another site
     * cannot send the header: the browser would first ask for a permission that this server never gives.
     */
    public static final String CONSOLE_HEADER = "synod-origin";

    private CrossSite() {}

    public static boolean isForeign(HttpHeaders headers) {
        @Nullable String site = headers.get("Sec-Fetch-Site");
        if (site != null && !site.equals("same-origin") && !site.equals("none")) {
            return true;
        }
        @Nullable String origin = headers.get(HttpHeaderNames.ORIGIN);
        @Nullable String host = headers.get(HttpHeaderNames.HOST);
        return origin != null
                && !origin.equals(headers.get(CONSOLE_HEADER))
                && !origin.equals("http://" + host)
                && !origin.equals("https://" + host);
    }
}
