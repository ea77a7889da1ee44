package synod.replica.members;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Health;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ChangeMode;
import synod.multipaxos.ConsensusNote.ChangeRefusal;
import synod.replica.log.OrderedLog;
import synod.replica.log.PeerPort;
import synod.replica.members.list.InvalidServersException;
import synod.replica.members.list.ServerEdit;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.peer.PeerMessage.MembersAnswer.Verdict;

/**
 * Changes the members when a client or an operator asks this server, or when the configuration files of all voters list other
 * servers.
 *
 * <p>The server that was asked runs a {@link MemberRequest}, and the leader answers its questions. All servers report their
 * progress to each other, so that each of them can show the state of a change.
 *
 * <p>Edited files count as a request only if all connected voters, and a quorum, have the same list, and one file was edited since the
 * last change. So no order of restarts makes two majorities, and an old file never undoes a command. No server removes a silent voter
 * by itself. A request belongs to one version of the list, because it would undo a change that was faster.
 */
public final class MemberChanges {
    /** The end of a change. */
    public enum Outcome {
        /** The members are as wanted, and servers that have left are not needed any more. */
        DONE,
        /** The leader could begin the change. It was only asked to check this. */
        POSSIBLE,
        /** Another change is not complete. */
        IN_PROGRESS,
        /** Another change was faster, so the wanted members are based on an outdated list. */
        CONFLICT,

        /** No quorum of the wanted voters is connected, or one of them did not catch up in time. */
        NO_QUORUM,
        /** The leader did not answer. The change may still happen. */
        UNKNOWN
    }

    /**
     * The last report of another server.
     *
     * @param at the arrival, in monotonic nanoseconds
     */
    public record Report(PeerMessage.Progress progress, long at) {
        /** Returns the version of the server's software. */
        public String release() {
            return text(progress.release());
        }
    }

    /** The event that a change waits for. */
    public enum Awaited {
        /** A new voter has connected and caught up. */
        CATCH_UP,

        /** A quorum of the present voters has chosen the new members. */
        DECISION,

        /** A quorum of the new voters has stored the change. */
        COMPLETION
    }

    /** A change that has begun on any server and has not ended. */
    public record OpenChange(long ageNanos, Awaited awaited) {}

    /** The number of pauses after which the leader tries again to follow the files. */
    private static final int RETRY_PAUSES = 20;

    private final NodeId self;
    private final MemberSettings settings;
    private final PeerPort peers;
    private final OrderedLog log;
    private final ParsedServers parsed = new ParsedServers();
    private final Set<NodeId> linked;
    private final Consumer<Note> notes;
    private final long pauseNanos;
    private final ListedServers listed = new ListedServers();
    private final TreeMap<NodeId, Report> reports = new TreeMap<>();
    private final TreeSet<NodeId> invited = new TreeSet<>();

    /** For each server whose link has ended, the number of reports of the leader that may still be about that process. */
    private final TreeMap<NodeId, Integer> reportsToAwait = new TreeMap<>();

    private final QuestionTokens tokens = new QuestionTokens();
    private final FileNotes fileNotes;
    private final JoiningServers joining;
    private final LeavingServers leaving;
    private final LeaderPriorities priorities;
    private final long versionAtStart;
    private final ServerList serversAtStart;
    private BooleanSupplier hasClients = () -> false;
    private @Nullable MemberRequest request;
    private long askAt;
    private long completeSlot;
    private long changedAt;
    private boolean isRemoved;
    private boolean isHeld;
    private long reviewAt;
    private long strayingSince = Long.MAX_VALUE;
    private long refusedFileUntil;

