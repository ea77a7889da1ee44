package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import synod.kernel.FeatureLevel;
import synod.replica.Services;
import synod.replica.members.list.ServerList;
import synod.sim.disk.CrashStyle;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;
import synod.tree.Request;

/** The things that a tired operator does to machines. */
final class Mistakes {
    enum Kind {
        CRASH,
        STOP,
        PARTITION,
        EMPTY,
        EMPTY_SEVERAL,
        LOSE_VOLUME,
        REVERT,
        REVERT_VOLUME,
        REVERT_SEVERAL,
        SWAP,
        COPY_FROM_OTHER,
        RUN_ALONE,
        WRONG_LINE,
        OTHER_LINES,
        STALE_DNS,
        NEW_ADDRESS,
        POWER_LOSS,
        HASTY_RECOVERY,
        REMOVE_MEMBER,
        REVERT_MEMBER_CHANGE,
        BLOCK_QUARANTINE,
        REHEARSAL,
        SLOW_PEERS,
        REVERT_WITH_MEMORY,
        COLD_BACKUP,
        RECOVER_OBSERVERS
    }

    /** The kinds that touch no data, no file and no address. */
    static final List<Kind> HARMLESS = List.of(Kind.CRASH, Kind.STOP, Kind.PARTITION, Kind.POWER_LOSS, Kind.SLOW_PEERS);

    private final IdentityWorld world;
    private final SplittableRandom random;
    private final Map<String, List<SimDirectory>> backups = new TreeMap<>();

    Mistakes(IdentityWorld world) {
        this.world = world;
        this.random = world.random;
    }

    /** Takes a snapshot of the disks of a machine, unless its ensemble has no log matching yet. The guarantees exclude such snapshots. */
    void backUp(SimHost host) {
        if (!mayBeRestored(host)) {
            return;
        }
        backups.computeIfAbsent(host.name, none -> new ArrayList<>()).add(host.files.data.copy());
    }

    private boolean mayBeRestored(SimHost host) {
        return host.ensembleId() == 0
                || world.hosts.stream()
                        .map(SimHost::replica)
                        .anyMatch(node -> node != null
                                && node.ensembleId() == host.ensembleId()
                                && node.featureLevel() != FeatureLevel.NONE);
    }

    private SimDirectory backupOf(SimHost host) {
        return world.pick(backups.getOrDefault(host.name, List.of(host.files.data)))
                .copy();
    }

    /** Stops a machine, and starts it with other data. */
    static void replaceData(SimHost host, SimDirectory data) {
        host.stop(CrashStyle.KEPT);
        host.world.checker.onReplacing(host, data);
        host.files.data = data;
        host.boot += 2;
        host.start();
    }

    static void empty(SimHost host) {
        replaceData(host, host.files.empty());
    }

