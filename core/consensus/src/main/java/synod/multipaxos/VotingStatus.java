package synod.multipaxos;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.paxos.Ballot;

/**
 * Tracks whether this replica may vote. A replica may vote after the ensemble is formed, or after it has recovered its
 * promises. Also answers other replicas that bootstrap or recover.
 */
final class VotingStatus {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final TickRandom random;
    private final IdentityStore identityStore;
    private final Acceptor acceptor;
    private final Learner learner;
    private final Restored restored;
    private final OldCopy oldCopy = new OldCopy();
    private @Nullable Bootstrap bootstrap;
    private @Nullable Recovery recovery;

    /** Null if a founding needs all voters. */
    private final @Nullable QuorumFounding quorumFounding;

    private final boolean isFoundingForbidden;

    /** True from the formation of the ensemble until {@link #hasBecomeReady} reports it. */
    private boolean isJustFormed;

    /** The newest membership that another voter has reported, or null. */
    private @Nullable ChosenMembership reported;

    /** Slot of the last membership that {@link #storeMembership} has handled. */
    private long storedSlot;

    /** Slot of the last membership that is known not to need the earlier voters. */
    private long completeSlot;

    VotingStatus(
            MembershipIndex members,
            PaxosSettings settings,
            TickRandom random,
            IdentityStore identityStore,
            Acceptor acceptor,
            Learner learner,
            Restored restored,
            Hosting.Founding founding) {
        this.members = members;
        this.settings = settings;
        this.random = random;
        this.identityStore = identityStore;
        this.acceptor = acceptor;
        this.learner = learner;
        this.restored = restored;
        this.quorumFounding = founding == Hosting.Founding.BY_QUORUM ? new QuorumFounding(members) : null;
        this.isFoundingForbidden = founding == Hosting.Founding.FORBIDDEN;
    }

    /**
     * Returns the identity under a new membership.
     *
     * @throws DiskReplacedException if this disk has voted, and the membership has a later disk for its number
     */
    private ReplicaIdentity joined(ReplicaIdentity identity, ChosenMembership membership) {
        NodeId self = members.self();
        long own = identity.generations().of(self);
        long listed = membership.generations().of(self);
        NodeNumbers known = Generations.ofVoters(identity.generations(), membership.membership())
                .with(self, own)
                .max(membership.generations());
        ReplicaIdentity next = identity.withMembership(membership).withGenerations(known);
        if (listed > own) {
            boolean isNamed = membership.diskIds().of(self) == identity.diskId();
            // The voter was added while it was not connected. Any disk may recover for it, also that of a former voter.
            boolean hasNoDisk = membership.diskIds().of(self) == 0 && Generations.isFirst(listed);
            if (identity.isVoting() && !isNamed && !hasNoDisk && !oldCopy.isOld()) {
                throw new DiskReplacedException(self);
            }
            return next.withVoting(isNamed);
        }
        // This voter has recovered during the change. The new voters must write down its generation too.
        boolean isUnknown = members.isVoter() && listed < own && !Objects.equals(identity.voters(), next.voters());
        return isUnknown && members.canRecover() ? next.withVoting(false) : next;
    }

    /** Notes that another node runs. */
    void onReached(NodeId node) {
        if (quorumFounding != null) {
            quorumFounding.onReached(node);
        }
    }

    boolean isVoting() {
        return isIntactVoter() && !oldCopy.isOld();
    }

    OldCopy oldCopy() {
        return oldCopy;
    }

    /** Returns true if this replica may answer another candidate. */
    boolean mayPromise() {
        return isVoting() || (members.isVoter() && oldCopy.mayPromise());
    }

    /** Returns true if this replica may accept the values of a leader, and grant it a lease. */
    boolean votesFor(Ballot leader) {
        return isVoting() || (members.isVoter() && oldCopy.follows(leader));
    }

    /** Returns true once, after the host has revealed this replica as an old copy. What an earlier recovery has found is outdated too. */
    boolean hasJustLostVote(long now) {
        boolean isNew = oldCopy.begin(isIntactVoter());
        if (isNew && members.isVoter() && identityStore.identity().isFormed()) {
            startRecovery(now);
        }
        return isNew;
    }

