package synod.feature.mirror;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.kernel.HostPort;

/**
 * The HTTP port of a server of a source.
 *
 * @param isSecure true for TLS
 */
record SourceAddress(HostPort port, boolean isSecure) {
    private static final Pattern TEXT =
            Pattern.compile("(?:http(s)?://)?(?:\\[([0-9a-fA-F:.]+)]|([A-Za-z0-9._-]+)):([0-9]{1,5})");

    /** @throws IllegalArgumentException if the text is no address */
    static SourceAddress parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "an address looks like HOST:PORT or https://HOST:PORT, not like \"" + text + "\"");
        }
        String host = parts.group(2) == null ? parts.group(3) : parts.group(2);
        return new SourceAddress(new HostPort(host, Integer.parseInt(parts.group(4))), parts.group(1) != null);
    }
}