    /**
     * @param linked the connected servers; changes with the connections
     * @param pauseNanos the time between two questions to the leader
     */
    public MemberChanges(
            NodeId self,
            MemberSettings settings,
            PeerPort peers,
            OrderedLog log,
            Set<NodeId> linked,
            Consumer<Note> notes,
            long pauseNanos,
            long now) {
        this.self = self;
        this.settings = settings;
        this.peers = peers;
        this.log = log;
        this.linked = linked;
        this.notes = notes;
        this.pauseNanos = pauseNanos;
        this.fileNotes = new FileNotes(notes, now);
        this.joining = new JoiningServers(self, peers);
        this.leaving = new LeavingServers(settings);
        this.priorities = new LeaderPriorities(self, settings.priority(), peers, log, this, notes);
        leaving.onMembership(now, log.membershipSlot(), log.deliveredMembership());
        this.versionAtStart = newestVersion();
        this.serversAtStart = ServerList.of(log.membership());
        this.reviewAt = now;
        this.changedAt = now;
        this.refusedFileUntil = now;
        this.isRemoved = isMissing(log.deliveredMembership());
        listed.put(self, ServerList.parse(text(settings.listed())));
    }

    /** Sets the test for the clients that this server must still serve after its removal. */
    public void drainWhile(BooleanSupplier test) {
        hasClients = test;
    }

    private static String text(Bytes utf8) {
        return new String(utf8.toArray(), StandardCharsets.UTF_8);
    }

    /** Returns the servers of the applied members, each with an address that other servers can use if one is known. */
    public ServerList servers() {
        return listed.named(parsed.of(log.deliveredMembership()));
    }

    /** Returns the servers in the configuration file of another server; null if it has not reported them. */
    public @Nullable ServerList listedBy(NodeId server) {
        return listed.of(server);
    }

    /** Returns the last report of another server; null if it has sent none since the start of this one. */
    public @Nullable Report reportOf(NodeId server) {
        return reports.get(server);
    }

    /** Returns the part that follows the leader priorities. */
    public LeaderPriorities priorities() {
        return priorities;
    }

    /** Returns the settings. */
    public MemberSettings settings() {
        return settings;
    }

    /** Returns the slot in which {@link #servers} has last changed; 0 for the first list. */
    public long version() {
        return ServerList.version(log.deliveredMembership(), log.membershipSlot());
    }

    /** Returns the newest version that this server knows. It does not go back while a start replays the journal. */
    public long newestVersion() {
        return ServerList.version(log.membership(), log.newestMembershipSlot());
    }

    /** Returns the oldest change that is open on this server or on a connected one, or null. */
    public @Nullable OpenChange openChange(long now) {
        PeerMessage.Progress oldest = progress(now, log.isVoting(), null);
        for (NodeId peer : linked) {
            Report report = reports.get(peer);
            if (report != null && report.progress.requestNanos() > oldest.requestNanos()) {
                oldest = report.progress;
            }
        }
        if (completeSlot < version()) {
            return new OpenChange(Math.max(oldest.requestNanos(), now - changedAt), Awaited.COMPLETION);
        }
        return oldest.requestNanos() == 0
                ? null
                : new OpenChange(oldest.requestNanos(), oldest.isCatchingUp() ? Awaited.CATCH_UP : Awaited.DECISION);
    }

    /** Returns true if this server is the only member. */
    public boolean isAlone() {
        return log.deliveredMembership().voters().size() == 1
                && log.deliveredMembership().observers().isEmpty();
    }

    /** Returns true if the configuration file of a server has other servers, and was edited since the last change. */
    public boolean hasNewFile(NodeId server) {
        Report report = reports.get(server);
        // A server that is behind may not know that the members have changed since the edit.
        boolean isNew = server.equals(self)
                ? isFileNew()
                : report != null && report.progress.isFileNew() && report.progress.appliedSlot() >= version();
        return isNew && listed.of(server) != null && !servers().equals(listed.of(server));
    }

    /** Returns true if the file of this server was edited since the last change. */
    public boolean isFileNew() {
        return settings.isNew() && (newestVersion() == versionAtStart || isMoveOpen());
    }

