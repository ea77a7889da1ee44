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

    /**
     * Returns the reason to refuse a request that {@link #isForeign}, or that lacks {@code Origin}. It repeats no header.
     *
     * @param otherwise the reason if the request is plainly from another site
     */
    public static String reason(HttpHeaders headers, String otherwise) {
        @Nullable String site = headers.get("Sec-Fetch-Site");
        @Nullable String origin = headers.get(HttpHeaderNames.ORIGIN);
        if (site != null && !site.equals("same-origin")) {
            return otherwise;
        }
        if (origin == null) {
            return otherwise + ": the header Origin is missing. A proxy must pass it on";
        }
        String cure =
                " A proxy must pass Host on unchanged (in nginx: proxy_set_header Host $http_host), or the caller must repeat"
                        + " Origin in the header Synod-Origin";
        if (hostIn(origin).equalsIgnoreCase(hostIn(headers.get(HttpHeaderNames.HOST, "")))) {
            return "the header Host lacks the port of the header Origin, or has another one." + cure;
        }
        return (site == null ? otherwise + ": " : "") + "the headers Host and Origin name different hosts." + cure;
    }

    private static String hostIn(String originOrHost) {
        return originOrHost.replaceFirst("^https?://", "").replaceFirst(":[0-9]{1,5}$", "");
    }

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
