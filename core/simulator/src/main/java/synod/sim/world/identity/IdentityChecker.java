package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import synod.kernel.Bytes;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.LineageNote;
import synod.replica.StoppedServer;
import synod.replica.identity.StartStep;
import synod.replica.log.PossibleLoss;
import synod.replica.members.list.ServerLine;
import synod.replica.paxos.PaxosReplica;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.sim.host.ViolationException;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;

/** Judges the servers by the writes in their trees and in the bytes of their disks, not by their own verdicts. */
final class IdentityChecker {
    /** Two servers find each other, give the later one time to yield, and let a lease end. */
    private static final long FORK_NANOS = 12 * IdentityWorld.SECOND;

    /** Each machine of a healthy quorum serves again within this time after a failover. */
    private static final long GAP_NANOS = 12 * IdentityWorld.SECOND;

    private record Acknowledged(int write, SimHost host, long ensembleId, long zxid) {}

    private final IdentityWorld world;
    private final List<Bytes> paths = new ArrayList<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final Map<String, Long> since = new HashMap<>();

    /** For each machine with a copy of a spared server, the numbers that it has been connected with. */
    private final Map<String, Set<NodeId>> withTwin = new HashMap<>();

    private final AllowedLosses losses;

    IdentityChecker(IdentityWorld world) {
        this.world = world;
        this.losses = new AllowedLosses(world);
    }

    int acknowledged() {
        return acknowledged.size();
    }

    private static String valueOf(int write) {
        return "<write " + write + ">";
    }

    /** Lets a client of this machine create a znode. */
    void write(SimHost host) {
        int write = paths.size();
        paths.add(SimRequests.bytes("/w" + write));
        OneWrite.send(host, SimRequests.create("/w" + write, valueOf(write), CreateMode.PERSISTENT), zxid -> {
            world.trace(host + " has acknowledged write " + write);
            acknowledged.add(new Acknowledged(write, host, host.ensembleId(), zxid));
            losses.onCommitted(write, host);
            host.files.data.shown.set(write);
        });
    }

    BitSet writesIn(Tree tree) {
        BitSet writes = new BitSet();
        Znode znode = new Znode();
        for (int write = 0; write < paths.size(); write++) {
            writes.set(write, tree.find(paths.get(write), znode));
        }
        return writes;
    }

    private static BitSet without(BitSet all, BitSet part) {
        BitSet rest = (BitSet) all.clone();
        rest.andNot(part);
        return rest;
    }

    // ---- events

    void onReplacing(SimHost host, SimDirectory next) {
        losses.onReplacing(host, next);
    }

    /** A disk of the same cluster at the address of a member is that member, not an outsider. Nothing tells that it has run in a clone. */
    void onRun(SimHost host, SimDirectory data) {
        forgetUnstored(data);
        data.isOfClone |= host.isClone;
        if (data.isOfClone && !host.isClone) {
            world.spared.clear();
        }
    }

    /** Nor is a copy of a server an outsider if it is a quorum with the members that have its address for that server. */
    void onMessage(SimHost from, SimHost to) {
        if (from.isClone && world.spared.contains(to) && lists(to, from) && servesWithOtherVoters(from, to)) {
            world.spared.clear();
            world.count("clone with a quorum of its own");
        }
        boolean isTwin = world.spared.stream()
                .anyMatch(host -> host != from
                        && host.number.equals(from.files.myid)
                        && host.ensembleId() == from.ensembleId()
                        && host.deployment.equals(to.deployment));
        PaxosReplica node = isTwin && lists(to, from) ? to.replica() : null;
        if (node != null) {
            Set<NodeId> side = withTwin.computeIfAbsent(from.name, name -> new TreeSet<>(Set.of(from.files.myid)));
            side.add(to.files.myid);
            if (node.membership().isQuorum(side::contains)) {
                world.spared.clear();
                world.count("copy in a quorum");
            }
        }
    }

    /** Nothing tells such an unseeded clone from the other side of a split brain. */
    private static boolean servesWithOtherVoters(SimHost clone, SimHost member) {
        PaxosReplica one = clone.replica();
        PaxosReplica other = member.replica();
        return one != null
                && other != null
                && clone.isServing()
                && clone.ensembleId() == member.ensembleId()
                && !voterIds(one).equals(voterIds(other));
    }

