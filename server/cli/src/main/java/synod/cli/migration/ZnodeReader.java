package synod.cli.migration;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import synod.cli.migration.LiveComparison.View;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.Bytes;

/**
 * Reads many znodes from one server with few requests. An access list needs a request of its own. Its reply has the size of the
 * znode, so the data can follow in groups of a limited size.
 */
final class ZnodeReader implements LiveComparison.Source {
    /** Keeps a request and its reply well below the usual {@code jute.maxbuffer}. */
    private static final int GROUP_BYTES = 128 << 10;

    /** The size of a Stat and the headers in a reply. */
    private static final int ZNODE_BYTES = 100;

    private static final int USUAL_NAME_BYTES = 32;

    /** Longer data is kept as a hash, so that the result for many large znodes fits into memory. */
    private static final int KEPT_BYTES = 4 << 10;

    private final Client client;
    private final boolean hasMultiRead;

    /** A znode whose data is still to be read, and its place in the result. */
    private record Found(int index, String path, Call.AccessList list) {
        long bytes() {
            return ZNODE_BYTES
                    + path.length()
                    + list.stat().dataLength()
                    + (long) USUAL_NAME_BYTES * list.stat().numChildren();
        }

        boolean hasChildren() {
            return list.stat().numChildren() > 0;
        }
    }

    ZnodeReader(Client client, boolean hasMultiRead) {
        this.client = client;
        this.hasMultiRead = hasMultiRead;
    }

    @Override
    public List<View> read(List<String> paths) throws InterruptedException {
        List<CompletableFuture<Call.AccessList>> lists =
                client.sendAll(paths.stream().map(Call::acl).toList());
        View[] views = new View[paths.size()];
        List<Found> group = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < views.length; i++) {
            Found found;
            try {
                found = new Found(i, paths.get(i), await(lists.get(i)));
            } catch (ServerErrorException e) {
                views[i] = View.of(e.code());
                continue;
            }
            if (bytes + found.bytes() > GROUP_BYTES) {
                complete(group, views);
                group.clear();
                bytes = 0;
            }
            group.add(found);
            bytes += found.bytes();
        }
        complete(group, views);
        return List.of(views);
    }

    /** Reads the data and the children of a group, and fills its places. */
    private void complete(List<Found> group, View[] views) throws InterruptedException {
        List<Call<Call.Children>> listings = group.stream()
                .filter(Found::hasChildren)
                .map(found -> Call.children(found.path))
                .toList();
        List<CompletableFuture<Call.Children>> children = client.sendAll(listings);
        List<CompletableFuture<Call.Data>> values =
                askForData(group.stream().map(Found::path).toList());
        int parents = 0;
        for (int i = 0; i < group.size(); i++) {
            Found found = group.get(i);
            CompletableFuture<Call.Children> listing = found.hasChildren() ? children.get(parents++) : null;
            try {
                Call.Data value = await(values.get(i));
                List<String> names = listing == null ? new ArrayList<>() : new ArrayList<>(names(found.path, listing));
                Collections.sort(names);
                views[found.index] = new View(List.of(kept(value.data()), value.stat(), found.list), names);
            } catch (ServerErrorException e) {
                views[found.index] = View.of(e.code());
            }
        }
    }

    /** Reads pages only if the names exceed the reply limit, because getChildren shows one state. */
    private List<String> names(String path, CompletableFuture<Call.Children> listing) throws InterruptedException {
        try {
            return await(listing).names();
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.MARSHALLING_ERROR) {
                throw e;
            }
            return client.children(path).names();
        }
    }

    private List<CompletableFuture<Call.Data>> askForData(List<String> paths) throws InterruptedException {
        if (!hasMultiRead || paths.size() < 2) {
            return client.sendAll(
                    paths.stream().map(path -> Call.data(path, false)).toList());
        }
        List<Optional<Call.Data>> parts = client.call(Call.dataOfAll(paths));
        List<CompletableFuture<Call.Data>> values = new ArrayList<>(paths.size());
        for (int i = 0; i < paths.size(); i++) {
            // A request of its own tells why a part has failed.
            values.add(
                    parts.get(i).isPresent()
                            ? CompletableFuture.completedFuture(parts.get(i).orElseThrow())
                            : client.send(Call.data(paths.get(i), false)));
        }
        return values;
    }

    private static Object kept(byte @Nullable [] data) {
        if (data == null) {
            return "null";
        }
        try {
            return Bytes.wrap(
                    data.length <= KEPT_BYTES
                            ? data
                            : MessageDigest.getInstance("SHA-256").digest(data));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Needs no timeout: the client closes a silent connection, and the request then fails. */
    private static <T> T await(CompletableFuture<T> reply) throws InterruptedException {
        return Client.await(reply, ChronoUnit.FOREVER.getDuration());
    }

    @Override
    public void sync() throws InterruptedException {
        client.call(Call.sync("/"));
    }
}
