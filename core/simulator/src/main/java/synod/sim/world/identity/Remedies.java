package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import synod.replica.identity.IdentityStatus;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.identity.RecoveryPreview;
import synod.replica.identity.Renumbering;
import synod.replica.identity.ServerIdentity;
import synod.replica.identity.data.DataCheck;
import synod.replica.identity.data.StopMark;
import synod.replica.log.UnusableStateException;
import synod.replica.paxos.PaxosReplica;
import synod.sim.disk.CrashStyle;
import synod.sim.host.ViolationException;

/** An operator who does only what the servers of a cluster advise. That must lead to a healthy cluster. */
final class Remedies {
    private static final int MAX_ROUNDS = 60;
    private static final long ROUND_NANOS = 6 * IdentityWorld.SECOND;

    /** The longest waits of a server are shorter than this many rounds. */
    private static final int MAX_IDLE_ROUNDS = 7;

    private final IdentityWorld world;
    private final Deployment cluster;

    /** The last round in which a machine has named a remedy. An operator acts on advice that stays or returns. */
    private final Map<String, Integer> advised = new TreeMap<>();

    /** The machines whose stop the operator has ended once. */
    private final Set<String> resumed = new TreeSet<>();

    private boolean haveAllServed;

    Remedies(IdentityWorld world, Deployment cluster) {
        this.world = world;
        this.cluster = cluster;
    }

    /** Follows the advice of all clusters until each machine serves and votes. */
    static void apply(IdentityWorld world, List<Deployment> clusters) {
        List<Remedies> operators =
                clusters.stream().map(each -> new Remedies(world, each)).toList();
        int idleRounds = 0;
        for (int round = 0;
                !world.passUntil(
                        round == 0 ? 0 : ROUND_NANOS, () -> clusters.stream().allMatch(Deployment::isHealthy));
                round++) {
            idleRounds++;
            for (Remedies operator : operators) {
                idleRounds = operator.act(round) ? 0 : idleRounds;
            }
            if (idleRounds >= MAX_IDLE_ROUNDS && operators.stream().anyMatch(Remedies::awaitDrasticAdvice)) {
                idleRounds = 0;
            }
            if (round > MAX_ROUNDS || idleRounds > MAX_IDLE_ROUNDS) {
                throw new ViolationException((idleRounds > MAX_IDLE_ROUNDS
                                ? "no server names a remedy that the operator can apply"
                                : "the remedies do not work")
                        + world.describe());
            }
        }
    }

    private boolean act(int round) {
        if (cluster.isHealthy()) {
            return false;
        }
        boolean isLasting = haveAllServed;
        haveAllServed = cluster.hosts().stream()
                .allMatch(host -> host.isServing() && host.status().remedy() == Remedy.NONE);
        if (haveAllServed) {
            // Nothing has failed, but edited files are in force, or the log of a server names a peer that it refuses.
            return correctLines()
                    || addMembers()
                    || wipe(cluster.hosts().stream()
                            .filter(host ->
                                    isLasting && (isRefused(host) || refusesStart(host, "do that with either one")))
                            .limit(1)
                            .toList());
        }
        List<SimHost> lasting = new ArrayList<>(
                cluster.hosts().stream().filter(host -> isRepeated(host, round)).toList());
        Collections.rotate(lasting, world.random.nextInt(cluster.hosts().size()));
        for (SimHost host : lasting) {
            Remedy remedy = host.status().remedy();
            if (host.refusal != null ? replaceRefusedData(host) : follow(remedy, host)) {
                world.trace("OPERATOR has followed the advice of " + host + ": " + remedy);
                world.count("remedy: "
                        + (remedy == Remedy.NONE
                                ? "refused data"
                                : remedy.name().toLowerCase(Locale.ROOT).replace('_', ' ')));
                return true;
            }
        }
        return false;
    }

    private boolean isRepeated(SimHost host, int round) {
        Integer last = advised.put(host.name + " " + host.status().remedy(), round);
        return last != null && round - last <= 2;
    }