    private boolean isIntactVoter() {
        return members.isVoter() && identityStore.identity().isVoting();
    }

    /** Gives an old copy its vote back after an election by all voters. One that is no voter needs only the newest members. */
    void reviewOldCopy(@Nullable Lineage lineage, boolean isLeaderWorking, Effects<Message, Record, Value> out) {
        if (members.isVoter() && oldCopy.hasCaughtUp(lineage, learner.chosenUpTo())) {
            oldCopy.end();
            recovery = null;
            identityStore.save(identityStore.identity().withVoting(true), out);
            out.note(new LineageNote.OldCopyContinues(learner.chosenUpTo()));
        } else if (!members.isVoter() && isLeaderWorking && learner.missingSlots() == 0) {
            oldCopy.end();
        }
    }

    /** Returns true if this replica may start an election, and vote for its own ballot. */
    boolean mayLead() {
        return mayPromise() || (recovery != null && recovery.mustLead());
    }

    /** Returns the disk id of each current voter when it became a voter. */
    NodeNumbers diskIds() {
        ReplicaIdentity identity = identityStore.identity();
        ChosenMembership membership = identity.membership();
        return membership == null ? identity.diskIds() : membership.diskIds();
    }

    /** Returns the newer one of a delivered membership and of those that other voters have reported. */
    @Nullable
    ChosenMembership newest(@Nullable ChosenMembership delivered) {
        if (reported == null || (delivered != null && delivered.slot() >= reported.slot())) {
            return delivered;
        }
        return reported;
    }

    /**
     * Stores a new membership, and decides whether this replica votes in it. A new voter votes if the membership names its
     * disk. Any other disk has lost what its voter promised, and has to recover. A recovery starts again, because it must ask
     * the new voters.
     */
    void onMembership(long now, ChosenMembership membership, Effects<Message, Record, Value> out) {
        ReplicaIdentity next = joined(identityStore.identity(), membership);
        // A crash must not keep the membership and lose the fact that the slots up to it are chosen.
        storeMembership(out);
        identityStore.save(next, out);
        recovery = null;
        if (members.isVoter() && identityStore.identity().isFormed() && !isVoting()) {
            startRecovery(now);
        }
    }

    /**
     * Records that all slots up to the membership are chosen, as soon as this replica has them. It can know the membership
     * earlier, from the report of another voter. The message waits for the disk, so all of this is durable when it arrives.
     */
    void storeMembership(Effects<Message, Record, Value> out) {
        if (storedSlot < members.slot() && learner.chosenUpTo() >= members.slot()) {
            storedSlot = members.slot();
            out.persist(learner.watermarkRecord());
            out.send(members.self(), new Message.MembershipStored(storedSlot));
        }
    }

    /** Sends the newest generations to a voter whose disk was replaced, so that it stops. */
    void reportIfReplaced(NodeId voter, NodeNumbers theirs, NodeNumbers newest, Effects<Message, Record, Value> out) {
        if (theirs.of(voter) < newest.of(voter)) {
            ReplicaIdentity identity = identityStore.identity();
            out.send(voter, new Message.IdentityReply(identity.diskIds(), newest, identity.membership()));
        }
    }

    /**
     * Sends the newest membership to a server that is not in it. It gets no values, and may have missed its removal. The report ends its
     * vote, so it waits until the change is complete. Before that, the earlier voters may have to choose it again.
     */
    void reportMembers(NodeId to, Effects<Message, Record, Value> out) {
        if (completeSlot >= members.slot()) {
            sendIdentity(to, 0, out);
        }
    }

    /** Notes that a quorum of the voters of a membership has it on disk, with all slots up to it. */
    void onComplete(long membershipSlot) {
        completeSlot = Math.max(completeSlot, membershipSlot);
    }

    long deadline() {
        long due = bootstrap == null ? Long.MAX_VALUE : bootstrap.deadline();
        return recovery == null ? due : Math.min(due, recovery.deadline());
    }

