package synod.transactions.xa;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import synod.registry.BranchDetail;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.Fingerprint;
import synod.registry.GlobalId;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryCommand;
import synod.registry.RegistryLimits;
import synod.registry.RegistryReply;
import synod.registry.Ruling;
import synod.transactions.xa.FingerprintCheck.Verdict;

/**
 * One pass of recovery. It finishes the branches of closed epochs, and those that this manager's own transactions have left.
 * Any number of managers may run passes at the same time.
 */
public final class XaRecovery {
    /**
     * The result of a pass.
     *
     * @param isComplete true if the registry and all resources have answered
     * @param isEpochOpen false if the registry has said that the epoch of this manager is closed
     * @param unfinished the number of branches that wait for a resource
     * @param damaged the number of branches that wait for an operator
     * @param oldestMillis the time in the log of the oldest entry with such a branch; 0 if there is none
     * @param listed the branches in the scan, for each resource whose scan was complete
     */
    public record Summary(
            boolean isComplete,
            boolean isEpochOpen,
            int unfinished,
            int damaged,
            long oldestMillis,
            Map<String, Set<BranchXid>> listed) {}

    private final XaHost host;
    private final EpochId self;
    private final Predicate<GlobalId> isRunning;
    private final List<XaSource> sources;
    private final FingerprintCheck fingerprints;
    private final Map<String, Set<BranchXid>> listed = new TreeMap<>();
    private final Map<String, XaLink> links = new TreeMap<>();
    private final Set<EpochId> open = new TreeSet<>();
    private final List<RegistryCommand.Progress> reports = new ArrayList<>();
    private boolean isComplete = true;
    private long orderBeforeScans;
    private int unfinished;
    private int damaged;
    private long oldestMillis;

    /**
     * @param self the present epoch of this manager
     * @param isRunning true for this manager's transactions that had not ended when the pass began
     */
    public XaRecovery(XaHost host, EpochId self, Predicate<GlobalId> isRunning, List<XaSource> sources) {
        this.host = host;
        this.self = self;
        this.isRunning = isRunning;
        this.sources = List.copyOf(sources);
        this.fingerprints = new FingerprintCheck(host, sources);
    }

    /** Runs the pass. */
    public Summary run() {
        RegistryReply sweep = call(new RegistryCommand.Sweep());
        if (sweep == null) {
            return new Summary(false, true, 0, 0, 0, listed);
        }
        sweep.epochs().forEach(epoch -> open.add(epoch.id()));
        orderBeforeScans = sweep.order();
        try {
            sources.stream().filter(source -> source.markers() == null).forEach(this::recover);
            readEntries();
        } finally {
            links.values().forEach(XaLink::close);
        }
        if (isComplete) {
            host.note(XaEvent.RECOVERY_PASS, "");
        }
        return new Summary(isComplete, open.contains(self), unfinished, damaged, oldestMillis, listed);
    }

    private boolean isLeftAlone(GlobalId id) {
        return isRunning.test(id) || (open.contains(id.epoch()) && !id.epoch().equals(self));
    }

    private void recover(XaSource source) {
        XaLink link;
        Set<BranchXid> found;
        try {
            link = source.open();
            links.put(source.name(), link);
            fingerprints.onOpened(source);
            found = PhaseTwo.scan(host, source, link);
        } catch (XAException | RuntimeException e) {
            PhaseTwo.noteFailedScan(host, source, e);
            isComplete = false;
            return;
        }
        listed.put(source.name(), found);
        List<BranchXid> left =
                found.stream().filter(xid -> !isLeftAlone(xid.id())).toList();
        for (int from = 0; from < left.size(); from += RegistryLimits.RESOLVED_AT_ONCE) {
            List<BranchXid> some = left.subList(from, Math.min(left.size(), from + RegistryLimits.RESOLVED_AT_ONCE));
            RegistryReply reply = call(new RegistryCommand.Resolve(
                    self, some.stream().map(BranchXid::id).toList()));
            if (reply == null) {
                return;
            }
            for (int i = 0; i < some.size(); i++) {
                resolve(
                        source,
                        link,
                        some.get(i),
                        reply.rulings().get(i),
                        reply.entry(some.get(i).id()));
            }
            sendReports();
        }
    }