    private static List<NodeId> voterIds(PaxosReplica node) {
        return node.membership().voters().stream().map(Member::id).toList();
    }

    /** A server can show a write before its own disk has it. After a crash, that disk is no copy of the write. */
    private static void forgetUnstored(SimDirectory data) {
        String bytes = data.shown.isEmpty() ? "" : data.text();
        data.shown.stream()
                .filter(write -> !bytes.contains(valueOf(write)))
                .boxed()
                .toList()
                .forEach(data.shown::clear);
    }

    /** After a rollback, a server may take its last writes for failed proposals. After a power loss, it may lose early ones. It must say so. */
    void onNote(SimHost host, SimDirectory data, Note note) {
        losses.onNote(host, note);
        if (note instanceof LineageNote.Superseded) {
            data.shown.stream()
                    .filter(write -> losses.of(write, data.ensembleId) == AllowedLosses.Reason.DISK_ROLLBACK
                            || losses.isImported(write, host))
                    .boxed()
                    .toList()
                    .forEach(data.shown::clear);
        } else if (note instanceof PossibleLoss loss && haveAllLostPower(host)) {
            acknowledged.stream()
                    .filter(each -> each.ensembleId == host.ensembleId() && each.zxid > loss.zxid())
                    .forEach(each -> {
                        losses.onUnsynced(each.write);
                        data.shown.clear(each.write);
                    });
        }
    }

    /** An observer confirms no write, so it cannot save one. */
    private boolean haveAllLostPower(SimHost server) {
        PaxosReplica node = server.replica();
        return world.hosts.stream()
                .filter(host -> host.ensembleId() == server.ensembleId() && host.deployment.equals(server.deployment))
                .filter(host -> node == null || voterIds(node).contains(host.files.myid))
                .allMatch(SimHost::hasRebooted);
    }

    void onStopping(SimHost host, String reason) {
        if (world.isIntact) {
            throw new ViolationException(host + " gives up intact data: " + reason);
        }
        if (world.spared.contains(host)) {
            throw new ViolationException("an outsider has stopped " + host + " of a healthy quorum: " + reason);
        }
    }

    /** Takes a log line or a status of a run in which all data is intact. */
    void onAdvice(SimHost host, String text) {
        if (text.contains("move the directory") || text.contains("empty directory")) {
            throw new ViolationException(host + " advises moving intact data: " + text);
        }
    }

    void onQuarantined(SimHost host, StartStep step, SimDirectory moved, String logged) {
        losses.onDiscarded(moved);
        forgetUnstored(moved);
        if (logged.contains("You can delete the copy") && !moved.shown.isEmpty()) {
            throw new ViolationException(host + " calls data with the writes " + moved.shown + " dispensable");
        }
        world.count(
                step instanceof StartStep.Quarantine move
                        ? "quarantine: "
                                + move.cause().name().toLowerCase(Locale.ROOT).replace('_', ' ')
                        : "new timeline");
        if (step instanceof StartStep.Recover) {
            checkTimeline(host, moved);
        }
    }

    private void checkTimeline(SimHost host, SimDirectory before) {
        long replaced = before.read(HostFiles.JOURNAL).ensembleId();
        StoppedServer next = host.files.read();
        ZooKeeperState state = next.zookeeper();
        // The sessions of a whole mirror belong to its source.
        boolean hasSessions = state.shipping().whole() == null
                && (state.sessions().size() > 0 || state.tree().ephemeralCount() > 0);
        if (next.ensembleId() == replaced || hasSessions) {
            throw new ViolationException(
                    "the new timeline of " + host + " has the ensemble id or sessions of the old one");
        }
        if (next.ensembleOfLocks() != replaced) {
            throw new ViolationException("the new timeline of " + host + " would grant locks without a delay");
        }
        if (acknowledged.stream().anyMatch(each -> each.ensembleId == replaced && each.zxid >= state.zxid())) {
            throw new ViolationException(
                    "the new timeline of " + host + " would refuse clients that have seen a later zxid");
        }

        BitSet kept = writesIn(state.tree());
        losses.onRecovered(replaced, next.ensembleId(), kept);
        BitSet lost = without(before.shown, kept);
        if (!lost.isEmpty()) {
            throw new ViolationException("the new timeline of " + host + " lacks its writes " + lost);
        }
    }