    /**
     * Returns true if the members lack addresses of the file, and no change since the start has set a third one. A change
     * that was faster than the reports of the files must not end their move.
     */
    private boolean isMoveOpen() {
        ServerList file = listed.of(self);
        if (settings.followsFiles() || file == null) {
            return false;
        }
        ServerList before = listed.named(serversAtStart);
        List<ServerLine> unmoved = listed.named(ServerList.of(log.membership())).servers().stream()
                .filter(line -> file.find(line.id()) != null && !line.hasAddressesIn(file))
                .toList();
        return !unmoved.isEmpty() && unmoved.stream().allMatch(line -> line.hasAddressesIn(before));
    }

    /** Returns true if this server was asked for a change that has not ended. */
    public boolean isBusy() {
        return request != null;
    }

    /**
     * Begins a client's change. New voters vote as soon as they have caught up, because the client's connection waits. All of
     * them must catch up.
     *
     * @param then receives the outcome, possibly during this call
     * @throws IllegalStateException if this server {@linkplain #isBusy is busy}
     */
    public void begin(long now, ServerList wanted, Consumer<Outcome> then) {
        start(now, wanted, new MemberRequest.Limits(0, settings.patienceNanos(), false, true), then);
    }

    /**
     * Begins a client's change that needs only a quorum of the wanted voters, as in ZooKeeper.
     *
     * @param then receives the outcome, possibly during this call
     * @throws IllegalStateException if this server {@linkplain #isBusy is busy}
     */
    public void beginWithQuorum(long now, ServerList wanted, Consumer<Outcome> then) {
        start(now, wanted, new MemberRequest.Limits(0, settings.patienceNanos(), true, true), then);
    }

    /**
     * Begins an operator's change. New voters must keep up with the log for some time.
     *
     * @param patienceNanos the time that new voters have to catch up
     * @param then receives the outcome, possibly during this call
     * @throws IllegalStateException if this server {@linkplain #isBusy is busy}
     */
    public void beginSteadily(long now, ServerList wanted, long patienceNanos, Consumer<Outcome> then) {
        start(now, wanted, new MemberRequest.Limits(settings.steadyNanos(), patienceNanos, false, false), then);
    }

    /** Asks the leader whether a change could begin. Nothing changes. Only for a server without another change. */
    public void check(long now, ServerList wanted, Consumer<Outcome> then) {
        open(now, wanted, new MemberRequest.Limits(0, settings.patienceNanos(), false, true), then);
        run(now);
    }

    private void start(long now, ServerList wanted, MemberRequest.Limits limits, Consumer<Outcome> then) {
        open(now, wanted, limits, then).start(log.deliveredMembership());
        joining.begin(now, log.deliveredMembership(), wanted, linked);
        run(now);
    }

    private MemberRequest open(long now, ServerList wanted, MemberRequest.Limits limits, Consumer<Outcome> then) {
        if (request != null) {
            throw new IllegalStateException("another change is open");
        }
        ServerList moved = withMoves(wanted);
        MemberRequest opened = new MemberRequest(servers(), version(), moved, limits, now, then);
        request = opened;
        askAt = now;
        return opened;
    }

    /**
     * Returns a list with the addresses to which servers have moved. A server listens at the address in its file, so no change may bring
     * the former one back. An address that the list changes by itself stays.
     */
    private ServerList withMoves(ServerList wanted) {
        ServerList current = servers();
        return wanted.withServers(wanted.servers().stream()
                .map(line -> line.hasAddressesIn(current) ? moved(line) : line)
                .toList());
    }

    /** Returns a line with the addresses that the edited files of a quorum have for its server. */
    private ServerLine moved(ServerLine line) {
        for (Member voter : log.deliveredMembership().voters()) {
            ServerLine edited = editedLine(voter.id(), line);
            if (edited != null && log.deliveredMembership().isQuorum(other -> edited.equals(editedLine(other, line)))) {
                return edited;
            }
        }
        return line;
    }

    private @Nullable ServerLine editedLine(NodeId owner, ServerLine line) {
        ServerList file = hasNewFile(owner) ? listed.of(owner) : null;
        ServerLine edited = file == null ? null : file.find(line.id());
        return edited == null ? null : edited.withRole(line.isObserver());
    }

