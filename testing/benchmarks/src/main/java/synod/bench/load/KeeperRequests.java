package synod.bench.load;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.OpCode;

/**
 * The two workloads of ClickHouse's keeper-bench-suite, with the weights and sizes that it publishes. They use only operations that
 * Apache ZooKeeper has. The 120 small znodes are in 12 folders; a list and a multi read each cover one folder.
 */
final class KeeperRequests {
    static final Bytes SMALL_VALUE = Bytes.wrap(new byte[10]);

    /** Maximum length of a request or a reply, without the name of the run. */
    static final int FRAME_BYTES = 2_048;

    private static final Bytes LARGE_VALUE = Bytes.wrap(new byte[50]);
    private static final int FOLDERS = 12;
    private static final int PER_FOLDER = 10;
    private static final int NEW_NAME_LENGTH = 50;

    private final LoadScenario scenario;
    private final String root;
    private final List<Bytes> folders = new ArrayList<>();
    private final List<Bytes> znodes = new ArrayList<>();
    private final List<ClientRequest> multiReads = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);

    /** Each connection creates and deletes one znode of its own in turns, so that no request fails. */
    private final boolean[] hasOwnZnode;

    private long created;
    private boolean isGrowing;

    /** @param root a path that no other run uses */
    KeeperRequests(LoadScenario scenario, String root, int connections) {
        this.scenario = scenario;
        this.root = root;
        this.hasOwnZnode = new boolean[connections];
        for (int folder = 0; folder < FOLDERS; folder++) {
            String path = String.format(Locale.ROOT, "%s/f%02d", root, folder);
            List<ClientRequest.Read> reads = new ArrayList<>();
            for (int i = 0; i < PER_FOLDER; i++) {
                znodes.add(ascii(path + "/" + i));
                reads.add(new ClientRequest.GetData(ascii(path + "/" + i), false));
            }
            folders.add(ascii(path));
            multiReads.add(new ClientRequest.MultiRead(reads));
        }
    }

    /** Returns the znodes that must exist, with {@link #SMALL_VALUE}. Parents come first. */
    List<Bytes> tree() {
        List<Bytes> paths = new ArrayList<>(List.of(ascii(root), ascii(root + "/new"), ascii(root + "/own")));
        paths.addAll(folders);
        paths.addAll(znodes);
        return paths;
    }

    /** Until now each multi has deleted what it created. Otherwise a faster server would be measured with a larger tree. */
    void endWarmUp() {
        isGrowing = true;
    }

    /** Prepares the next request of a connection. */
    void prepare(LoadConnection connection) {
        if (scenario == LoadScenario.MULTI_WRITE) {
            prepare(connection, 70, 20, 5, 5);
        } else {
            prepare(connection, 75, 20, 2, 2);
        }
    }

    private void prepare(LoadConnection connection, int multis, int lists, int createsOrDeletes, int sets) {
        int draw = random.nextInt(multis + lists + createsOrDeletes + sets);
        if (draw < multis && scenario == LoadScenario.MULTI_WRITE) {
            writeMulti(connection);
        } else if (draw < multis) {
            int part = ReplyLength.ofPart(OpCode.GET_DATA, 0, SMALL_VALUE.length());
            connection.prepare(any(multiReads), ReplyLength.EMPTY_MULTI + PER_FOLDER * part);
        } else if (draw < multis + lists) {
            connection.prepare(
                    new ClientRequest.GetChildren(any(folders), false, false), ReplyLength.ofChildren(PER_FOLDER, 1));
        } else if (draw < multis + lists + createsOrDeletes) {
            createOrDelete(connection);
        } else {
            connection.setData(any(znodes), SMALL_VALUE, random.nextLong());
        }
    }

    private void writeMulti(LoadConnection connection) {
        List<Request> parts = new ArrayList<>();
        int length = ReplyLength.EMPTY_MULTI;
        for (int i = 0; i < 2; i++) {
            if (random.nextBoolean()) {
                parts.add(new Request.SetData(any(znodes), LARGE_VALUE, -1));
                length += ReplyLength.ofPart(OpCode.SET_DATA, 0, 0);
                continue;
            }
            String number = Long.toString(++created);
            Bytes path = ascii(root + "/new/" + "0".repeat(NEW_NAME_LENGTH - number.length()) + number);
            parts.add(new Request.Create(path, SMALL_VALUE, Acl.OPEN, CreateMode.PERSISTENT, false));
            length += ReplyLength.ofPart(OpCode.CREATE, path.length(), 0);
            if (!isGrowing) {
                parts.add(new Request.Delete(path, -1));
                length += ReplyLength.ofPart(OpCode.DELETE, 0, 0);
            }
        }
        connection.prepare(new ClientRequest.Write(new Request.Multi(parts)), length);
    }

    private void createOrDelete(LoadConnection connection) {
        Bytes path = ascii(root + "/own/" + connection.number);
        if (hasOwnZnode[connection.number]) {
            connection.prepare(new ClientRequest.Write(new Request.Delete(path, -1)), ReplyLength.HEADER);
        } else {
            connection.create(path, SMALL_VALUE);
        }
        hasOwnZnode[connection.number] = !hasOwnZnode[connection.number];
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private static Bytes ascii(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }
}