    // ---- states

    void look() {
        losses.dateDisks();
        Map<SimHost, BitSet> serving = new LinkedHashMap<>();
        for (SimHost host : world.hosts) {
            PaxosReplica node = host.replica();
            if (world.isIntact) {
                onAdvice(host, host.status().text());
            }
            if (node != null && host.isServing()) {
                BitSet writes = writesIn(node.tree());
                if (host.deployment.equals(world.savedSite)) {
                    host.files.data.shown.clear();
                }
                BitSet lost = without(host.files.data.shown, writes);
                if (!lost.isEmpty()) {
                    throw new ViolationException(host + " has silently dropped the writes " + lost);
                }
                writes.stream().forEach(write -> losses.onCommitted(write, host));
                host.files.data.shown.or(writes);
                serving.put(host, writes);
            }
            if (lasts(
                    host.name,
                    world.spared.contains(host) && !host.isServing() && !isMislistedByLeader(host),
                    GAP_NANOS)) {
                throw new ViolationException(
                        "an outsider has stopped " + host + " of a healthy quorum" + world.describe());
            }
        }
        for (SimHost one : world.hosts) {
            for (SimHost other : world.hosts.subList(0, world.hosts.indexOf(one))) {
                BitSet first = serving.get(one);
                BitSet second = serving.get(other);
                boolean isFork = first != null
                        && second != null
                        && (one.ensembleId() != other.ensembleId()
                                || !(without(first, second).isEmpty()
                                        || without(second, first).isEmpty()));
                if (lasts(one.name + other.name, isFork && reaches(one, other) && reaches(other, one), FORK_NANOS)) {
                    throw new ViolationException("fork: " + one + " and " + other
                            + " serve different histories under one member list" + world.describe());
                }
            }
        }
    }

    /** The quorum then works, and a leader with a wrong line is no outsider. */
    private boolean isMislistedByLeader(SimHost server) {
        return world.hosts.stream()
                .anyMatch(host -> host.deployment.equals(server.deployment)
                        && !world.spared.contains(host)
                        && host.ensembleId() == server.ensembleId()
                        && host.run != null
                        && host.run.server.isLeading()
                        && !lists(host, server));
    }

    private boolean lasts(String subject, boolean holds, long nanos) {
        if (!holds) {
            since.remove(subject);
        }
        return holds && world.timeline.now() - since.computeIfAbsent(subject, first -> world.timeline.now()) > nanos;
    }

    private boolean reaches(SimHost from, SimHost to) {
        return world.connects(from, to) && lists(from, to) && from.linesInUse.equals(to.linesInUse);
    }

    private boolean lists(SimHost from, SimHost to) {
        ServerLine line = from.linesInUse.find(to.files.myid);
        return line != null
                && to.address.equals(world.resolve(from, line.peerAddress().host()));
    }

    /** Checks a healthy cluster: it takes writes, all servers have one tree, and that lacks no acknowledged write without a reason. */
    void checkEnd(Deployment cluster) {
        int first = paths.size();
        world.await("a write to all of " + cluster.name(), 20 * IdentityWorld.SECOND, () -> {
            List<BitSet> trees = cluster.hosts().stream()
                    .map(host -> host.files.data.shown)
                    .distinct()
                    .toList();
            boolean isDone = trees.size() == 1 && trees.get(0).length() > first;
            if (!isDone) {
                write(world.pick(cluster.hosts()));
            }
            return isDone;
        });
        SimHost host = cluster.host(1);
        for (Acknowledged each : acknowledged) {
            if (each.write < first && cluster.hosts().contains(each.host) && !host.files.data.shown.get(each.write)) {
                AllowedLosses.Reason reason = losses.of(each.write, host.ensembleId());
                if (reason == null) {
                    throw new ViolationException(host + " has lost the acknowledged write " + each.write);
                }
                world.trace(cluster.name() + " has lost write " + each.write + ": " + reason.text());
                world.count("lost write: " + reason.text());
            }
        }
    }
}
