package synod.sim.xa;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jspecify.annotations.Nullable;
import synod.registry.Fingerprint;
import synod.registry.GlobalId;
import synod.transactions.xa.BranchXid;
import synod.transactions.xa.CommitMarkers;
import synod.transactions.xa.XaAnswer;
import synod.transactions.xa.XaLink;
import synod.transactions.xa.XaSource;

/** An XA resource with the faults that real drivers show. */
final class FaultyResource {
    /** The peculiarities of a resource. */
    enum Habit {
        /** Remembers results, answers XAER_RMERR for a finished branch, and has an administrator who rolls branches back. */
        POSTGRES,
        /** Answers XAER_NOTA for a branch whose preparing connection is open. */
        MARIADB,
        /** Votes read-only, decides heuristically, and returns scans in pages. */
        STANDARD,
        /** Gives the code 0 for all errors. */
        H2,
        /** Has only local transactions, and a table of commit markers. */
        WITHOUT_XA
    }

    private final XaWorld world;
    private final Habit habit;
    private final Map<BranchXid, XaChecker.Work> open = new LinkedHashMap<>();
    private final Map<BranchXid, Link> owners = new LinkedHashMap<>();
    private final List<XaChecker.Work> all = new ArrayList<>();

    private final Set<GlobalId> markers = new TreeSet<>();

    /** The prepared branches that have come with a copy of another resource. Their outcome here matters to nobody. */
    private final Set<BranchXid> copies = new LinkedHashSet<>();

    private Fingerprint fingerprint;

    FaultyResource(XaWorld world, Habit habit) {
        this.world = world;
        this.habit = habit;
        this.fingerprint = world.newFingerprint();
    }

    Fingerprint fingerprint() {
        return fingerprint;
    }

    /** Gets another URL, and keeps all data. */
    void move() {
        fingerprint = world.newFingerprint();
        world.note("resource moves", name() + " to " + fingerprint);
    }

    /** Takes a physical backup of another resource, as staging does to get realistic data. */
    void copy(FaultyResource original) {
        original.open.values().stream().filter(work -> work.isPrepared).forEach(work -> {
            world.note("prepared branch is copied", work.xid);
            copies.add(work.xid);
        });
    }

    boolean hasTakenPart(GlobalId id) {
        return all.stream().anyMatch(work -> work.xid.id().equals(id));
    }

    String name() {
        return habit.name();
    }

    boolean hasXa() {
        return habit != Habit.WITHOUT_XA;
    }

    XaSource source(SimulatedJta user) {
        return new XaSource() {
            @Override
            public String name() {
                return FaultyResource.this.name();
            }

            @Override
            public Fingerprint fingerprint() {
                return world.isFault() && world.choose(10) == 0 ? Fingerprint.UNKNOWN : fingerprint;
            }

            @Override
            public XaLink open() throws XAException {
                user.pause();
                if (world.isFault()) {
                    throw error(XAException.XAER_RMFAIL);
                }
                return new Link(user);
            }

            @Override
            public boolean mayVoteReadOnly() {
                return habit == Habit.STANDARD;
            }

            @Override
            public @Nullable CommitMarkers markers() {
                return hasXa() ? null : new Link(user);
            }
        };
    }

    /** Ends a prepared branch without a manager. */
    void misbehave() {
        XaChecker.Work work = open.values().stream()
                .filter(each -> each.isPrepared)
                .findFirst()
                .orElse(null);
        if (work != null && (habit == Habit.STANDARD || habit == Habit.POSTGRES)) {
            world.note("resource decides alone", work.xid);
            work.isPrepared = false;
            work.isHeuristic = true;
            work.isCommitted = habit == Habit.STANDARD && world.choose(2) == 0;
            work.isListed = habit == Habit.STANDARD;
            if (!work.isListed) {
                open.remove(work.xid);
            }
        }
    }

    private XAException error(int code) {
        world.note("XA error " + (habit == Habit.H2 ? 0 : code), name());
        return new XAException(habit == Habit.H2 ? 0 : code);
    }

    /** One connection. */
    final class Link implements XAResource, XaLink, CommitMarkers {
        private final SimulatedJta user;
        private final ArrayDeque<Xid> scan = new ArrayDeque<>();
        private boolean isClosed;

        Link(SimulatedJta user) {
            this.user = user;
        }

        /** Starts a branch, and returns its mark. */
        String begin(BranchXid xid) {
            XaChecker.Work work = world.checker.begin(xid);
            open.put(xid, work);
            owners.put(xid, this);
            all.add(work);
            return habit == Habit.POSTGRES ? Integer.toString(all.size() - 1) : "";
        }

        /** Runs a call. A fault loses the request or the answer. */
        private void call(XaAnswer.Order effect) throws XAException {
            user.pause();
            boolean isFault = world.isFault();
            if (!isFault || world.choose(2) == 0) {
                effect.send();
            }
            user.pause();
            if (isFault) {
                int[] codes = {
                    XAException.XAER_RMFAIL, XAException.XAER_RMERR, XAException.XA_RETRY, XAException.XAER_PROTO
                };
                throw error(codes[world.choose(codes.length)]);
            }
        }