    private boolean follow(Remedy remedy, SimHost host) {
        return switch (remedy) {
            case NONE, CHECK_VOTERS, FIND_DATA, AWAIT_COPIES, UPGRADE_PEERS, FINISH_UPGRADE -> false;
            case INVESTIGATE -> isSoleVoterWithGap(host) && recover(host);
            case START_VOTERS, COMPARE_SEEDS -> correctLines();
            case CORRECT_LINES -> correctLines() || wipe(namesakesOf(host)) || restartIfMisled(host);
            case START_OR_RECOVER -> correctLines() || recoverAnywhere(host);
            case RECOVER -> recoverAnywhere(host);
            case ADD_MEMBER ->
                correctLines()
                        || emptyRefusedNewcomers()
                        || addMembers()
                        || ((host.ensembleId() != 0 || host.status().state() == State.BOOTSTRAPPING)
                                && wipe(List.of(host)));
            case FIND_CLUSTER ->
                correctLines()
                        || addMembers()
                        || (cluster.hosts().stream().allMatch(Remedies::hasNoData) && wipe(cluster.hosts()));
            case CHECK_LINKS -> correctLines() || wipe(namesakesOf(host));
            case REJOIN ->
                correctLines()
                        || wipe(namesakesOf(host))
                        || wipe(cluster.hosts().stream()
                                .filter(each -> each.status().remedy() == remedy)
                                .toList());
            case CHOOSE_CLUSTER, CHOOSE_SIDE, CHOOSE_TIMELINE -> correctLines() || chooseCluster();
            case JOIN_TIMELINE ->
                correctLines()
                        || ((cluster.hosts().stream().anyMatch(SimHost::isServing) || !resumed.add(host.name))
                                ? wipe(List.of(host))
                                : resumeSuperseded(host));
            case RENEW_CONSENT ->
                correctLines() || (obstacleOf(host).contains("a quorum works") ? wipe(List.of(host)) : keepOnly(host));
        };
    }

    /** A reverted volume can leave a gap between snapshot and journal. The log of the server names it, and only the last resort is left. */
    private boolean isSoleVoterWithGap(SimHost host) {
        PaxosReplica node = host.replica();
        return node != null
                && !world.isIntact
                && node.membership().isQuorum(host.number::equals)
                && node.log().intactUpTo() < node.log().highestSlot();
    }

    /** The later timeline is gone, or belongs to another deployment. */
    private boolean resumeSuperseded(SimHost host) {
        host.files.volumes.moveAway(StopMark.SUPERSEDED.file());
        host.restart();
        return true;
    }

    /** Confirms the recovery of a suspended server. */
    private boolean keepOnly(SimHost host) {
        return wipe(cluster.hosts().stream()
                        .filter(each -> each != host && each.ensembleId() != 0)
                        .toList())
                || recover(host);
    }

    /** Waits while a server advises only checks. It names a drastic step after two or three minutes. */
    private boolean awaitDrasticAdvice() {
        List<SimHost> waiting = cluster.hosts().stream().filter(this::waits).toList();
        return !waiting.isEmpty()
                && world.passUntil(
                        200 * IdentityWorld.SECOND, () -> !waiting.stream().allMatch(this::waits));
    }

    private boolean waits(SimHost host) {
        return advisesOnlyChecks(host.status()) || refusesStart(host, "keeps its vote");
    }

    private static boolean advisesOnlyChecks(IdentityStatus status) {
        return switch (status.remedy()) {
            case CHECK_LINKS, CHECK_VOTERS, FIND_DATA -> true;
            case START_VOTERS -> status.state() != State.BOOTSTRAPPING && status.state() != State.PROBING;
            default -> false;
        };
    }

