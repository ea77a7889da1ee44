package synod.cli.znodes;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.client.ChrootPaths;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.kernel.JsonPart;
import synod.server.state.LargestSubtrees;
import synod.tree.Paths;

/** The subtree sizes that the console shows to an admin. A session cannot use a token, so ACLs hide subtrees from it. */
final class AdminSizes {
    /** The limit of {@code op=usage}. */
    private static final int MAX_ROWS = 500;

    private AdminSizes() {}

    /** Returns null unless the user has a token that bypasses ACLs, and the admin port accepts it. */
    static @Nullable List<LargestSubtrees.Size> of(VerbContext context, String znode, int depth, int limit)
            throws InterruptedException {
        ConnectionOptions options = context.options();
        ChrootPaths paths = new ChrootPaths(context.servers().chroot());
        try {
            boolean hasOwnEnsemble =
                    !options.hasLogin() && options.ensemble().localEnsemble().isPresent();
            if (!hasOwnEnsemble && options.logins().stream().noneMatch(ConnectionOptions::isToken)) {
                return null;
            }
            AdminClient admin = AdminLogin.client(options, null);
            if (!admin.stateForReading(context::warn).at("caller").flag("isSuper")) {
                return null;
            }
            JsonPart answer = admin.slowApi(
                    "GET",
                    "tree",
                    paths.toServer(znode),
                    Map.of(
                            "op",
                            "usage",
                            "depth",
                            Integer.toString(depth),
                            "limit",
                            Integer.toString(Math.min(limit, MAX_ROWS))));
            if (answer.has("code")) {
                throw new AdminException(AdminException.FAILED, answer.shown("error"));
            }
            List<JsonPart> rows = answer.at("subtrees").list();
            if (limit > MAX_ROWS && rows.size() == MAX_ROWS) {
                context.warn("the admin port lists only the " + MAX_ROWS + " largest subtrees");
            }
            return rows.stream()
                    .map(row -> new LargestSubtrees.Size(
                            Paths.of(paths.toUser(row.shown("path"))),
                            row.number("znodes"),
                            row.number("dataBytes"),
                            row.number("memoryBytes")))
                    .toList();
        } catch (AdminException | IOException e) {
            context.warn("your token was not used: " + HumanText.inline(String.valueOf(e.getMessage())));
            return null;
        }
    }
}