        private XaChecker.Work find(Xid xid) throws XAException {
            XaChecker.Work work = open.get((BranchXid) xid);
            Link owner = owners.get((BranchXid) xid);
            boolean isOwn = this.equals(owner);
            if (work == null) {
                throw error(habit == Habit.POSTGRES && isOwn ? XAException.XAER_RMERR : XAException.XAER_NOTA);
            }
            if (habit == Habit.MARIADB && !isOwn && owner != null && !owner.isClosed && !owner.user.isCrashed()) {
                throw error(XAException.XAER_NOTA);
            }
            return work;
        }

        private void finish(Xid xid, boolean isCommit, boolean isOnePhase) throws XAException {
            if (copies.remove((BranchXid) xid)) {
                return;
            }
            XaChecker.Work work = find(xid);
            if (work.isHeuristic) {
                throw error(work.isCommitted ? XAException.XA_HEURCOM : XAException.XA_HEURRB);
            }
            world.note(isCommit ? "branch commits" : "branch rolls back", xid);
            if (isCommit && !isOnePhase && !hasXa()) {
                markers.add(work.xid.id());
                world.checker.onMarker(work);
            }
            world.checker.onFinish(work, isCommit, isOnePhase);
            open.remove(work.xid);
        }

        @Override
        public int prepare(Xid xid) throws XAException {
            boolean isReadOnly = habit == Habit.STANDARD && world.choose(3) == 0;
            call(() -> {
                XaChecker.Work work = find(xid);
                if (isReadOnly || world.choose(25) == 0) {
                    work.isReadOnly = isReadOnly;
                    open.remove(work.xid);
                    if (!isReadOnly) {
                        throw error(XAException.XA_RBINTEGRITY);
                    }
                } else {
                    world.note("branch prepares", xid);
                    work.isPrepared = hasXa();
                    work.isListed = hasXa();
                    work.hasVotedYes = true;
                }
            });
            return isReadOnly ? XA_RDONLY : XA_OK;
        }

        @Override
        public void commit(Xid xid, boolean isOnePhase) throws XAException {
            call(() -> finish(xid, true, isOnePhase));
        }

        @Override
        public void rollback(Xid xid) throws XAException {
            call(() -> finish(xid, false, false));
        }

        @Override
        public void forget(Xid xid) throws XAException {
            call(() -> {
                XaChecker.Work work = find(xid);
                if (!work.isHeuristic) {
                    throw error(XAException.XAER_PROTO);
                }
                world.checker.onForget(work);
                open.remove(work.xid);
            });
        }

        @Override
        public Xid[] recover(int flags) throws XAException {
            List<Xid> page = new ArrayList<>();
            XaAnswer.Order read = () -> {
                if (flags == TMSTARTRSCAN) {
                    scan.clear();
                    scan.addAll(copies);
                    open.values().stream().filter(work -> work.isListed).forEach(work -> scan.add(work.xid));
                }
                while (!scan.isEmpty() && (habit != Habit.STANDARD || page.size() < 2)) {
                    page.add(scan.removeFirst());
                }
            };
            if (flags == TMSTARTRSCAN || habit == Habit.STANDARD) {
                call(read);
            }
            return page.toArray(new Xid[0]);
        }

        @Override
        public Fate probe(String mark) throws XAException {
            XaChecker.Work work = all.get(Integer.parseInt(mark));
            if (work.isPrepared || world.isFault()) {
                throw error(XAException.XAER_RMFAIL);
            }
            return work.isCommitted ? Fate.COMMITTED : Fate.ROLLED_BACK;
        }

        @Override
        public boolean isCommitted(GlobalId id) throws XAException {
            boolean[] isFound = {false};
            call(() -> {
                for (XaChecker.Work work : open.values()) {
                    Link owner = Objects.requireNonNull(owners.get(work.xid));
                    if (work.xid.id().equals(id) && work.hasVotedYes && !owner.isClosed && !owner.user.isCrashed()) {
                        throw error(XAException.XA_RETRY);
                    }
                }
                isFound[0] = markers.contains(id);
            });
            return isFound[0];
        }

        @Override
        public void delete(GlobalId id) throws XAException {
            call(() -> markers.remove(id));
        }

        @Override
        public XAResource xa() {
            return this;
        }

        @Override
        public void close() {
            isClosed = true;
        }

        @Override
        public void start(Xid xid, int flags) {}

        @Override
        public void end(Xid xid, int flags) {}

        @Override
        public boolean isSameRM(XAResource other) {
            return false;
        }

        @Override
        public int getTransactionTimeout() {
            return 0;
        }

        @Override
        public boolean setTransactionTimeout(int seconds) {
            return false;
        }
    }
}