    /** Decides after a start whether this replica has to bootstrap or to recover. */
    void begin(long now, Effects<Message, Record, Value> out) {
        ReplicaIdentity identity = identityStore.identity();
        if (identity.diskId() == 0) {
            identity = identity.withDiskId(Bootstrap.newDiskId(random));
        }
        ChosenMembership chosen = members.chosen();
        if (chosen != null
                && (identity.membership() == null || identity.membership().slot() < chosen.slot())) {
            // The membership came with a snapshot.
            identity = joined(identity, chosen);
            // A journal that knows no ensemble is older than that snapshot, and lacks the promises since.
            identity = identity.withVoting(identity.isVoting() && identity.isFormed());
        }
        // Write the identity even if the disk id is not new: a replica that has lost its vote must record this first.
        identityStore.save(identity, out);
        if (members.isAlone() && isVoting()) {
            // No other node can ever have led, so this node has granted no lease.
            acceptor.skipStartupWait();
        }
        if (isVoting() || (!members.isVoter() && identity.isFormed())) {
            return;
        }
        boolean hasLostPromisesAlone = restored.damage() == Damage.RECORDS && members.isAlone();
        if (members.isVoter() && (identity.isFormed() || hasLostPromisesAlone)) {
            startRecovery(now);
        } else {
            Bootstrap begun =
                    new Bootstrap(members, settings, random, identityStore, quorumFounding, restored.seed(), now);
            if (isFoundingForbidden) {
                begun.forbidFounding();
            }
            bootstrap = begun;
            onOutcome(now, begun.formIfComplete(out), out);
        }
    }

    void onTick(long now, Effects<Message, Record, Value> out) {
        if (bootstrap != null) {
            onOutcome(now, bootstrap.onTick(now, out), out);
        }
        if (recovery != null) {
            recovery.onTick(now, out);
        }
    }

    private void onOutcome(long now, Bootstrap.Outcome outcome, Effects<Message, Record, Value> out) {
        switch (outcome) {
            case WAIT -> {}
            case WRONG_SEED -> out.note(new ConsensusNote.SeedRejected());
            case LOST_DISK -> {
                bootstrap = null;
                startRecovery(now);
            }
            case FORMED -> {
                bootstrap = null;
                isJustFormed = true;
                if (oldCopy.isOld() && members.isVoter()) {
                    // The copy is from before the bootstrap, in which its disk id has got a vote.
                    startRecovery(now);
                }
                out.note(new ConsensusNote.EnsembleFormed(
                        identityStore.identity().ensembleId()));
                if (restored.isBlank() || members.isAlone()) {
                    // The disk was empty at this start, and no ensemble existed before. So no previous incarnation has
                    // granted a lease.
                    acceptor.skipStartupWait();
                }
            }
        }
    }

    /**
     * Returns true if this replica may handle the message now. A replica first has to learn which ensemble it belongs to:
     * the first voters, and whether they started with the same seed. Until then it ignores the log, because chosen slots
     * could not belong to its state.
     *
     * @throws DiskReplacedException if the message shows that a later disk has the number of this voter
     */
    boolean mayHandle(NodeId from, Message message, Effects<Message, Record, Value> out) {
        boolean isFromProposer = message instanceof Message.Heartbeat || message instanceof Message.PreVote;
        if (bootstrap != null && isFromProposer && !members.isVoter(from)) {
            // The configuration may list only former voters, which do not answer.
            out.send(from, new Message.IdentityRequest(0));
        }
        if (!mayLead()) {
            return identityStore.identity().isFormed() || isAboutEnsemble(message);
        }
        long newest = Generations.in(message).of(members.self());
        if (newest <= identityStore.generations().of(members.self())) {
            return true;
        }
        if (oldCopy.mayPromise() && Generations.membershipSlot(newest) <= members.slot()) {
            // The copy is from before a recovery of this voter.
            identityStore.save(
                    identityStore
                            .identity()
                            .withGenerations(identityStore.generations().with(members.self(), newest)),
                    out);
            return true;
        }
        if (Generations.membershipSlot(newest) <= members.slot()) {
            throw new DiskReplacedException(members.self());
        }
        // This number has left and returned. That membership shows whether it has returned with this disk.
        learner.onKnownChosen(Generations.membershipSlot(newest));
        return false;
    }

