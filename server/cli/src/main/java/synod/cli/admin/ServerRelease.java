package synod.cli.admin;

import java.lang.module.ModuleDescriptor.Version;
import java.util.Collection;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The release of a server, and the check that it understands a request. A server ignores unknown parameters, so one that is too old
 * would do something else than the user has asked for.
 *
 * @param number the version without its suffix; null if the server is not Synod, or has not named its release
 */
public record ServerRelease(@Nullable Version number) {
    private static final Version OLDEST = Version.parse("0.4.0");

    /** The parameters that the oldest supported release lacks, each with the first release that has it. */
    private static final Map<String, Version> NEWER_PARAMETERS = Map.of("allAuthors", Version.parse("0.5.0"));

    private static final Pattern NUMBER = Pattern.compile("-synod-(\\d+\\.\\d+\\.\\d+)");

    /** Reads a text that has the version for clients, such as the reply to {@code srvr}. */
    public static ServerRelease in(String text) {
        Matcher found = NUMBER.matcher(text);
        return new ServerRelease(found.find() ? Version.parse(found.group(1)) : null);
    }

    /** Reads a version such as {@code 0.5.0-SNAPSHOT}. */
    public static ServerRelease of(String version) {
        return in("-synod-" + version);
    }

    /** Returns the message for a server that these commands do not support, or else null. */
    public @Nullable String problem(String server) {
        return isBelow(OLDEST)
                ? server + " runs Synod " + number + ", and the commands of this release need " + OLDEST
                        + " or newer. Upgrade the ensemble to " + OLDEST
                        + " first, with its own commands, and run synod upgrade finish"
                : null;
    }

    /**
     * Checks that the server understands a request.
     *
     * @throws AdminException if it is too old
     */
    public void require(String server, Collection<String> parameters) {
        String problem = problem(server);
        if (problem != null) {
            throw new AdminException(AdminException.FAILED, problem);
        }
        for (String parameter : parameters) {
            Version first = NEWER_PARAMETERS.get(parameter);
            if (first != null && isBelow(first)) {
                throw new AdminException(
                        AdminException.FAILED,
                        server + " runs Synod " + number + ", which would ignore the parameter " + parameter
                                + ". Upgrade it to " + first + " or newer, or ask a server that is upgraded");
            }
        }
    }

    private boolean isBelow(Version wanted) {
        return number != null && number.compareTo(wanted) < 0;
    }
}
