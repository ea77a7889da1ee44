package synod.sim.planted;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.PlantedBug;

/** Removes rules of the lock service and of its client in turn. Simulated clients with a fenced resource must then fail. */
@Tag("full")
final class LockPlantedBugTest {
    private static final String MASTER = "LockMaster";

    private static final String CACHES = "CacheInvalidation";
    private static final String CLIENTS = "LockClients";
    private static final String SESSION = "ClientSession";

    static Stream<PlantedBug> bugs() {
        return Stream.of(ofState(), ofFences(), ofMaster(), ofClient()).flatMap(bugs -> bugs);
    }

    /** Also removes the assertions, so that the checker of the simulation has to find the bug. */
    private static PlantedBug unchecked(String name, String rule, String type, String right, String wrong) {
        return PlantedBug.of(name, rule, type, right, wrong)
                .and("LockTable", "LockChecks.check(node, stored, state);", "");
    }

    private static Stream<PlantedBug> ofState() {
        return Stream.of(
                unchecked(
                        "LK1: a held lock is granted again",
                        "a new holder has",
                        "NodeLock",
                        "return holders.isEmpty()",
                        "return holders.size() < 2"),
                unchecked(
                        "LK3: a new node has the instance of a deleted one",
                        "is not free after its release",
                        "LockState",
                        "names.remove(node.path());",
                        "names.remove(node.path()); lastInstance -= lastInstance == node.instance() ? 1 : 0;"),
                unchecked(
                        "LK4: requests of an ended session stay in the queue",
                        "does not get the lock",
                        "NodeLock",
                        "filter(waiters, hold -> hold.session() != session)",
                        "waiters"),
                unchecked(
                        "LK5: a failed holder leaves no lock delay",
                        "while another holds it",
                        "NodeLock",
                        "hold.delayMillis() > 0",
                        "hold.delayMillis() < 0"),
                PlantedBug.of(
                        "LK6: a command is applied in a later leadership",
                        "after a later one began",
                        "LockTable",
                        "leadership >= turn.leadership()",
                        "leadership <= turn.leadership()"),
                PlantedBug.of(
                                "LK7: a content differs from its checksum",
                                "does not match its checksum",
                                "LockNode",
                                "checksum(next),",
                                "checksum,")
                        .and(
                                "LockTable",
                                "LockNode.checksum(node.content()) != node.checksum()",
                                "node.instance() < 0"));
    }

    private static Stream<PlantedBug> ofFences() {
        return Stream.of(
                PlantedBug.of(
                                "a fence does not grow when its lock ends",
                                "write of a former holder",
                                "LockTable",
                                "if (!isSame) {",
                                "if (!isSame && after != null) {")
                        .inScript("writeAfterARelease"),
                PlantedBug.of(
                                "a fence is tested on arrival",
                                "write of a former holder",
                                "EarlyAclCheck",
                                "Request.CheckStat _, Request.Multi _ -> ErrorCode.OK;",
                                "Request.CheckStat _ -> ErrorCode.OK;"
                                        + " case Request.Multi multi -> multi.parts().get(0)"
                                        + " instanceof Request.Check check && tree.find(check.path(), znode)"
                                        + " && znode.version() != check.version() ? ErrorCode.NO_AUTH : ErrorCode.OK;")
                        .and("TxnBuilder", "rules.check(check, caller, pending)", "ErrorCode.OK")
                        .and("Guards", "return ErrorCode.BAD_VERSION;", "return ErrorCode.OK;"),
                PlantedBug.of(
                        "a fence is deleted and created again",
                        "has a second holder",
                        "FencePaths",
                        "!caller.identities().contains(SERVERS)",
                        "caller.identities().isEmpty()"),
                PlantedBug.of(
                        "a new fence repeats the versions of a deleted one",
                        "a fence has version",
                        "FencePaths",
                        "raise(tree, ROOT, last, changes);",
                        ""),
                PlantedBug.of(
                        "a snapshot loses the guards",
                        "differs from that of others",
                        "Tree",
                        "quotas.loaded(path);\n        guards.added(path, record);",
                        "quotas.loaded(path);"));
    }

