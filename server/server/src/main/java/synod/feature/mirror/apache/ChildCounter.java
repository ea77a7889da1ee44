package synod.feature.mirror.apache;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.tree.Stat;

/**
 * Computes the number of children that were ever created, which is the suffix of the next sequential name. No request returns it.
 * ZooKeeper shows {@code cversion = 2 * counter - numChildren} in 32 bits, so only the sign of the counter is lost.
 */
final class ChildCounter {
    private static final Pattern NEGATIVE_SUFFIX = Pattern.compile("-(\\d{9,10})$");

    /** The youngest sequential child is at most this far behind the counter. */
    private static final int MAX_DISTANCE = 1 << 20;

    private ChildCounter() {}

    /** Returns the counter. */
    static int of(Stat stat, boolean isNegative) {
        return ((stat.cversion() + stat.numChildren()) >>> 1) | (isNegative ? Integer.MIN_VALUE : 0);
    }

    /** Returns true if a name shows that the counter has passed 2,147,483,647. */
    static boolean isNegative(Stat stat, List<String> children) {
        for (String name : children) {
            Matcher suffix = NEGATIVE_SUFFIX.matcher(name);
            if (suffix.find()) {
                long number = Long.parseLong(suffix.group(1));
                long distance = of(stat, true) + number;
                // The hyphen can also be the end of a prefix, as in lock-0000000007.
                boolean fitsPositive = suffix.group(1).length() == 10 && number < of(stat, false);
                if (!fitsPositive && distance > 0 && distance <= MAX_DISTANCE) {
                    return true;
                }
            }
        }
        return false;
    }
}
