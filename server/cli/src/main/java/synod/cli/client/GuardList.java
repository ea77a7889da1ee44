package synod.cli.client;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Guards;
import synod.tree.Paths;

/** Reads the guards of an ensemble. */
public final class GuardList {
    /** The parent of the znodes that declare guards. */
    public static final String ROOT = "/synod/guards";

    private GuardList() {}

    /** Returns the lock of each guarded path, in the order of the paths. */
    public static Map<String, String> of(Client client) throws InterruptedException {
        Map<String, String> guards = new TreeMap<>();
        for (String name :
                read(client, Call.children(ROOT)).map(Call.Children::names).orElse(List.of())) {
            Bytes subtree = Guards.subject(Paths.of(ROOT + "/" + name));
            if (subtree != null) {
                read(client, Call.data(ROOT + "/" + name, false))
                        .map(Call.Data::data)
                        .ifPresent(data -> guards.put(text(subtree.toArray()), text(data)));
            }
        }
        return guards;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static <T> Optional<T> read(Client client, Call<T> call) throws InterruptedException {
        try {
            return Optional.of(client.call(call));
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