    private void resolve(XaSource source, XaLink link, BranchXid xid, Ruling ruling, @Nullable OutcomeEntry entry) {
        if (ruling == Ruling.UNKNOWN) {
            damaged++;
            host.note(
                    XaEvent.OUTCOME_LOST,
                    "branch " + xid + " at " + source.name()
                            + " is older than this registry, which was restored or replaced. Finish it in the database by hand");
            return;
        }
        if (ruling != Ruling.COMMITTED && ruling != Ruling.ABORTED && ruling != Ruling.FENCED) {
            return;
        }
        boolean isCommit = ruling == Ruling.COMMITTED;
        BranchRecord stored = entry == null ? null : entry.branch(xid.number());
        if (stored != null && stored.state().isDamage()) {
            return;
        }
        boolean isSame = entry == null || fingerprints.judge(entry, source.name()) == Verdict.SAME;
        if (stored != null && stored.state() == BranchState.CLEARED) {
            if (isSame) {
                forget(link, xid, isCommit, stored);
            }
            return;
        }
        // A listed branch gets its outcome at any resource, which frees the locks of a database that has moved.
        String mark = stored != null && isSame ? mark(stored) : "";
        BranchRecord pending = new BranchRecord(xid.number(), source.name(), BranchState.PENDING, mark);
        BranchRecord after = PhaseTwo.finish(host, source, link.xa(), xid, pending, isCommit);
        String subject = "branch " + xid + " at " + source.name();
        if (after.state() == BranchState.PENDING) {
            // The entry of a commit counts its own branches.
            unfinished += isCommit ? 0 : 1;
            host.note(XaEvent.BRANCH_LEFT, subject + " stays in doubt: " + after.detail());
            return;
        }
        if (after.state().isDamage()) {
            PhaseTwo.noteDamage(host, xid, after);
        } else {
            host.note(isCommit ? XaEvent.RECOVERED_COMMIT : XaEvent.RECOVERED_ROLLBACK, subject);
        }
        // A copy of the database also lists the branch, while the original still needs the decision.
        if (isSame) {
            report(xid.id(), isCommit, after, stored);
        }
    }

    private static String mark(BranchRecord stored) {
        return stored.state() == BranchState.PENDING ? BranchDetail.of(stored).text() : "";
    }

    private void forget(XaLink link, BranchXid xid, boolean isCommit, BranchRecord stored) {
        XaAnswer answer = XaAnswer.of(() -> link.xa().forget(xid));
        if (answer.isOk()) {
            report(xid.id(), isCommit, stored.with(BranchState.FINISHED, ""), stored);
        } else {
            host.note(XaEvent.BRANCH_LEFT, stored.resource() + " does not forget branch " + xid + ": " + answer);
        }
    }

    private void readEntries() {
        Set<String> missing = new TreeSet<>();
        RegistryReply page = call(new RegistryCommand.Read(GlobalId.FIRST));
        while (page != null && !page.entries().isEmpty()) {
            for (OutcomeEntry entry : page.entries()) {
                // A later entry can have branches that were prepared after the scans.
                if (entry.order() <= orderBeforeScans && !isLeftAlone(entry.id())) {
                    check(entry, missing);
                }
            }
            sendReports();
            page = call(new RegistryCommand.Read(
                    page.entries().get(page.entries().size() - 1).id()));
        }
        missing.forEach(name -> host.note(
                XaEvent.RESOURCE_MISSING,
                "transactions wait for the resource " + name
                        + ", which this manager does not have. Register it again. See: synod tx list " + host.realm()));
    }