    /** Corrects the DNS and the files. Returns false if all were right. */
    private boolean correctLines() {
        boolean hasChanged = false;
        for (SimHost host : cluster.hosts()) {
            hasChanged |= host.isNameWithdrawn || !host.staleNames.isEmpty();
            host.isNameWithdrawn = false;
            host.staleNames.clear();
            if (host.hasWrongAddress || !host.files.lines.equals(cluster.lines())) {
                host.files.lines = cluster.lines();
                host.restart();
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    /** Restarts a server that refuses its peers on the word of another deployment. */
    private boolean restartIfMisled(SimHost host) {
        String reason = host.status().reason();
        boolean isMisled = reason.contains("another deployment, restart this server")
                && cluster.hosts().stream().noneMatch(own -> reason.contains("the ensemble at " + own.name + ":"));
        if (isMisled) {
            host.restart();
        }
        return isMisled;
    }

    /** Returns the machines of other deployments that hold the number of a refused server. The logs of its peers have their addresses. */
    private List<SimHost> namesakesOf(SimHost refused) {
        if (!refused.status().reason().contains("stop one of the two")) {
            return List.of();
        }
        return cluster.hosts().stream()
                .flatMap(host -> host.links == null ? Stream.empty() : host.links.peers().stream())
                .filter(peer -> !cluster.hosts().contains(peer) && peer.files.myid.equals(refused.number))
                .distinct()
                .toList();
    }

    private boolean emptyRefusedNewcomers() {
        boolean isAdvised = cluster.hosts().stream().anyMatch(host -> host.refusesNewcomer && host.isServing());
        cluster.hosts().forEach(host -> host.refusesNewcomer = false);
        return isAdvised
                && wipe(cluster.hosts().stream()
                        .filter(host -> host.status().state() == State.NON_MEMBER && host.ensembleId() != 0)
                        .toList());
    }

    private boolean addMembers() {
        for (SimHost host : cluster.hosts()) {
            PaxosReplica node = host.replica();
            if (node != null
                    && host.isServing()
                    && node.isVoting()
                    && !node.members().servers().equals(cluster.lines())) {
                if (isInOtherCluster(host)) {
                    // The preview of the command would show that it removes the servers of another deployment.
                    return wipe(cluster.hosts().stream()
                            .filter(each -> each.ensembleId() == host.ensembleId())
                            .toList());
                }
                host.changeMembers(cluster.lines(), outcome -> {});
                return true;
            }
        }
        return false;
    }

    private boolean isInOtherCluster(SimHost host) {
        return host.links != null
                && !cluster.hosts().containsAll(host.links.peers())
                && Collections.disjoint(world.spared, cluster.hosts());
    }

    private boolean isRefused(SimHost host) {
        return !world.spared.contains(host)
                && cluster.hosts().stream()
                        .map(SimHost::identity)
                        .anyMatch(other -> other != null && other.links().refusalOf(host.number) != null);
    }

    /** Returns true if a peer has met a copy of this server, and the refusal has an advice. */
    private boolean refusesStart(SimHost host, String advice) {
        ServerIdentity identity = host.identity();
        return identity != null
                && !world.spared.contains(host)
                && cluster.hosts().stream()
                        .map(peer -> identity.links().refusalOf(peer.number))
                        .anyMatch(refusal -> refusal != null && refusal.contains(advice));
    }

    private boolean chooseCluster() {
        SimHost kept = Collections.max(
                cluster.hosts(),
                Comparator.comparing(SimHost::isServing)
                        .thenComparing(host -> host.ensembleId() != 0 || host.probe != null)
                        .thenComparing(host -> host.files.data.shown.cardinality()));
        List<SimHost> keptSide = cluster.hosts().stream()
                .filter(host -> host == kept || leads(host, kept) || (host.isServing() && !namesAsDiverged(kept, host)))
                .toList();
        return wipe(cluster.hosts().stream()
                .filter(host -> host != kept
                        && (host.probe != null
                                || (host.ensembleId() != 0 && host.ensembleId() != kept.ensembleId())
                                || keptSide.stream()
                                        .anyMatch(
                                                other -> namesAsDiverged(other, host) || namesAsDiverged(host, other))))
                .toList());
    }

    private static boolean leads(SimHost host, SimHost follower) {
        return follower.isServing()
                && host.ensembleId() == follower.ensembleId()
                && host.number.value() == follower.leaderBallot.node();
    }

    private static boolean namesAsDiverged(SimHost host, SimHost other) {
        PaxosReplica node = host.replica();
        ServerIdentity identity = host.identity();
        boolean isCopy = identity != null
                && host.ensembleId() == other.ensembleId()
                && identity.foreignVoters().contains(other.files.myid);
        return isCopy || (node != null && node.divergedPeers().contains(other.files.myid));
    }

    private boolean wipe(List<SimHost> hosts) {
        hosts.forEach(host -> world.checker.onStopping(host, "it is advised to give up its data"));
        hosts.stream()
                .filter(host -> host.status().reason().contains(Renumbering.STATE.path()))
                .forEach(host -> host.files.volumes.moveAway(Renumbering.STATE));
        hosts.forEach(Mistakes::empty);
        return !hosts.isEmpty();
    }

    /** The preview names the server to use instead, and demands that the unreachable ones are wiped. */
    private boolean recoverAnywhere(SimHost advising) {
        if (cluster.hosts().stream().allMatch(Remedies::hasNoData)) {
            return wipe(cluster.hosts());
        }
        // A server with less data only names one of the others.
        List<String> obstacles = cluster.hosts().stream()
                .map(Remedies::obstacleOf)
                .filter(obstacle -> !obstacle.contains("has more of the data"))
                .toList();
        if (!obstacles.isEmpty()
                && obstacles.stream().allMatch(obstacle -> obstacle.contains("synod recover inspect"))) {
            return recoverOffline(advising);
        }
        if (!recover(advising)
                && cluster.hosts().stream()
                        .filter(host -> host.ensembleId() == advising.ensembleId())
                        .noneMatch(Remedies::recover)) {
            return false;
        }
        wipe(cluster.hosts().stream().filter(host -> !host.isUp()).toList());
        return true;
    }

    private static boolean hasNoData(SimHost host) {
        return obstacleOf(host).equals(RecoveryPreview.NO_DATA);
    }

    private static String obstacleOf(SimHost host) {
        ServerIdentity identity = host.identity();
        RecoveryPreview preview = identity == null ? null : identity.previewRecovery();
        return preview == null ? "" : Objects.requireNonNullElse(preview.obstacle(), "");
    }

    /** Runs {@code synod recover quorum}. Returns false if the server refuses, or must wait. */
    static boolean recover(SimHost host) {
        ServerIdentity identity = host.identity();
        RecoveryPreview preview = identity == null ? null : identity.previewRecovery();
        if (identity == null || preview == null) {
            return false;
        }
        if (preview.obstacle() != null) {
            host.world.trace(host + " refuses synod recover: " + preview.obstacle() + " " + preview.copies());
            return false;
        }
        String code = host.world.waivesMirrors
                ? Objects.requireNonNullElse(preview.codeWithoutMirrors(), preview.code())
                : preview.code();
        Objects.requireNonNull(host.run)
                .server
                .toNode(node -> host.world.trace(host + " answers synod recover with " + identity.recover(code)));
        return preview.waitMillis() == 0;
    }

    /** The data is lost for good. But if no other machine has any, the offline recovery makes a seed from it. */
    private boolean replaceRefusedData(SimHost host) {
        if (cluster.hosts().stream().anyMatch(SimHost::isUp)
                || host.files.data.writer == null
                || DataCheck.of(host.files.data.facts()) != null) {
            return wipe(List.of(host));
        }
        return recoverOffline(host);
    }

    private boolean recoverOffline(SimHost host) {
        host.stop(CrashStyle.KEPT);
        SimDirectory seed;
        try {
            seed = host.files.seedOf(host.files.read());
        } catch (UnusableStateException e) {
            world.trace("the offline recovery refuses the disk of " + host + ": " + e.getMessage());
            return wipe(List.of(host));
        }
        correctLines();
        cluster.hosts().forEach(each -> Mistakes.replaceData(each, seed.copy()));
        return true;
    }
}
