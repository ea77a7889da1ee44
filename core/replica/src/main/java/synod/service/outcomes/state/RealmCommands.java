package synod.service.outcomes.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import synod.registry.BranchDetail;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.Fingerprint;
import synod.registry.GlobalId;
import synod.registry.OpenEpoch;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryCommand;
import synod.registry.RegistryLimits;
import synod.registry.RegistryReply;
import synod.registry.RegistryRule;
import synod.registry.Ruling;

/** Executes one command on a realm. */
final class RealmCommands {
    private final RealmState realm;
    private final RegistryLimits limits;
    private final int allowedItems;
    private final long origin;
    private final List<Long> inherited;
    private final long timeMillis;
    private final List<Ruling> rulings = new ArrayList<>();
    private final List<OutcomeEntry> entries = new ArrayList<>();
    private List<OpenEpoch> epochs = List.of();

    /** @param allowedItems the limit of items without those of the other realms */
    RealmCommands(RealmState realm, RegistryLimits limits, int allowedItems, long ensemble, long timeMillis) {
        this.realm = realm;
        this.limits = limits;
        this.allowedItems = allowedItems;
        this.origin = realm.origin(ensemble);
        this.inherited = realm.inherited(ensemble);
        this.timeMillis = timeMillis;
    }

    RegistryReply execute(RegistryCommand command, long session, LongPredicate isSessionOpen) {
        switch (command) {
            case RegistryCommand.Open open -> {
                sweep(isSessionOpen);
                open(open.instance(), session);
            }
            case RegistryCommand.Close close -> close(close.epoch());
            case RegistryCommand.Decide decide -> rulings.add(decide(decide, ""));
            case RegistryCommand.Delegate delegate ->
                rulings.add(decide(new RegistryCommand.Decide(delegate.id(), delegate.branches()), delegate.marker()));
            case RegistryCommand.Settle settle -> rulings.add(settle(settle));
            case RegistryCommand.Resolve resolve ->
                resolve.ids().forEach(id -> answer(id, resolve(id, id.epoch().equals(resolve.sender()), "")));
            case RegistryCommand.Report report ->
                report.branches().forEach(progress -> report(report.sender(), progress));
            case RegistryCommand.Sweep _ -> {
                sweep(isSessionOpen);
                epochs = realm.epochs();
            }
            case RegistryCommand.Read read -> read(read.after());
            case RegistryCommand.Abort abort ->
                answer(abort.id(), resolve(abort.id(), true, RegistryLimits.printable(abort.note())));
            case RegistryCommand.Forget forget -> forget(forget);
            case RegistryCommand.Relocate relocate -> relocate(relocate);
        }
        RegistryRule.BOUNDED.check(realm.items() <= allowedItems, realm.name);
        return new RegistryReply(realm.lastOrder, rulings, entries, epochs);
    }

    private void open(String instance, long session) {
        for (OpenEpoch epoch : realm.epochs()) {
            if (epoch.instance().equals(instance)) {
                close(epoch.id());
            }
        }
        // Decisions leave room for epochs, because a full registry needs managers that finish its entries.
        if (realm.epochs().size() < limits.epochs() && realm.items() < allowedItems) {
            OpenEpoch epoch = new OpenEpoch(new EpochId(origin, ++realm.lastEpoch), instance, session);
            realm.add(epoch);
            epochs = List.of(epoch);
        }
    }

    private void sweep(LongPredicate isSessionOpen) {
        for (OpenEpoch epoch : realm.epochs()) {
            if (epoch.id().origin() != origin || !isSessionOpen.test(epoch.session())) {
                close(epoch.id());
            }
        }
    }

    private void close(EpochId epoch) {
        realm.removeEpoch(epoch);
        realm.entriesOf(epoch).forEach(this::store);
        RegistryRule.NO_RECORD_FOR_ABORTS.check(
                realm.entriesOf(epoch).stream().noneMatch(OutcomeEntry::isFinished), epoch);
    }

    private boolean isOpen(EpochId epoch) {
        return epoch.origin() == origin && realm.hasEpoch(epoch);
    }

    /** Returns the ruling that no command can change any more, or {@code IN_PROGRESS}. */
    private Ruling known(GlobalId id) {
        OutcomeEntry entry = realm.entry(id);
        boolean isInherited = inherited.contains(id.epoch().origin());
        if (entry != null && entry.isDelegated()) {
            // A restored backup can be older than the deletion of the marker.
            return id.epoch().origin() == origin || isInherited ? Ruling.DELEGATED : Ruling.UNKNOWN;
        }
        if (entry != null) {
            return entry.isCommitted() ? Ruling.COMMITTED : Ruling.ABORTED;
        }
        if (isInherited) {
            return Ruling.FENCED;
        }
        EpochId epoch = id.epoch();
        if (epoch.origin() != origin || epoch.number() < 1 || epoch.number() > realm.lastEpoch) {
            return Ruling.UNKNOWN;
        }
        return isOpen(epoch) ? Ruling.IN_PROGRESS : Ruling.FENCED;
    }

    private Ruling decide(RegistryCommand.Decide decide, String marker) {
        Ruling known = known(decide.id());
        if (known != Ruling.IN_PROGRESS) {
            return known;
        }
        if (!hasRoom(decide.id(), 1 + decide.branches().size())) {
            return Ruling.FULL;
        }
        RegistryRule.WRITE_ONCE.check(realm.hasEpoch(decide.id().epoch()), decide);
        store(new OutcomeEntry(
                decide.id(), marker.isEmpty(), ++realm.lastOrder, timeMillis, "", decide.branches(), marker));
        return known(decide.id());
    }