    /** @param other a machine of any cluster that may change too */
    void make(Kind kind, Deployment cluster, SimHost host, SimHost other) {
        world.trace("OPERATOR " + kind + " " + host + " (" + other + ")");
        world.count("mistake: " + kind.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        List<SimHost> several = cluster.hosts().stream()
                .filter(each -> !world.spared.contains(each) && (each == host || random.nextInt(3) > 0))
                .toList();
        HostFiles files = host.files;
        world.isIntact &= HARMLESS.contains(kind);
        switch (kind) {
            case CRASH -> host.crash(world.pick(List.of(CrashStyle.values())));
            case STOP -> host.stop(CrashStyle.KEPT);
            case PARTITION -> several.forEach(each -> each.isIsolated = !each.isIsolated);
            case EMPTY -> empty(host);
            case EMPTY_SEVERAL -> several.forEach(Mistakes::empty);
            case LOSE_VOLUME -> mix(host, files.empty());
            case REVERT -> replaceData(host, backupOf(host));
            case REVERT_VOLUME -> mix(host, backupOf(host));
            case REVERT_SEVERAL -> several.forEach(each -> replaceData(each, backupOf(each)));
            case SWAP -> swap(host, other);
            case COPY_FROM_OTHER -> replaceData(host, backupOf(world.pick(namesakes(host))));
            case RUN_ALONE -> runAlone(host, random.nextBoolean(), world.pick(List.of(Services.Use.values())));
            case WRONG_LINE -> editLines(host, withStranger(cluster, host));
            case OTHER_LINES -> editLines(host, other.files.lines);
            case STALE_DNS ->
                cluster.hosts().stream()
                        .filter(each -> each != host && random.nextInt(4) > 0)
                        .forEach(each -> each.staleNames.put(host.name, world.pick(namesakes(host)).address));
            case NEW_ADDRESS -> move(cluster, host);
            case POWER_LOSS -> several.forEach(each -> each.crash(CrashStyle.LOST));
            case HASTY_RECOVERY -> recoverHastily(several);
            case REMOVE_MEMBER -> remove(cluster, several);
            case REVERT_MEMBER_CHANGE -> revertMemberChange(cluster, several);
            case BLOCK_QUARANTINE -> several.forEach(this::blockQuarantine);
            case REHEARSAL -> {
                if (files.lines.membership().isQuorum(files.myid::equals)) {
                    // An earlier mistake has left only its own line, so the later timeline gets a working quorum.
                    world.spared.clear();
                }
                rehearse(host);
            }
            case SLOW_PEERS -> restartBesideSlowPeers(host);
            case REVERT_WITH_MEMORY -> revertWithMemory(host, random.nextLong(8 * IdentityWorld.SECOND));
            case COLD_BACKUP -> restoreColdBackup(several);
            case RECOVER_OBSERVERS -> recoverObservers(cluster);
        }
        if (kind == Kind.STALE_DNS) {
            host.restart();
        }
    }

    private void blockQuarantine(SimHost host) {
        if (host.files.data.hasRoot() && random.nextInt(4) == 0) {
            host.files.data.veto = "";
        } else {
            host.files.volumes.obstacle = world.pick(List.of(SimVolumes.Obstacle.values()));
        }
    }

    private void mix(SimHost host, SimDirectory other) {
        SimDirectory own = host.files.data;
        replaceData(host, random.nextBoolean() ? own.withJournalOf(other) : other.withJournalOf(own));
    }

    private void swap(SimHost host, SimHost other) {
        SimDirectory own = host.files.data;
        other.stop(CrashStyle.KEPT);
        replaceData(host, other.files.data);
        replaceData(other, own);
    }

    /** Returns the other machines with the same number, or else all. */
    private List<SimHost> namesakes(SimHost host) {
        List<SimHost> found = world.hosts.stream()
                .filter(each -> each != host && each.number.equals(host.number))
                .toList();
        return found.isEmpty() ? world.hosts : found;
    }

    private ServerList withStranger(Deployment cluster, SimHost host) {
        SimHost replaced = world.pick(cluster.hosts());
        SimHost stranger = world.pick(namesakes(replaced));
        return Deployment.linesOf(cluster.hosts().stream()
                .map(each -> each != host && each.number.equals(stranger.number) ? stranger : each)
                .toList());
    }

    /** A server cannot listen at the address of another machine, so its own line stays. */
    private static void editLines(SimHost host, ServerList lines) {
        host.files.lines = lines.withServers(
                Stream.concat(lines.servers().stream(), Deployment.linesOf(List.of(host)).servers().stream())
                        .toList());
        host.restart();
    }

    /** Runs an empty machine by itself, uses it, and gives it its lines again. */
    void runAlone(SimHost host, boolean hasOwnLine, Services.Use use) {
        ServerList lines = host.files.lines;
        host.files.lines = hasOwnLine ? Deployment.linesOf(List.of(host)) : ServerList.EMPTY;
        empty(host);
        world.passUntil(3 * IdentityWorld.SECOND, host::isServing);
        if (use == Services.Use.HOLDS_DATA) {
            world.checker.write(host);
        } else if (use == Services.Use.EMPTY) {
            OneWrite.send(
                    host,
                    new Request.Multi(List.of(
                            SimRequests.create("/probe", "", CreateMode.PERSISTENT), SimRequests.delete("/probe"))),
                    zxid -> world.count("probe znode"));
        }
        world.pass(IdentityWorld.SECOND);
        host.files.lines = lines;
        host.restart();
    }

    /** The others keep the old record, or have none until the server is ready. */
    private void move(Deployment cluster, SimHost host) {
        host.stop(CrashStyle.LOST);
        host.isNameWithdrawn = random.nextBoolean();
        cluster.hosts().stream()
                .filter(each -> each != host)
                .forEach(each -> each.staleNames.put(host.name, host.address));
        host.address = world.newAddress();
        replaceData(host, random.nextBoolean() ? host.files.data : host.files.empty());
    }

    /** Removes machines with a command, and leaves them running with their files. Later reverts then cross a membership change. */
    private void remove(Deployment cluster, List<SimHost> leaving) {
        List<SimHost> rest =
                cluster.hosts().stream().filter(each -> !leaving.contains(each)).toList();
        rest.stream()
                .filter(each -> each.isServing() && !isInSparedCluster(cluster, each))
                .findFirst()
                .ifPresent(asked -> asked.changeMembers(Deployment.linesOf(rest), outcome -> {}));
    }

    /** Changes the members, and restores some earlier disks behind a partition. These may then change their members too. */
    private void revertMemberChange(Deployment cluster, List<SimHost> restored) {
        for (int changes = random.nextInt(1, 3); changes > 0; changes--) {
            restored.forEach(this::backUp);
            chooseMembers(cluster, cluster.hosts(), restored);
        }
        for (SimHost host : restored) {
            host.isIsolated = true;
            replaceData(host, backupOf(host));
        }
        world.pass(3 * IdentityWorld.SECOND);
        if (random.nextBoolean()) {
            chooseMembers(
                    cluster,
                    restored,
                    cluster.hosts().stream()
                            .filter(each -> !restored.contains(each))
                            .toList());
        }
        cluster.hosts().stream().filter(SimHost::isServing).forEach(world.checker::write);
        world.pass(IdentityWorld.SECOND);
        if (cluster.hosts().stream()
                        .filter(SimHost::isServing)
                        .map(each -> each.isIsolated)
                        .distinct()
                        .count()
                == 2) {
            world.count("two quorums");
        }
        restored.forEach(host -> host.isIsolated = false);
        // Longer than the checker allows a fork, so that no remedy can hide one.
        world.pass(random.nextBoolean() ? 0 : 15 * IdentityWorld.SECOND);
    }

    /** Asks one of some machines for random members, which probably lack the unwanted machines. */
    private void chooseMembers(Deployment cluster, List<SimHost> askable, List<SimHost> unwanted) {
        List<SimHost> wanted = cluster.hosts().stream()
                .filter(each -> world.spared.contains(each) || (random.nextInt(4) == 0) == unwanted.contains(each))
                .toList();
        askable.stream()
                .filter(each -> each.isServing() && !wanted.isEmpty() && !isInSparedCluster(cluster, each))
                .findFirst()
                .ifPresent(asked -> asked.changeMembers(Deployment.linesOf(wanted), outcome -> {}));
        world.pass(3 * IdentityWorld.SECOND);
    }

    /** A machine of the other deployment can have become a real member. Its command would rightly remove the spared servers. */
    private boolean isInSparedCluster(Deployment cluster, SimHost host) {
        return host.links != null
                && host.links.peers().stream()
                        .anyMatch(peer ->
                                world.spared.contains(peer) && !cluster.hosts().contains(peer));
    }

    /** Recovers on several machines at once, and fences none of the others. */
    private void recoverHastily(List<SimHost> several) {
        if (world.spared.isEmpty()) {
            several.get(0).isIsolated = true;
            world.pass(5 * IdentityWorld.SECOND);
            several.forEach(Remedies::recover);
            world.pass(11 * IdentityWorld.SECOND);
            several.forEach(Remedies::recover);
            world.pass(IdentityWorld.SECOND);
            several.get(0).isIsolated = false;
        }
    }

    /** Recovers on a machine that reaches no other, and then connects it again. The other servers may have kept their quorum. */
    void rehearse(SimHost host) {
        List<SimHost> isolated =
                world.hosts.stream().filter(each -> each.isIsolated).toList();
        world.hosts.forEach(each -> each.isIsolated = each == host);
        SimDirectory before = host.files.data;
        world.passUntil(25 * IdentityWorld.SECOND, () -> host.files.data != before || Remedies.recover(host));
        world.pass(IdentityWorld.SECOND);
        world.hosts.forEach(each -> each.isIsolated = isolated.contains(each));
    }

    private void writeAndPass(long nanos) {
        world.pass(nanos / 2);
        world.hosts.stream().filter(SimHost::isServing).forEach(world.checker::write);
        world.pass(nanos - nanos / 2);
    }

    private void restartBesideSlowPeers(SimHost host) {
        host.stop(CrashStyle.KEPT);
        world.pass(IdentityWorld.SECOND);
        host.inboundDelayNanos = random.nextLong(4 * IdentityWorld.SECOND);
        host.start();
        writeAndPass(8 * IdentityWorld.SECOND);
        host.inboundDelayNanos = 0;
        // An open connection keeps its delay.
        host.restart();
    }

    /** Reverts a virtual machine to a snapshot with memory, from before a reboot. */
    void revertWithMemory(SimHost host, long nanos) {
        NodeRun run = host.run;
        if (run != null
                && !run.isStopping()
                && host.identity() != null
                && host.replica() != null
                && mayBeRestored(host)) {
            Runnable revert = host.rebootAfterSnapshot(nanos);
            writeAndPass(nanos);
            revert.run();
        }
    }

    /** Stops, copies and starts each machine in turn, and then restores all copies. */
    private void restoreColdBackup(List<SimHost> hosts) {
        Map<SimHost, SimDirectory> copies = new LinkedHashMap<>();
        for (SimHost host : hosts) {
            if (host.replica() != null && mayBeRestored(host)) {
                host.stop(CrashStyle.KEPT);
                copies.put(host, host.files.data.copy());
                host.start();
                writeAndPass(3 * IdentityWorld.SECOND);
            }
        }
        copies.keySet().forEach(host -> host.stop(CrashStyle.KEPT));
        copies.forEach(Mistakes::replaceData);
    }

    /** Makes the last machines observers. The site of the voters goes dark, and returns after the observers were recovered as voters. */
    private void recoverObservers(Deployment cluster) {
        int size = cluster.hosts().size();
        SimHost first = cluster.host(1);
        if (size < 2 || !world.spared.isEmpty() || !first.isServing()) {
            return;
        }
        List<SimHost> voters = cluster.hosts().subList(0, size - size / 2);
        List<SimHost> observers = cluster.hosts().subList(voters.size(), size);
        ServerList secondSite = Deployment.linesOf(observers);
        first.changeMembers(
                ServerList.parse(Deployment.linesOf(voters).text() + "\n"
                        + secondSite.text().replace("participant", "observer")),
                outcome -> {});
        writeAndPass(4 * IdentityWorld.SECOND);
        voters.forEach(host -> host.stop(CrashStyle.LOST));
        observers.forEach(host -> editLines(host, secondSite));
        SimHost survivor = observers.get(0);
        SimDirectory before = survivor.files.data;
        world.passUntil(25 * IdentityWorld.SECOND, () -> survivor.files.data != before || Remedies.recover(survivor));
        writeAndPass(6 * IdentityWorld.SECOND);
        voters.forEach(SimHost::start);
    }
}
