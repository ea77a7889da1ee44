package synod.feature;

import java.util.Locale;

/**
 * A client or a znode that causes trouble at a running server. The checks and the console show the same ones.
 *
 * @param text the observation, as sentences
 * @param advice the next step, as sentences
 */
public record Symptom(Kind kind, String text, String advice) {
    /** The kinds of trouble. */
    public enum Kind {
        /** The data is full or nearly so, and these subtrees have most of it. */
        LARGEST_SUBTREES,
        /** A list is too long for a Java client, or will be soon. */
        LONG_LIST,
        /** A client has closed its connection after a reply that is too long for a Java client. */
        REPLY_TOO_LONG,
        /** A subtree is above its soft quota, or near its hard one. */
        QUOTA_NEAR_LIMIT,
        /** One address has most of the connections that it may have. */
        MANY_CONNECTIONS;

        /** Returns the name in JSON. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
