package synod.service.zookeeper.tree;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.access.ClientNames;
import synod.service.zookeeper.access.RateLimit;
import synod.tree.ErrorCode;
import synod.tree.Paths;

/**
 * The znodes that contain limits for clients and subtrees, see {@link RateLimit}:
 *
 * <pre>
 * /synod/limits/default                     for each client
 * /synod/limits/principal/sasl:billing      for one client: scheme and id
 * /synod/limits/subtree/app%2Fcache         for the requests to /app/cache and below
 * </pre>
 *
 * Names have {@code %2F} for a slash and {@code %25} for a percent sign. Only the super user may change these znodes. Every
 * server refuses a malformed limit when the write is applied, so the earlier limit stays in force.
 * {@link LimitSecrets} hides some of the names.
 */
public final class LimitPaths {
    /** The parent of all limits. */
    public static final Bytes ROOT = Paths.of("/synod/limits");

    /** The limit for each client. */
    public static final Bytes DEFAULT = Paths.of("/synod/limits/default");

    /** The parent of the limits for single clients. */
    public static final Bytes PRINCIPALS = Paths.of("/synod/limits/principal");

    /** The parent of the limits for subtrees. */
    public static final Bytes SUBTREES = Paths.of("/synod/limits/subtree");

    private static final int PERCENT_CODE = 3;

    private static final Pattern WITH_HASH =
            Pattern.compile("^((?:\\w+=)?" + Paths.text(PRINCIPALS) + "/digest:[^:]*):.*");

    private LimitPaths() {}

    /** Returns any path, or an argument as {@code name=value}, for a log. The name of a limit loses the hash of a password. */
    public static String withoutHash(String text) {
        return WITH_HASH.matcher(text).replaceFirst("$1");
    }

    /** Returns true if a znode is the parent of all limits, or below it. */
    public static boolean contains(Bytes path) {
        return Paths.isWithin(path, ROOT);
    }

    /** Returns true if a transaction has changed a limit. */
    public static boolean areIn(Changes changes) {
        for (int i = 0; i < changes.size(); i++) {
            if (contains(changes.path(i))) {
                return true;
            }
        }
        return false;
    }

    /** Checks a write to a znode that {@link #contains} covers. */
    static ErrorCode check(Bytes path, @Nullable Bytes data, Caller caller) {
        if (!AccessControl.isSuper(caller.identities())) {
            return ErrorCode.NO_AUTH;
        }
        if (path.equals(ROOT) || path.equals(PRINCIPALS) || path.equals(SUBTREES)) {
            return ErrorCode.OK;
        }
        RateLimit limit = RateLimit.parse(data, caller.featureLevel());
        return limit != null && fits(path, limit, caller.featureLevel()) ? ErrorCode.OK : ErrorCode.BAD_ARGUMENTS;
    }

    /** Returns true if a limit at this place can have an effect. */
    private static boolean fits(Bytes path, RateLimit limit, int featureLevel) {
        Bytes name = nameBelow(PRINCIPALS, path);
        if (name != null) {
            String client = new String(name.array(), name.offset(), name.length(), StandardCharsets.UTF_8);
            return featureLevel < FeatureLevel.SECOND
                    || ClientNames.canMatch(client)
                    || (featureLevel >= FeatureLevel.SEVENTH && ClientNames.isUri(client));
        }
        return path.equals(DEFAULT) || (subtree(path) != null && limit.sessions() == 0 && limit.watches() == 0);
    }

    /** Returns the decoded name of a child; null if the znode is not a child, or its name is malformed. */
    private static @Nullable Bytes nameBelow(Bytes parent, Bytes path) {
        int start = parent.length() + 1;
        boolean isChild = path.length() > start
                && path.slice(0, parent.length()).equals(parent)
                && path.at(parent.length()) == '/'
                && Paths.lastSlash(path) == parent.length();
        return isChild ? decode(path.slice(start, path.length() - start)) : null;
    }

    /** Returns the subtree that a znode limits; null if it is no such limit. */
    static @Nullable Bytes subtree(Bytes path) {
        Bytes name = nameBelow(SUBTREES, path);
        return name == null ? null : subtreeOf(name);
    }

    /** Returns the path of a subtree, whose name has no slash at its start; null if the path is not valid. */
    public static @Nullable Bytes subtreeOf(Bytes name) {
        byte[] full = new byte[name.length() + 1];
        full[0] = '/';
        System.arraycopy(name.array(), name.offset(), full, 1, name.length());
        Bytes path = Bytes.wrap(full);
        return Paths.isValid(path) ? path : null;
    }

    /** Replaces the codes for slash and percent sign; null if there is another code. */
    public static @Nullable Bytes decode(Bytes name) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(name.length());
        for (int i = 0; i < name.length(); i++) {
            if (name.at(i) != '%') {
                out.write(name.at(i));
                continue;
            }
            if (i + PERCENT_CODE > name.length() || name.at(i + 1) != '2') {
                return null;
            }
            switch (name.at(i + 2)) {
                case 'F' -> out.write('/');
                case '5' -> out.write('%');
                default -> {
                    return null;
                }
            }
            i += PERCENT_CODE - 1;
        }
        return Bytes.wrap(out.toByteArray());
    }

    /** Returns the name of the znode for a client or for a path without its first slash. */
    public static String encode(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }
}