    /** Returns true if this server's file was edited, and has an address for a member that the log does not have yet. */
    public boolean hasEditedAddresses() {
        return isFileNew()
                && servers().servers().stream().anyMatch(line -> {
                    ServerLine edited = editedLine(self, line);
                    return edited != null && !edited.equals(line);
                });
    }

    /** Asks the leader for the next step if this is due, and ends the request if it has an outcome. */
    private void run(long now) {
        MemberRequest open = request;
        if (open == null) {
            return;
        }
        NodeId leader = log.leader();
        if (now >= askAt) {
            askAt = now + pauseNanos;
            if (leader != null && open.outcome(now) == null && open.hasQuestion(now) && !joining.isSearching(now)) {
                ask(now, leader, open);
            }
        }
        Outcome outcome = open.outcome(now);
        if (outcome != null) {
            request = null;
            joining.end();
            reviewAt = now;
            open.end(outcome);
        }
    }

    private void ask(long now, NodeId leader, MemberRequest open) {
        Membership current = log.deliveredMembership();
        PeerMessage.ChangeMembers question = open.question(
                now,
                tokens.next(),
                log.membershipSlot(),
                current,
                server -> isHere(server) && !joining.isMissing(server));
        if (joining.isAnyMissingIn(question.members(), current)) {
            // The leader may be connected to another process with that number.
            open.onAnswer(now, new PeerMessage.MembersAnswer(question.token(), Verdict.VOTER_BEHIND));
        } else if (self.equals(leader)) {
            open.onAnswer(now, new PeerMessage.MembersAnswer(question.token(), judge(now, question)));
        } else {
            peers.send(leader, question);
        }
    }

    /** Takes a membership that the log delivers. Does not call the log. */
    public void onMembership(long now, long slot, Membership membership) {
        isRemoved = isMissing(membership);
        leaving.onMembership(now, slot, membership);
        changedAt = now;
        reviewAt = now;
        askAt = now;
        if (request != null) {
            request.onMembership(slot, membership);
        }
    }

    /** Answers the question of another server's request. */
    public void onQuestion(long now, NodeId from, PeerMessage.ChangeMembers question) {
        if (tokens.take(from, question.token())) {
            peers.send(from, new PeerMessage.MembersAnswer(question.token(), judge(now, question)));
        }
    }

    /** Takes the leader's answer to a question of this server. */
    public void onAnswer(long now, PeerMessage.MembersAnswer answer) {
        if (request != null && tokens.isOwn(answer.token())) {
            request.onAnswer(now, answer);
            run(now);
        }
    }

    /** Takes the list in the configuration file of another server. */
    public void onListed(NodeId from, PeerMessage.ListedServers servers) {
        try {
            listed.put(from, ServerList.parse(text(servers.text())));
        } catch (IllegalArgumentException e) {
            notes.accept(new MembersNote.ListUnreadable(from, String.valueOf(e.getMessage())));
        }
    }

    /** Takes the report of another server. */
    public void onProgress(long now, NodeId from, PeerMessage.Progress progress) {
        reports.put(from, new Report(progress, now));
        if (from.equals(log.leader())) {
            reportsToAwait.replaceAll((server, count) -> count - 1);
            reportsToAwait.values().removeIf(count -> count == 0);
        }
        completeSlot = Math.max(completeSlot, progress.completeSlot());
    }

    /**
     * Asks the leader to hand leadership over, for an operator. Priorities do not undo that.
     *
     * @param to the next leader; null for the voter that has the most of the log
     */
    public void transferLeadership(long now, @Nullable NodeId to) {
        NodeId leader = log.leader();
        if (self.equals(leader)) {
            priorities.transfer(now, to);
        } else if (leader != null) {
            peers.send(leader, new PeerMessage.Transfer(to));
        }
    }

