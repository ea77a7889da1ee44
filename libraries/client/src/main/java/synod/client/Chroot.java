package synod.client;

import java.util.List;
import synod.kernel.Bytes;
import synod.tree.Paths;
import synod.tree.RearmedWatches;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/**
 * Translates between the paths of the application and those of the server. Only the connection sees the latter.
 *
 * @param root the znode that the application sees as {@code /}; empty if both see the same paths
 */
record Chroot(String root) {
    static final Chroot NONE = new Chroot("");

    /** Returns the application's path for a path of the server. A path outside the root stays as it is. */
    String toClient(String path) {
        if (root.isEmpty() || !contains(path)) {
            return path;
        }
        return path.length() == root.length() ? "/" : path.substring(root.length());
    }

    /** Returns the application's paths for those paths of the server that it can reach. */
    List<String> toClient(List<String> paths) {
        return paths.stream().filter(this::contains).map(this::toClient).toList();
    }

    private boolean contains(String path) {
        return path.equals(root) || path.startsWith(root + "/");
    }

    /**
     * Returns the request with the paths of the server.
     *
     * @throws IllegalArgumentException if a path does not begin with a slash
     */
    ClientRequest toServer(ClientRequest request) {
        return switch (request) {
            case ClientRequest.Read read -> toServer(read);
            case ClientRequest.Write write -> new ClientRequest.Write(toServer(write.request()));
            case ClientRequest.Check check -> new ClientRequest.Check(toServer(check.check()));
            case ClientRequest.ListPage page ->
                new ClientRequest.ListPage(
                        toServer(page.path()), page.watch(), page.after(), page.limit(), page.withStats());
            case ClientRequest.MultiRead multi ->
                new ClientRequest.MultiRead(
                        multi.reads().stream().map(this::toServer).toList());
            case ClientRequest.GetAcl read -> new ClientRequest.GetAcl(toServer(read.path()));
            case ClientRequest.GetAllChildrenNumber read ->
                new ClientRequest.GetAllChildrenNumber(toServer(read.path()));
            case ClientRequest.GetEphemerals read -> {
                Bytes prefix = read.prefix();
                yield new ClientRequest.GetEphemerals(
                        toServer(prefix == null || prefix.length() == 0 ? Paths.ROOT : prefix));
            }
            case ClientRequest.Sync sync -> {
                Bytes path = sync.path();
                yield new ClientRequest.Sync(toServer(path == null ? Paths.ROOT : path));
            }
            case ClientRequest.AddWatch watch -> new ClientRequest.AddWatch(toServer(watch.path()), watch.recursive());
            case ClientRequest.CheckWatches watches ->
                new ClientRequest.CheckWatches(toServer(watches.path()), watches.watchKind());
            case ClientRequest.RemoveWatches watches ->
                new ClientRequest.RemoveWatches(toServer(watches.path()), watches.watchKind());
            case ClientRequest.SetWatches watches ->
                new ClientRequest.SetWatches(watches.relativeZxid(), toServer(watches.lists()), watches.endsInNull());
            // These concern the session or the whole ensemble.
            case ClientRequest.Ping _,
                    ClientRequest.CloseSession _,
                    ClientRequest.Auth _,
                    ClientRequest.Sasl _,
                    ClientRequest.WhoAmI _,
                    ClientRequest.Reconfig _,
                    ClientRequest.ServiceCall _,
                    ClientRequest.Refused _,
                    ClientRequest.Unknown _ -> request;
        };
    }

    private ClientRequest.Read toServer(ClientRequest.Read read) {
        Bytes path = toServer(read.path());
        return switch (read) {
            case ClientRequest.GetData _ -> new ClientRequest.GetData(path, read.watch());
            case ClientRequest.Exists _ -> new ClientRequest.Exists(path, read.watch());
            case ClientRequest.GetChildren children ->
                new ClientRequest.GetChildren(path, read.watch(), children.withStat());
            case ClientRequest.ListChildren list ->
                new ClientRequest.ListChildren(
                        path, list.watch(), list.filter(), list.hasDetails(), list.withStats(), list.withData());
            case ClientRequest.ListDescendants list -> new ClientRequest.ListDescendants(path, list.limit());
        };
    }

    private Request toServer(Request write) {
        return switch (write) {
            case Request.Create create -> toServer(create);
            case Request.Delete delete -> new Request.Delete(toServer(delete.path()), delete.version());
            case Request.SetData set -> new Request.SetData(toServer(set.path()), set.data(), set.version());
            case Request.SetAcl set -> new Request.SetAcl(toServer(set.path()), set.acl(), set.version());
            case Request.Check check -> new Request.Check(toServer(check.path()), check.version());
            case Request.CreateIfMissing wanted -> new Request.CreateIfMissing(toServer(wanted.create()));
            case Request.TryDelete tryDelete -> new Request.TryDelete(toServer(write.path()), tryDelete.version());
            case Request.DeleteRecursive deleteRecursive ->
                new Request.DeleteRecursive(toServer(write.path()), deleteRecursive.limit());
            case Request.CheckMissing checkMissing ->
                new Request.CheckMissing(toServer(write.path()), checkMissing.version());
            case Request.CheckStat check ->
                new Request.CheckStat(toServer(check.path()), check.version(), check.expected());
            case Request.Multi multi ->
                new Request.Multi(multi.parts().stream().map(this::toServer).toList());
        };
    }

    private Request.Create toServer(Request.Create create) {
        // The server appends the number to the path, so without the slash it would create a sibling of the root.
        Bytes path = create.mode().isSequential() && create.path().equals(Paths.ROOT)
                ? Paths.of(root + "/")
                : toServer(create.path());
        return new Request.Create(
                path, create.data(), create.acl(), create.mode(), create.ttlMillis(), create.withStat());
    }

    private RearmedWatches toServer(RearmedWatches lists) {
        return new RearmedWatches(
                toServer(lists.data()),
                toServer(lists.exists()),
                toServer(lists.children()),
                toServer(lists.persistent()),
                toServer(lists.persistentRecursive()));
    }

    private List<Bytes> toServer(List<Bytes> paths) {
        return paths.stream().map(this::toServer).toList();
    }

    private Bytes toServer(Bytes path) {
        String text = Paths.text(path);
        // The server refuses all other invalid paths. This one would name a sibling of the root.
        if (!text.startsWith("/")) {
            throw new IllegalArgumentException("the path \"" + text + "\" does not begin with a slash");
        }
        return Paths.of(text.equals("/") ? root : root + text);
    }
}
