package synod.cli.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;

/**
 * Gives the first znodes of a new ensemble to the users with a login, as Bitnami's image does. Clients without a login can then
 * create nothing. This runs next to server 1, and waits until that server serves clients.
 */
final class RootAccess {
    private static final int TIMEOUT_MILLIS = 10_000;

    private RootAccess() {}

    /** Sets the access lists, and deletes the file that asks for it. */
    static void restrict(ImageVariables variables, ContainerFiles files) throws IOException, InterruptedException {
        Path request = files.path(BitnamiSetup.DATA).resolve(BitnamiSetup.FIRST_USERS);
        List<AccessRule> rules = Files.readAllLines(request).stream()
                .map(user -> AccessRule.parse("sasl:" + user + ":all"))
                .toList();
        String server = "localhost:" + variables.number("ZOO_PORT_NUMBER", "2181");
        while (!attempt(server, rules, files)) {
            ScriptSession.pause();
        }
        Files.delete(request);
    }

    private static boolean attempt(String server, List<AccessRule> rules, ContainerFiles files)
            throws InterruptedException {
        try (Client client = ScriptSession.open(server, TIMEOUT_MILLIS, List.of())) {
            for (String path : List.of("/zookeeper/quota", "/zookeeper", "/")) {
                String note = setIfUnchanged(client, path, rules)
                        ? "only the users of ZOO_SERVER_USERS have access to " + path + " now"
                        : "the ACL of " + path + " stays, because it was changed before";
                files.notes().accept(note);
            }
            return true;
        } catch (NotConnectedException e) {
            return false;
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.SESSION_CLOSED_REQUIRE_AUTH) {
                throw e;
            }
            files.notes().accept("the ACLs stay as they are, because all clients need a login");
            return true;
        }
    }

    /** Sets an access list that was never changed. A server with a replaced disk must not undo the change of an operator. */
    private static boolean setIfUnchanged(Client client, String path, List<AccessRule> rules)
            throws InterruptedException {
        try {
            client.call(Call.sync(path));
            if (client.call(Call.exists(path)).aversion() > 0) {
                return false;
            }
            client.call(Call.setAcl(path, rules, -1));
            return true;
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_AUTH) {
                throw e;
            }
            return false;
        }
    }
}