    /** Proposes the wanted members if this server leads and nothing speaks against them. */
    private Verdict judge(long now, PeerMessage.ChangeMembers wanted) {
        if (!log.isLeading()) {
            return Verdict.NOT_LEADING;
        }
        if (log.membershipSlot() != wanted.replacedSlot()) {
            return Verdict.OUTDATED;
        }
        Membership members = wanted.members();
        if (!members.isQuorum(this::isHere)) {
            return Verdict.NO_QUORUM;
        }
        ServerList names = ServerList.of(members);
        for (NodeId learner : members.observers()) {
            boolean isJoining =
                    names.find(learner) == null && !log.deliveredMembership().contains(learner);
            if (isJoining && !isHere(learner)) {
                return Verdict.VOTER_BEHIND;
            }
        }
        return verdict(log.changeMembership(now, members, wanted.mode()));
    }

    private boolean isHere(NodeId node) {
        return node.equals(self) || linked.contains(node);
    }

    private static Verdict verdict(@Nullable ChangeRefusal refusal) {
        if (refusal == null) {
            return Verdict.ACCEPTED;
        }
        return switch (refusal) {
            case NOT_LEADING -> Verdict.NOT_LEADING;
            case IN_PROGRESS -> Verdict.IN_PROGRESS;
            // The voters are connected, so those that the log misses have not answered a new leader yet, or recover.
            case NO_QUORUM, VOTER_BEHIND -> Verdict.VOTER_BEHIND;
        };
    }

    /** A server is connected. It learns what this server's configuration file lists. */
    public void onLinkUp(NodeId peer) {
        tokens.forget(peer);
        if (settings.listed().length() > 0) {
            peers.send(peer, new PeerMessage.ListedServers(settings.listed()));
        }
    }

    /** The connection to a server was lost. */
    public void onLinkDown(NodeId peer) {
        tokens.forget(peer);
        listed.remove(peer);
        invited.remove(peer);
        // The next report may have left before the leader has lost that server too.
        reportsToAwait.put(peer, 2);
    }

    /** While it is held, this server neither follows files nor admits unlisted observers. */
    public void hold(boolean isNowHeld) {
        isHeld = isNowHeld;
    }

    /** This server is awake for a heartbeat. Returns true if the next review has become due, because it would be before the next one. */
    public boolean onHeartbeat(long now, long intervalNanos) {
        boolean isNear = intervalNanos < pauseNanos && reviewAt <= now + intervalNanos * 5 / 4;
        reviewAt = isNear ? now : reviewAt;
        return isNear;
    }

    /** Does what is due. */
    public void onTick(long now) {
        run(now);
        if (now >= reviewAt) {
            reviewAt = now + 2 * pauseNanos;
            report(now);
            invite(now);
            if (isHeld) {
                return;
            }
            if (settings.isLenient() && log.isLeading()) {
                UnlistedObservers.admit(now, log, linked, notes);
            }
            if (request == null && log.leader() != null && !isRemoved()) {
                reviewFile(now);
            }
            endPlacesOfRemoved(now);
            if (request == null && log.isLeading()) {
                dropStrays(now);
            }
            if (request == null && log.isLeading() && !settings.followsFiles()) {
                followMoves(now);
            }
        }
    }

    private void report(long now) {
        long slot = log.membershipSlot();
        if (completeSlot < slot
                && log.isLeading()
                && log.changeMembership(now, log.deliveredMembership(), ChangeMode.CHECK) == null) {
            completeSlot = slot;
        }
        Health health = log.health(now);
        PeerMessage.Progress report = progress(now, log.isVoting(), health.own());
        linked.forEach(peer -> peers.send(peer, report));
    }

    private PeerMessage.Progress progress(long now, boolean isVoting, Health.@Nullable Report health) {
        return new PeerMessage.Progress(
                log.chosenUpTo(),
                completeSlot,
                isVoting,
                isFileNew(),
                request == null ? 0 : request.ageNanos(now),
                request != null && request.isCatchingUp(),
                settings.release(),
                health);
    }