    private static Stream<PlantedBug> ofMaster() {
        return Stream.of(
                PlantedBug.of(
                        "a resource accepts sequencers of former holders",
                        "a new holder has",
                        "Sequencer",
                        "generation < other.generation",
                        "generation < 0"),
                PlantedBug.of(
                        "a new master gives no new leases",
                        "from a cache after the write",
                        MASTER,
                        "lease.extend(now, table.cell().stretch());",
                        "lease.untilNanos = now;"),
                PlantedBug.of(
                        "a client counts the waiting time twice",
                        "while another holds it",
                        MASTER,
                        "lease.untilNanos - lease.keepAlive.arrivedNanos",
                        "lease.untilNanos + askedNanos - 2 * lease.keepAlive.arrivedNanos"),
                PlantedBug.of(
                                "a new holder has the generation of the former one",
                                "a new holder has",
                                "NodeLock",
                                "isHeld() ? generation : generation + 1",
                                "isHeld() ? generation : Math.max(1, generation)")
                        .and(
                                "LockChecks",
                                "if (lock.generation() != before.lock().generation() + (wasFree ? 1 : 0)) {",
                                "if (wasFree && lock.generation() < 0) {"),
                PlantedBug.of(
                        "a change does not wait for the caches of clients",
                        "from a cache after the write",
                        CACHES,
                        "change.awaited++;\n                events.add",
                        "events.add"),
                PlantedBug.of(
                        "a second change does not wait for the same clients",
                        "from a cache after the write",
                        CACHES,
                        "if (earlier != null) {",
                        "if (earlier == change) {"),
                PlantedBug.of(
                        "a master answers without a check of its lease",
                        "after a later one began",
                        CLIENTS,
                        "log.awaitLeasedRead(remember(call));",
                        "onReadable(remember(call));"),
                PlantedBug.of(
                        "a new master changes a file that a silent session has cached",
                        "from a cache after the write",
                        "FailOver",
                        "proceed(new Change(path, begin), 0);",
                        "begin.run();"),
                PlantedBug.of(
                                "the log does not record what a session caches",
                                "from a cache after the write",
                                "LockReads",
                                "session.mayHaveCached(path, table.node(path))",
                                "session.id() > 0")
                        .and(
                                CLIENTS,
                                "submit(call, new LockCommand.MarkCached(session.id(), cached.path()));",
                                "log.awaitLeasedRead(remember(call));"),
                PlantedBug.of(
                        "clients cache a node that is changing",
                        "from a cache after the write",
                        CACHES,
                        "changing.containsKey(path) || ",
                        ""),
                PlantedBug.of(
                        "a late copy of a request acquires a lock",
                        "request that it has refused",
                        CLIENTS,
                        "if (isActive && lease != null && lease.isClosed(acquire.handle())) {",
                        "if (isActive && lease != null && acquire.handle() < 0) {"));
    }

    private static Stream<PlantedBug> ofClient() {
        return Stream.of(
                PlantedBug.of(
                        "a client counts its lease from the answer",
                        "a new holder has",
                        SESSION,
                        "lease.extend(sent, ",
                        "lease.extend(process.now(), "),
                PlantedBug.of(
                        "a client keeps an invalidated file",
                        "from a cache after the write",
                        "SessionClient",
                        "nodes.cache.drop(event.path());",
                        "{}"),
                PlantedBug.of(
                        "a client keeps its cache in a fail-over",
                        "from a cache after the write",
                        "SessionClient",
                        "nodes.cache.clear();\n                    listener.onFailedOver();",
                        ""),
                PlantedBug.of(
                        "a client caches a reply that an invalidation has overtaken",
                        "from a cache after the write",
                        "NodeCache",
                        "if (events == eventsBefore) {",
                        "if (events >= eventsBefore) {"),
                PlantedBug.of(
                        "a client reads its cache after the end of its lease",
                        "from a cache after the write",
                        "NodeReads",
                        "session.isSafe() ? cache.find(path) : null",
                        "cache.find(path)"),
                PlantedBug.of(
                        "a client does not list its locks for a new master",
                        "while another holds it",
                        SESSION,
                        "owner.handles()",
                        "List.of()"),
                PlantedBug.of(
                        "a client does not withdraw an interrupted request",
                        "is not free after its release",
                        "LockRequests",
                        "releaseLater(handle);\n        return emptyIfTimeOver(refusal);",
                        "return emptyIfTimeOver(refusal);"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound("locks", bug);
    }

    /** The unchanged sources pass. */
    @Test
    void findsNothingWithoutBug() throws Exception {
        PlantedBug nothing = PlantedBug.of(
                "nothing",
                "",
                MASTER,
                "    void onOpened(LockSession session, long now) {",
                "    void onOpened(LockSession session, long now ) {");
        Hunt.SEARCH.assertNothingFound("locks", nothing, 5);
    }
}
