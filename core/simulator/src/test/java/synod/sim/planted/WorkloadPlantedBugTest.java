package synod.sim.planted;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.planted.BugListsTestCase.BugList;
import synod.testkit.planted.PlantedBug;

/** Bugs that a certain checker of {@code sim all} must find, and bugs in the code that writes the disks. */
@Tag("full")
final class WorkloadPlantedBugTest {
    static Stream<BugList> lists() {
        return Stream.of(
                new BugList(
                        "oneShotWatches",
                        List.of(
                                PlantedBug.of(
                                        "a watch fires again",
                                        "event without a watch",
                                        "Watches",
                                        "consume(watched, WatchedPath.DATA, WatchedPath.DATA_ONCE);",
                                        ""),
                                PlantedBug.of(
                                        "a delete is no change of the children",
                                        "reads a change before the event",
                                        "Watches",
                                        "parentAcl != null && childWatches > 0",
                                        "parentAcl != null && type != EventType.DELETED"),
                                PlantedBug.of(
                                        "a watch of children misses the delete of its znode",
                                        "reads a change before the event",
                                        "Watches",
                                        "tellOfChildren(EventType.DELETED, path, zxid, acl, true, filter, sink);",
                                        ""),
                                PlantedBug.of(
                                        "a change of data during a reconnect is lost",
                                        "reads a change before the event",
                                        "Watches",
                                        "node.mzxid() > relativeZxid",
                                        "node.czxid() > relativeZxid"),
                                PlantedBug.of(
                                        "a reconnect reports a known change",
                                        "event without a change",
                                        "Watches",
                                        "node.pzxid() > relativeZxid",
                                        "node.pzxid() >= relativeZxid"))),
                new BugList(
                        "access",
                        List.of(
                                PlantedBug.of(
                                        "any login of the scheme matches",
                                        "against version",
                                        "AccessControl",
                                        " && matches(scheme, identity.id(), id)",
                                        ""),
                                PlantedBug.of(
                                        "a reader may write",
                                        "against version",
                                        "RequestValidator",
                                        "reach(request.path(), Acl.WRITE,",
                                        "reach(request.path(), Acl.READ | Acl.WRITE,"))),
                new BugList(
                        "tokens",
                        List.of(
                                PlantedBug.of(
                                        "a seeded copy accepts the tokens of its backup",
                                        "accepts the foreign token",
                                        "TokenTable",
                                        "return cluster == owner",
                                        "return cluster != 0"),
                                PlantedBug.of(
                                        "a revocation leaves the issued token",
                                        "was confirmed as REVOKED",
                                        "TokenTable",
                                        "!entry.isRevoked() && entry.token().name().equals(command.name())",
                                        "entry.kind() == Kind.LOGIN"))),
                new BugList(
                        "multi",
                        List.of(PlantedBug.of(
                                "a multi skips its later parts",
                                "MultiWorkload",
                                "Tree",
                                "results.add(applyPart(part, changes));",
                                "results.add(results.isEmpty() ? applyPart(part, changes) : results.get(0));"))),
                new BugList(
                        "majority",
                        List.of(PlantedBug.of(
                                        "half of the voters are a quorum",
                                        "whose ballots are only on the disks",
                                        "multipaxos.Leader",
                                        "members.quorums().isAcceptQuorum(window.votes(slot));",
                                        "2 * Long.bitCount(window.votes(slot)) >= members.voters().size();")
                                .and("multipaxos.Leader", "                requireQuorum(slot, votes);\n", ""))),
                new BugList(
                        "journalSpace",
                        List.of(PlantedBug.of(
                                "a new segment is sparse",
                                "without space for it",
                                "NextSegment",
                                "file.preallocate(size);",
                                "file.extend(size);"))),
                new BugList(
                        "all",
                        List.of(
                                PlantedBug.of(
                                                "a group is reported without its fsync",
                                                "there before its restart",
                                                "JournalWriter",
                                                "journal.force(listener);",
                                                "listener.accept(journal.lastPosition());")
                                        .and(
                                                "JournalWriter",
                                                "journal.trimBelow(trimBelow);",
                                                "journal.fsync(); journal.trimBelow(trimBelow);"),
                                PlantedBug.of(
                                                "a record is dropped on a full disk",
                                                "has given",
                                                "JournalWriter",
                                                "fullDisk = e;",
                                                "fullDisk = e; queue.poll();")
                                        .inScript("recordWithoutSpace"),
                                PlantedBug.of(
                                                "the node never hears of a snapshot without space",
                                                "first members do not return",
                                                "SnapshotWork",
                                                "events.onAbandoned();",
                                                "")
                                        .inScript("snapshotWithoutSpace"))));
    }

    static Stream<Arguments> bugs() {
        return lists().flatMap(list -> list.bugs().stream().map(bug -> Arguments.of(list.simulation(), bug)));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(String simulation, PlantedBug bug) throws Exception {
        Hunt.SEARCH.assertFound(simulation, bug);
    }
}