    /** Follows this server's configuration file if it has other servers, or reports why it has no effect. */
    private void reviewFile(long now) {
        ServerList own = listed.of(self);
        if (own == null
                || own.servers().isEmpty()
                || own.equals(servers())
                || log.membershipSlot() < log.newestMembershipSlot()) {
            return;
        }
        if (!isMember()) {
            if (dropsQuorum()) {
                fileNotes.add(new MembersNote.FileOfNonMember(
                        log.membership().voters().stream().map(Member::id).toList()));
            }
            return;
        }
        List<NodeId> here = log.deliveredMembership().voters().stream()
                .map(Member::id)
                .filter(this::isHere)
                .toList();
        List<NodeId> others =
                here.stream().filter(voter -> !own.equals(listed.of(voter))).toList();
        if (!settings.followsFiles()) {
            if (hasEditedAddresses()) {
                if (!others.isEmpty()) {
                    fileNotes.onWaiting(others, now);
                }
            } else if (isFileNew()) {
                fileNotes.add(new MembersNote.FileIgnored(MembersNote.IgnoreReason.NOT_FOLLOWED));
            }
        } else if (others.isEmpty() && here.stream().anyMatch(this::hasNewFile)) {
            followFiles(now, own);
        } else if (!isFileNew()) {
            fileNotes.add(new MembersNote.FileIgnored(MembersNote.IgnoreReason.OUTDATED));
        } else if (!log.deliveredMembership().isQuorum(voter -> own.find(voter) != null)) {
            fileNotes.add(new MembersNote.FileIgnored(MembersNote.IgnoreReason.TOO_MANY_LEAVE));
        } else if (!others.isEmpty()) {
            fileNotes.onWaiting(others, now);
        }
    }

    /** Takes only the addresses from edited files. Members and roles stay. */
    private void followMoves(long now) {
        ServerList moved = withMoves(servers());
        if (!moved.equals(servers()) && log.membershipSlot() == log.newestMembershipSlot()) {
            followFiles(now, moved);
        }
    }

    /** Begins a change to the list that all connected voters have, if they are a quorum and this server leads. */
    private void followFiles(long now, ServerList agreed) {
        if (!log.isLeading()
                || now < refusedFileUntil
                || !log.deliveredMembership().isQuorum(this::isHere)) {
            return;
        }
        try {
            ServerEdit.check(agreed);
        } catch (InvalidServersException e) {
            fileNotes.add(new MembersNote.ListUnreadable(self, String.valueOf(e.getMessage())));
            return;
        }
        fileNotes.add(new MembersNote.FilesAgree(agreed.text()));
        refusedFileUntil = now + RETRY_PAUSES * pauseNanos;
        beginSteadily(now, agreed, settings.patienceNanos(), outcome -> {
            if (outcome != Outcome.DONE && outcome != Outcome.CONFLICT) {
                notes.accept(new MembersNote.FilesRefused(agreed.text(), outcome));
            }
        });
    }

    /** The log refuses these proposals until the removal is complete, and the next review repeats them. */
    private void endPlacesOfRemoved(long now) {
        NodeId leader = log.leader();
        Membership current = log.deliveredMembership();
        if (log.isLeading() && leaving.isOverdue(now)) {
            log.changeMembership(
                    now, LeavingServers.without(current, version(), leaving::contains), ChangeMode.PROPOSE);
        } else if (leader != null && isLeaving(self) && request == null && !hasClients.getAsBoolean()) {
            Membership next = LeavingServers.without(current, version(), self::equals);
            peers.send(
                    leader,
                    new PeerMessage.ChangeMembers(tokens.next(), ChangeMode.PROPOSE, log.membershipSlot(), next));
        }
    }

    /** Returns true for a removed server that still gets the log, until its clients have moved. */
    public boolean isLeaving(NodeId server) {
        return leaving.contains(server) && log.membership().contains(server);
    }

    /** Removes servers that are not listed and not connected any more. They had only learnt. */
    private void dropStrays(long now) {
        Membership current = log.deliveredMembership();
        ServerList names = parsed.of(current);
        Predicate<NodeId> isStray = learner -> names.find(learner) == null && !isHere(learner);
        if (names.servers().isEmpty() || current.observers().stream().noneMatch(isStray)) {
            strayingSince = Long.MAX_VALUE;
        } else if (strayingSince == Long.MAX_VALUE) {
            strayingSince = now;
        } else if (now - strayingSince >= settings.patienceNanos()) {
            strayingSince = Long.MAX_VALUE;
            log.changeMembership(now, LeavingServers.without(current, version(), isStray), ChangeMode.PROPOSE);
        }
    }

