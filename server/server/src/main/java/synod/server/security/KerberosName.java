package synod.server.security;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Name of a Kerberos principal: {@code user@REALM} or {@code service/host@REALM}. */
record KerberosName(String user, @Nullable String host, String realm) {
    private static final Pattern FORM = Pattern.compile("([^/@]*)(?:/([^/@]*))?@([^/@]*)");

    /** @throws IllegalArgumentException if the text has another form */
    static KerberosName parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("\"" + text + "\" is not the name of a principal");
        }
        return new KerberosName(parts.group(1), parts.group(2), parts.group(3));
    }

    @Override
    public String toString() {
        return user + (host == null ? "" : "/" + host) + "@" + realm;
    }
}