    private Ruling settle(RegistryCommand.Settle settle) {
        OutcomeEntry entry = realm.entry(settle.id());
        if (entry == null || known(settle.id()) != Ruling.DELEGATED) {
            return known(settle.id());
        }
        List<BranchRecord> branches = settle.isCommitted() ? entry.branches() : List.of();
        store(new OutcomeEntry(
                entry.id(), settle.isCommitted(), entry.order(), entry.timeMillis(), entry.note(), branches));
        return settle.isCommitted() ? Ruling.COMMITTED : Ruling.ABORTED;
    }

    private Ruling resolve(GlobalId id, boolean mayAbort, String note) {
        Ruling known = known(id);
        if (known != Ruling.IN_PROGRESS || !mayAbort) {
            return known;
        }
        if (!hasRoom(id, 1)) {
            // The end of the epoch excludes a commit as well, and needs no room.
            close(id.epoch());
            return Ruling.FENCED;
        }
        store(new OutcomeEntry(id, false, ++realm.lastOrder, timeMillis, note, List.of()));
        return Ruling.ABORTED;
    }

    private boolean hasRoom(GlobalId id, int items) {
        return realm.entryCount(id.epoch()) < limits.entriesPerEpoch()
                && realm.items() + items <= allowedItems - limits.epochs();
    }

    private void answer(GlobalId id, Ruling ruling) {
        rulings.add(ruling);
        OutcomeEntry entry = realm.entry(id);
        if (entry != null) {
            entries.add(entry);
        }
    }

    private void report(EpochId sender, RegistryCommand.Progress progress) {
        GlobalId id = progress.id();
        BranchRecord reported = progress.branch();
        // The owner may still ask for the outcome, so no other manager may remove its entry.
        if (isOpen(id.epoch()) && !id.epoch().equals(sender)) {
            return;
        }
        OutcomeEntry entry = realm.entry(id);
        if (entry != null && entry.isDelegated()) {
            // Only a rollback can be so early. Recovery finds its heuristic results again at the resource.
            return;
        }
        BranchRecord before = entry == null ? null : entry.branch(reported.number());
        if (entry != null && before != null) {
            if (before.state().yieldsTo(reported.state())) {
                store(entry.with(
                        entry.note(),
                        entry.branches().stream()
                                .map(each -> each.equals(before) ? reported : each)
                                .toList()));
            }
            return;
        }
        // A commit without an entry has finished all its branches.
        BranchState assumed = progress.isCommitted() ? BranchState.FINISHED : BranchState.PENDING;
        if (reported.state().isFinished() || !assumed.yieldsTo(reported.state())) {
            return;
        }
        if (realm.items() + 2 > allowedItems) {
            rulings.add(Ruling.FULL);
        } else if (entry == null) {
            store(new OutcomeEntry(id, progress.isCommitted(), ++realm.lastOrder, timeMillis, "", List.of(reported)));
        } else {
            store(entry.with(
                    entry.note(),
                    Stream.concat(entry.branches().stream(), Stream.of(reported))
                            .toList()));
        }
    }

    private void forget(RegistryCommand.Forget forget) {
        OutcomeEntry entry = realm.entry(forget.id());
        if (entry != null) {
            List<BranchRecord> branches = new ArrayList<>();
            for (BranchRecord branch : entry.branches()) {
                if (branch.resource().equals(forget.resource())
                        && !branch.state().isFinished()) {
                    branches.add(branch.with(BranchState.ABSENT, "given up by an operator"));
                } else {
                    branches.add(
                            branch.state().isDamage() ? branch.with(BranchState.CLEARED, branch.detail()) : branch);
                }
            }
            store(entry.with(RegistryLimits.printable(forget.note()), branches));
        }
        answer(forget.id(), known(forget.id()));
    }

    private void relocate(RegistryCommand.Relocate relocate) {
        OutcomeEntry entry = realm.entry(relocate.id());
        if (entry != null && entry.hasFingerprint(relocate.resource(), relocate.from())) {
            List<BranchRecord> branches = new ArrayList<>();
            for (BranchRecord branch : entry.branches()) {
                Map<String, Fingerprint> fingerprints =
                        new TreeMap<>(BranchDetail.of(branch).fingerprints());
                boolean hasMoved = fingerprints.replace(relocate.resource(), relocate.from(), relocate.to());
                branches.add(hasMoved ? BranchDetail.stamp(branch, fingerprints) : branch);
            }
            store(entry.with(RegistryLimits.printable(relocate.note()), branches));
        }
        answer(relocate.id(), known(relocate.id()));
    }

    /** Stores an entry, or removes it if it has no purpose any more. An abort must exclude a commit while its epoch is open. */
    private void store(OutcomeEntry entry) {
        if (entry.isFinished() && (entry.isCommitted() || !isOpen(entry.id().epoch()))) {
            realm.remove(entry);
        } else {
            realm.put(entry);
        }
    }

    private void read(GlobalId after) {
        epochs = realm.epochs();
        int items = 0;
        for (OutcomeEntry entry : realm.entriesAfter(after)) {
            if (items >= RegistryLimits.PAGE) {
                return;
            }
            entries.add(entry);
            items += entry.items();
        }
    }
}