    /**
     * Returns true for a learner without a line that neither joins nor may be an unlisted observer. A new connection must not inherit its place. The
     * leader decides, and a server without a leader cannot tell: that learner may be a voter by now.
     */
    public boolean isLeftover(long now, NodeId server) {
        Membership current = log.deliveredMembership();
        if (settings.isLenient() || !current.observers().contains(server) || invited.contains(server)) {
            return false;
        }
        ServerList names = ServerList.of(current);
        // The report of an open change can be later than the learner that it has added.
        boolean isSettled = version() == log.membershipSlot() || now - changedAt >= RETRY_PAUSES * pauseNanos;
        return !names.servers().isEmpty()
                && names.find(server) == null
                && log.membershipSlot() == log.newestMembershipSlot()
                && isSettled
                && openChange(now) == null
                && (log.isLeading() || isUnheardByLeader(server));
    }

    private boolean isUnheardByLeader(NodeId server) {
        NodeId leader = log.leader();
        Report report = leader == null || leader.equals(server) ? null : reports.get(leader);
        Health.Report health = report == null ? null : report.progress.health();
        return health != null
                && (reportsToAwait.containsKey(server) || !health.heard().contains(server));
    }

    /** Notes the servers that learn while a request is open. They go on if it gives up, so that its repetition finds them further. */
    private void invite(long now) {
        OpenChange open = openChange(now);
        if (open != null && open.awaited != Awaited.COMPLETION) {
            log.deliveredMembership().observers().stream().filter(this::isHere).forEach(invited::add);
        }
    }

    /** Returns true if the members have addresses, and this server is neither among them nor their unlisted observer. */
    public boolean isRemoved() {
        return hasLeft()
                || (isRemoved && !(settings.isLenient() && log.membership().contains(self)));
    }

    /** Returns true if newer members lack this server. It gets no more of the log, so it will not deliver them. */
    private boolean hasLeft() {
        return log.newestMembershipSlot() > log.membershipSlot()
                && !log.membership().contains(self);
    }

    /** Returns false for an unlisted observer, and for a server that joins or was removed. A server that has always been alone has no line. */
    public boolean isMember() {
        Membership current = log.deliveredMembership();
        return !hasLeft()
                && (current.indexOf(self) >= 0 || ServerList.of(current).find(self) != null);
    }

    /** Returns true if the file of this server was edited, and the voters that it keeps are no quorum. */
    public boolean dropsQuorum() {
        ServerList own = listed.of(self);
        return own != null && isFileNew() && !log.membership().isQuorum(voter -> own.find(voter) != null);
    }

    /** Returns true if voters of an ensemble are connected, and none of them has this server in its file. */
    public boolean isUnlisted() {
        List<ServerList> files = linked.stream()
                .filter(peer ->
                        reports.containsKey(peer) && reports.get(peer).progress.isVoting())
                .flatMap(peer -> Stream.ofNullable(listed.of(peer)))
                .toList();
        // An unlisted observer that has lost its place only notices that the leader is gone.
        boolean isChosen = log.newestMembershipSlot() > 0
                && log.membership().contains(self)
                && (isMember() || log.leader() != null);
        return !isChosen
                && !log.isVoting()
                && !files.isEmpty()
                && files.stream().allMatch(file -> file.find(self) == null);
    }

    private boolean isMissing(Membership membership) {
        ServerList names = ServerList.of(membership);
        return !names.servers().isEmpty() && names.find(self) == null;
    }

    /** Returns the time at which {@link #onTick} is due. */
    public long deadline() {
        if (request != null) {
            return Math.min(reviewAt, askAt);
        }
        // If no peer waits for a report, the review can wait for a tick that has another reason.
        return linked.isEmpty() && log.membership().hasOneMember() ? Long.MAX_VALUE : reviewAt;
    }
}