    private static boolean isAboutEnsemble(Message message) {
        return message instanceof Message.AboutIdentity identity
                && switch (identity) {
                    case Message.BootstrapRequest _,
                            Message.BootstrapReply _,
                            Message.BootstrapDone _,
                            Message.IdentityRequest _,
                            Message.IdentityReply _ -> true;
                    case Message.NewGeneration _, Message.GenerationReply _ -> false;
                };
    }

    private void startRecovery(long now) {
        recovery = new Recovery(members, settings, acceptor, learner, identityStore, now);
    }

    /**
     * Returns true once, after the bootstrap or the recovery is complete. A voter votes from then on.
     *
     * @param isLeading true for an established leader, which has learnt every slot that an earlier ballot can have chosen
     */
    boolean hasBecomeReady(boolean isLeading, Effects<Message, Record, Value> out) {
        if (recovery != null && (recovery.isComplete() || isLeading)) {
            recovery.complete(out);
            oldCopy.end();
            recovery = null;
            return true;
        }
        boolean isReady = isJustFormed;
        isJustFormed = false;
        return isReady;
    }

    // ---- messages

    /**
     * Handles a message about the identity of a replica.
     *
     * @return true if earlier votes of the sender no longer count
     */
    boolean onMessage(long now, NodeId from, Message.AboutIdentity message, Effects<Message, Record, Value> out) {
        onReached(from);
        switch (message) {
            case Message.BootstrapRequest request -> onBootstrapRequest(from, request, out);
            case Message.BootstrapReply reply -> onBootstrapReply(now, from, reply, out);
            case Message.BootstrapDone done -> onBootstrapDone(now, from, done, out);
            case Message.IdentityRequest request -> onIdentityRequest(from, request, out);
            case Message.IdentityReply reply -> onIdentityReply(now, from, reply, out);
            case Message.GenerationReply reply -> onGenerationReply(now, from, reply, out);
            case Message.NewGeneration announced -> {
                return onNewGeneration(from, announced, out);
            }
        }
        return false;
    }

    private void onBootstrapRequest(
            NodeId from, Message.BootstrapRequest message, Effects<Message, Record, Value> out) {
        if (bootstrap != null) {
            bootstrap.onBootstrapRequest(from, message, out);
        } else {
            sendIdentity(from, 0, out);
        }
    }

    private void onBootstrapReply(
            long now, NodeId from, Message.BootstrapReply message, Effects<Message, Record, Value> out) {
        if (bootstrap == null) {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
        } else {
            onOutcome(now, bootstrap.onBootstrapReply(from, message, out), out);
        }
    }

    private void onBootstrapDone(
            long now, NodeId from, Message.BootstrapDone message, Effects<Message, Record, Value> out) {
        if (bootstrap == null) {
            out.note(Ignored.of(IgnoreReason.NOT_RECOVERING));
        } else {
            onOutcome(now, bootstrap.onBootstrapDone(from, message, out), out);
        }
    }

    private void onIdentityRequest(NodeId from, Message.IdentityRequest message, Effects<Message, Record, Value> out) {
        if (bootstrap != null) {
            bootstrap.onIdentityRequest(from, message, out);
        }
        sendIdentity(from, message.founderDiskId(), out);
    }

    /** Sends the disk ids of the ensemble, and the generations if this replica votes. */
    private void sendIdentity(NodeId to, long requestDiskId, Effects<Message, Record, Value> out) {
        ReplicaIdentity identity = identityStore.identity();
        // With a founding by a quorum, any voter may have stood in.
        boolean isFounder = members.slot() == 0
                && (quorumFounding != null
                        || members.self().equals(members.voters().get(0)));
        if (isFounder && identity.isFormed() && requestDiskId != 0) {
            // The founder confirms the disk ids with its current disk id, even if it has lost its promises.
            out.send(to, new Message.BootstrapDone(identity.diskId(), identity.diskIds(), requestDiskId));
        } else if (isVoting()) {
            out.send(to, new Message.IdentityReply(identity.diskIds(), identity.generations(), identity.membership()));
        } else {
            out.note(Ignored.of(IgnoreReason.NOT_VOTING));
        }
    }