    private void check(OutcomeEntry entry, Set<String> missing) {
        if (!entry.isDelegated()) {
            entry.branches().forEach(branch -> check(entry, branch, missing));
            return;
        }
        Verdict verdict = fingerprints.judge(entry, entry.marker());
        // The next pass finishes the branches.
        count(entry, entry.branches().size(), verdict == Verdict.OTHER);
        CommitMarkers markers = sources.stream()
                .filter(source -> source.name().equals(entry.marker()))
                .flatMap(source -> Stream.ofNullable(source.markers()))
                .findFirst()
                .orElse(null);
        if (markers == null) {
            missing.add(entry.marker());
        } else if (verdict == Verdict.SAME) {
            Settlement.ask(host, markers, entry.id());
        }
    }

    private void check(OutcomeEntry entry, BranchRecord branch, Set<String> missing) {
        if (branch.state().isFinished()) {
            return;
        }
        Verdict verdict = fingerprints.judge(entry, branch.resource());
        if (verdict == Verdict.SAME && !branch.state().isDamage() && finishIfAbsent(entry, branch)) {
            return;
        }
        count(entry, 1, branch.state().isDamage() || verdict == Verdict.OTHER);
        // Without a verdict, the branch also waits for the resources that could give one.
        for (BranchRecord needed : verdict == Verdict.UNKNOWN ? entry.branches() : List.of(branch)) {
            if (sources.stream().noneMatch(source -> source.name().equals(needed.resource()))) {
                missing.add(needed.resource());
            }
        }
    }

    private void count(OutcomeEntry entry, int branches, boolean needsOperator) {
        if (needsOperator) {
            damaged += branches;
        } else {
            unfinished += branches;
        }
        oldestMillis = oldestMillis == 0 ? entry.timeMillis() : Math.min(oldestMillis, entry.timeMillis());
    }

    private boolean finishIfAbsent(OutcomeEntry entry, BranchRecord branch) {
        Set<BranchXid> found = listed.get(branch.resource());
        XaLink link = links.get(branch.resource());
        BranchXid xid = BranchXid.of(host.realm(), entry.id(), branch.resource(), branch.number());
        if (found == null || link == null || found.contains(xid)) {
            return false;
        }
        BranchState state;
        try {
            state = PhaseTwo.probe(link, mark(branch), BranchState.ABSENT);
        } catch (XAException | RuntimeException e) {
            host.note(XaEvent.BRANCH_LEFT, "cannot look up branch " + xid + " at " + branch.resource() + ": " + e);
            return false;
        }
        BranchRecord after = branch.with(state, state.isDamage() ? "the resource has rolled it back" : "");
        if (state.isDamage()) {
            PhaseTwo.noteDamage(host, xid, after);
        } else if (state == BranchState.ABSENT) {
            host.note(XaEvent.FINISHED_BY_ABSENCE, "branch " + xid + " at " + branch.resource());
        }
        report(entry.id(), entry.isCommitted(), after, branch);
        return true;
    }

    /** A report replaces the stored branch, so it repeats the fingerprints. */
    private void report(GlobalId id, boolean isCommitted, BranchRecord branch, @Nullable BranchRecord stored) {
        Map<String, Fingerprint> kept = stored == null
                ? Collections.singletonMap(branch.resource(), fingerprints.of(branch.resource()))
                : BranchDetail.of(stored).fingerprints();
        reports.add(new RegistryCommand.Progress(id, isCommitted, BranchDetail.stamp(branch, kept)));
        if (reports.size() == RegistryLimits.PAGE) {
            sendReports();
        }
    }

    private void sendReports() {
        if (!reports.isEmpty() && call(new RegistryCommand.Report(self, List.copyOf(reports))) == null) {
            reports.forEach(host::reportLater);
        }
        reports.clear();
    }

    private @Nullable RegistryReply call(RegistryCommand command) {
        RegistryReply reply = host.call(command);
        isComplete &= reply != null;
        return reply;
    }
}
