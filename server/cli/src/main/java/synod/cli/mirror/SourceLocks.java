package synod.cli.mirror;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.output.HumanText;
import synod.kernel.FeatureLevel;
import synod.kernel.JsonPart;

/**
 * Finds out whether a switch could lose the files and ACLs of the source's lock service. A source of release 0.4 sends none, and its
 * link does not tell whether it has any, so the open pages of its admin ports must.
 */
final class SourceLocks {
    /** The root, and the directory of the access lists. */
    private static final int NODES_OF_NEW_CELL = 2;

    private static final Pattern LOCK_PORT = Pattern.compile("(?m)^synod\\.locks\\.port=\\d");

    private static final String WAYS_OUT =
            ". Nothing has changed. Upgrade the source and run synod upgrade finish there, or add"
                    + " --accept-lock-loss to switch with only this site's files and ACLs";

    private SourceLocks() {}

    /**
     * Returns the reason to refuse the switch, or null.
     *
     * @param client a client of the mirror, whose login the source does not get
     * @param status the state of all mirrors at that server
     */
    static @Nullable String obstacle(AdminClient client, JsonPart status, JsonPart mirror) throws InterruptedException {
        if (!mirror.flag("whole") || mirror.flag("zookeeper")) {
            return null;
        }
        boolean hasAnswered = false;
        String failure = "it has no address";
        for (String address : mirror.at("source").texts()) {
            try {
                AdminClient source = client.atOtherEnsemble(address);
                String metrics = source.metrics();
                // Only an ensemble whose servers all send the files reaches this level.
                if (gauge(metrics, "synod_feature_level") >= FeatureLevel.SEVENTH) {
                    return null;
                }
                if (mayHaveFiles(source, address, metrics)) {
                    return "the source has a lock service and has not finished its upgrade from 0.4, so a switch could lose its lock files and ACLs"
                            + WAYS_OUT;
                }
                hasAnswered = true;
            } catch (AdminException e) {
                failure = HumanText.inline(String.valueOf(e.getMessage()));
            }
        }
        return hasAnswered || status.flag("sourceSendsLockFiles")
                ? null
                : "the source may run 0.4 and have lock files and ACLs, which a switch would lose. This command cannot ask it ("
                        + failure + ")" + WAYS_OUT + ". If the source is lost, use synod mirror promote";
    }

    /** The port counts too, because a changed ACL of the root adds no node. */
    private static boolean mayHaveFiles(AdminClient source, String address, String metrics)
            throws InterruptedException {
        double nodes = gauge(metrics, "synod_locks_nodes");
        if (nodes < NODES_OF_NEW_CELL) {
            throw new AdminException(AdminException.FAILED, address + " has not loaded its data");
        }
        return nodes > NODES_OF_NEW_CELL
                || LOCK_PORT
                        .matcher(source.run("initial_configuration")
                                .at("initial_configuration")
                                .text())
                        .find();
    }

    /** Returns 0 if the page lacks the metric. */
    private static double gauge(String metrics, String name) {
        Matcher found = Pattern.compile("(?m)^" + name + " (\\d+(\\.\\d+)?)$").matcher(metrics);
        return found.find() ? Double.parseDouble(found.group(1)) : 0;
    }
}
