package synod.sim.world.zookeeper;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.InheritedAcls;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.ClientScript;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/**
 * Clients with different logins use one znode while they change its ACL. The ACL follows from its version, so a client that sees the same
 * version before and after a request knows whether the request must be refused. Some versions have the mark of inherited ACLs.
 */
public final class AccessWorkload implements Workload {
    private static final String PATH = "/protected";
    private static final String CHILD = PATH + "/child";
    private static final List<String> USERS = List.of("first", "second");
    static final String PASSWORD = ":password";

    /** An entry of an ACL, and the clients for which it is meant. */
    private record Grantee(String scheme, String id, IntPredicate covers) {}

    private static final List<Grantee> GRANTEES = List.of(
            new Grantee(
                    "digest", digest(USERS.get(0)), client -> loginsOf(client).contains(USERS.get(0))),
            new Grantee(
                    "digest", digest(USERS.get(1)), client -> loginsOf(client).contains(USERS.get(1))),
            new Grantee("ip", "127.0.0.0/9", client -> true),
            new Grantee("ip", "127.128.0.0/9", client -> false),
            new Grantee("ip", "::1", client -> false),
            new Grantee("sasl", USERS.get(0), client -> false));

    private final long seed;
    private final boolean hasSuperUser;
    private final boolean setsMarks;

    /** @param hasSuperUser true if the world has the workload {@link SuperUser} */
    public AccessWorkload(long seed, boolean hasSuperUser, boolean setsMarks) {
        this.setsMarks = setsMarks;
        this.hasSuperUser = hasSuperUser;
        this.seed = seed;
    }

    private static List<String> loginsOf(int client) {
        return List.of(USERS.subList(0, 1), USERS.subList(1, 2), List.<String>of(), USERS)
                .get(client % 4);
    }

    static String digest(String user) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1").digest((user + PASSWORD).getBytes(StandardCharsets.UTF_8));
            return user + ":" + Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }

    /** Returns the permissions of a grantee in a version. It has each one in a quarter of the versions. */
    private int permissions(Grantee grantee, int version) {
        SplittableRandom random = new SplittableRandom(31 * (31 * seed + version) + grantee.id.hashCode());
        int half = random.nextInt(Acl.ADMIN);
        return half & random.nextInt(Acl.ADMIN);
    }

    private List<Acl> acl(int version) {
        return Stream.concat(
                        Stream.of(Acl.of(Acl.ADMIN, "world", "anyone")),
                        GRANTEES.stream()
                                .map(grantee -> Acl.of(permissions(grantee, version), grantee.scheme, grantee.id))
                                .filter(entry -> entry.perms() != 0))
                .toList();
    }

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            ClientScript script = client.script();
            script.listen(new ClientScript.Listener() {
                @Override
                public void onConnected(long lastZxid) {
                    client.logIn("digest", USERS.get(0) + ":wrong");
                    loginsOf(script.number()).forEach(user -> client.logIn("digest", user + PASSWORD));
                }
            });
            script.offer(2, (key, value) -> attempt(world, client, client.isReader() ? Acl.READ : 1 << key));
            if (!client.isReader()) {
                script.offer(
                        1,
                        (key, value) ->
                                readVersion(client, version -> change(client, version, setsMarks && version % 2 != 0)));
            }
        }
    }

    /** @param version -1 if the znode is missing */
    private void change(SimClient client, int version, boolean isMarked) {
        Bytes path = SimRequests.bytes(PATH);
        List<Acl> next = isMarked ? InheritedAcls.marked(acl(version + 1)) : acl(version + 1);
        Request request = version < 0
                ? new Request.Create(path, Bytes.EMPTY, next, CreateMode.PERSISTENT, false)
                : new Request.SetAcl(path, next, version);
        client.send(new ClientRequest.Write(request), reply -> {
            // An unfinished upgrade refuses the mark.
            if (isMarked && reply.error() == ErrorCode.INVALID_ACL.code()) {
                change(client, version, false);
            }
        });
    }

    private static void readVersion(SimClient client, IntConsumer then) {
        readAcl(client, PATH, (_, version) -> then.accept(version));
    }

    /** A missing znode has an empty list and the version -1. */
    private static void readAcl(SimClient client, String path, ObjIntConsumer<List<Acl>> then) {
        client.send(new ClientRequest.GetAcl(SimRequests.bytes(path)), reply -> {
            if (reply.error() == 0) {
                List<Acl> acl =
                        reply.readList(entry -> Acl.of(entry.readInt(), entry.readString(), entry.readString()));
                then.accept(acl, reply.readStat().aversion());
            } else if (reply.error() == ErrorCode.NO_NODE.code()) {
                then.accept(List.of(), -1);
            }
        });
    }

    private void attempt(World world, SimClient client, int permission) {
        ClientRequest request = switch (permission) {
            case Acl.WRITE -> new ClientRequest.Write(SimRequests.setData(PATH, "x", -1));
            case Acl.CREATE -> new ClientRequest.Write(SimRequests.create(CHILD, "", CreateMode.PERSISTENT));
            case Acl.DELETE -> new ClientRequest.Write(SimRequests.delete(CHILD));
            default ->
                client.script().random().nextBoolean()
                        ? new ClientRequest.GetData(SimRequests.bytes(PATH), false)
                        : new ClientRequest.GetChildren(SimRequests.bytes(PATH), false, false);
        };
        readVersion(
                client,
                before -> client.send(request, reply -> {
                    int error = reply.error();
                    if (setsMarks && permission == Acl.CREATE && error == 0) {
                        judgeChild(world, client, before);
                    }
                    readVersion(client, after -> {
                        if (before == after && (error == 0 || error == ErrorCode.NO_AUTH.code())) {
                            judge(world, client, permission, before, error == 0);
                        }
                    });
                }));
    }

    /** If the parent still has the version from before the create, any present child was created under that version. */
    private void judgeChild(World world, SimClient client, int before) {
        readAcl(
                client,
                CHILD,
                (found, childVersion) -> readAcl(client, PATH, (parent, after) -> {
                    if (childVersion >= 0 && before == after) {
                        boolean inherits = parent.contains(InheritedAcls.MARK);
                        world.count(inherits ? "ACL inherited" : "ACL not inherited");
                        if (!found.equals(inherits ? acl(before) : Acl.OPEN)) {
                            throw new ViolationException(client + " finds the ACL " + found + " below " + parent);
                        }
                    }
                }));
    }

    private void judge(World world, SimClient client, int permission, int version, boolean isAllowed) {
        boolean isGranted = (hasSuperUser && SuperUser.includes(client))
                || GRANTEES.stream()
                        .anyMatch(grantee -> grantee.covers.test(client.script().number())
                                && (permissions(grantee, version) & permission) != 0);
        world.judge(Check.ACCESS);
        world.count(isAllowed ? "access granted" : "access denied");
        if (isAllowed != isGranted) {
            throw new ViolationException(client + (isAllowed ? " has" : " lacks") + " the permission " + permission
                    + " against version " + version + " of the ACL");
        }
    }
}