    private void onIdentityReply(
            long now, NodeId from, Message.IdentityReply message, Effects<Message, Record, Value> out) {
        ChosenMembership membership = message.membership();
        boolean isJoining = membership != null && !identityStore.identity().isFormed();
        if (membership != null && (isJoining || membership.slot() > members.slot())) {
            adopt(now, message.diskIds(), membership, out);
        } else if (!members.isVoter(from)) {
            out.note(Ignored.of(IgnoreReason.NOT_A_VOTER));
        } else if (recovery != null) {
            recovery.onIdentityReply(now, from, message, out);
        } else if (bootstrap != null) {
            onOutcome(now, bootstrap.onIdentityReply(message, out), out);
        } else {
            out.note(Ignored.of(IgnoreReason.NOT_RECOVERING));
        }
    }

    /** Adopts a newer membership of the ensemble that this replica belongs to, or joins that ensemble. */
    private void adopt(
            long now, NodeNumbers diskIds, ChosenMembership membership, Effects<Message, Record, Value> out) {
        ReplicaIdentity identity = identityStore.identity();
        if (identity.isFormed() && !identity.diskIds().equals(diskIds)) {
            out.note(Ignored.of(IgnoreReason.OTHER_FOUNDER));
            return;
        }
        if (!identity.isFormed() && restored.seed() != 0 && diskIds.of(members.self()) != identity.diskId()) {
            onOutcome(now, Bootstrap.Outcome.WRONG_SEED, out);
            return;
        }
        if (!identity.isFormed()) {
            bootstrap = null;
            identityStore.save(identity.joined(diskIds, membership), out);
            out.note(new ConsensusNote.EnsembleFormed(identityStore.identity().ensembleId()));
            ChosenMembership current = members.chosen();
            if (current != null && current.slot() >= membership.slot()) {
                onMembership(now, current, out);
            }
        }
        reported = membership;
    }

    /** Writes down the new generation of another voter. Returns true if earlier votes of that voter no longer count. */
    private boolean onNewGeneration(NodeId from, Message.NewGeneration message, Effects<Message, Record, Value> out) {
        NodeNumbers known = identityStore.generations();
        if (!isVoting()) {
            out.note(Ignored.of(IgnoreReason.NOT_VOTING));
            return false;
        }
        if (!members.isVoter(from)) {
            out.note(Ignored.of(IgnoreReason.NOT_A_VOTER));
            return false;
        }
        if (message.generation() < known.of(from)) {
            // A later attempt of that voter has reached this node. The voter needs to know that generation.
            out.note(Ignored.of(IgnoreReason.OLD_GENERATION));
            sendIdentity(from, 0, out);
            return false;
        }
        identityStore.save(identityStore.identity().withGenerations(known.with(from, message.generation())), out);
        out.send(
                from,
                new Message.GenerationReply(
                        message.generation(),
                        acceptor.promised(),
                        // The asker may have shared the votes that this node has lost.
                        Math.max(
                                Math.max(acceptor.log().last(), learner.forgotten()),
                                acceptor.earlyVotes().doubtUpTo()),
                        learner.chosenUpTo(),
                        identityStore.generations()));
        return true;
    }

    private void onGenerationReply(
            long now, NodeId from, Message.GenerationReply message, Effects<Message, Record, Value> out) {
        if (recovery == null) {
            out.note(Ignored.of(IgnoreReason.STALE_ANSWER));
        } else if (!members.isVoter(from)) {
            out.note(Ignored.of(IgnoreReason.NOT_A_VOTER));
        } else {
            recovery.onGenerationReply(now, from, message, out);
        }
    }
}
