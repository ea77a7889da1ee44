package synod.cli.shell;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import synod.cli.client.ShellPaths;
import synod.client.Call;
import synod.client.Client;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Stat;

/** Reads the paths for the completion from the server. */
final class ServerTree implements Completion.Tree {
    /** Maximum wait after the user has pressed the key. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Client client;

    ServerTree(Client client) {
        this.client = client;
    }

    @Override
    public Map<String, Boolean> children(String path, String prefix, int max) {
        Map<String, Boolean> found = new TreeMap<>();
        if (client.state() != Client.State.CONNECTED) {
            return found;
        }
        long end = System.nanoTime() + TIMEOUT_NANOS;
        try {
            List<String> names = new ArrayList<>(names(path, end));
            names.removeIf(name -> !name.startsWith(prefix));
            names.sort(null);
            List<CompletableFuture<Stat>> stats = new ArrayList<>();
            List<String> some = names.subList(0, Math.min(max, names.size()));
            for (String name : some) {
                stats.add(client.send(Call.exists(ShellPaths.child(path, name))));
            }
            for (int i = 0; i < some.size(); i++) {
                found.put(some.get(i), hasChildren(stats.get(i), end));
            }
        } catch (ServerErrorException | NotConnectedException e) {
            // Offer nothing. The command will report the error.
            return found;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return found;
    }

    /** Begins with getChildren, because only that wait has a deadline if the server hangs. */
    private List<String> names(String path, long end) throws InterruptedException {
        try {
            return await(client.send(Call.children(path)), end).names();
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.MARSHALLING_ERROR) {
                throw e;
            }
            return client.children(path).names();
        }
    }

    private static boolean hasChildren(CompletableFuture<Stat> stat, long end) throws InterruptedException {
        try {
            return await(stat, end).numChildren() > 0;
        } catch (ServerErrorException e) {
            return false;
        }
    }

    private static <T> T await(CompletableFuture<T> reply, long end) throws InterruptedException {
        return Client.await(
                reply, Duration.ofMillis(Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()))));
    }
}
