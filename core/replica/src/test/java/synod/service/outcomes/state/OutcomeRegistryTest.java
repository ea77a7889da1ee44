package synod.service.outcomes.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.DataRoom;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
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
import synod.registry.RegistryRequest;
import synod.registry.Ruling;

/** Tests the rules of the outcome registry, one command at a time. */
final class OutcomeRegistryTest {
    private static final BranchRecord FIRST = new BranchRecord(0, "a", BranchState.PENDING, "");
    private static final BranchRecord SECOND = new BranchRecord(1, "b", BranchState.PENDING, "");
    private static final RegistryLimits SMALL = new RegistryLimits(2, 3, 2, 16);

    private final Set<Long> sessions = new TreeSet<>(List.of(1L));
    private OutcomeRegistry registry = new OutcomeRegistry(RegistryLimits.USUAL, sessions::contains);
    private long ensemble = 9;
    private long timeMillis;

    private RegistryReply send(RegistryCommand command) {
        return registry.execute(new RegistryRequest("bank", command), 1, ensemble, timeMillis);
    }

    private EpochId open(String instance) {
        return send(new RegistryCommand.Open(instance, 5)).epochs().get(0).id();
    }

    private Ruling decide(EpochId epoch, long sequence) {
        return send(new RegistryCommand.Decide(new GlobalId(epoch, sequence), List.of(FIRST, SECOND)))
                .rulings()
                .get(0);
    }

    private Ruling resolve(EpochId sender, EpochId epoch, long sequence) {
        return send(new RegistryCommand.Resolve(sender, List.of(new GlobalId(epoch, sequence))))
                .rulings()
                .get(0);
    }

    private void report(EpochId sender, EpochId epoch, BranchRecord branch, BranchState state) {
        send(new RegistryCommand.Report(
                sender, List.of(new RegistryCommand.Progress(new GlobalId(epoch, 1), true, branch.with(state, "")))));
    }

    private List<OutcomeEntry> entries() {
        return send(new RegistryCommand.Read(GlobalId.FIRST)).entries();
    }

    @Test
    void r8_registryOfAServerAnswersNothingOutsideTheLog() {
        registry.restrictToLog();
        assertThatThrownBy(this::entries).hasMessageContaining("rule R8");
    }

    @Test
    void r1_secondWriterGetsTheFirstOutcome() {
        EpochId epoch = open("m");
        assertThat(decide(epoch, 1)).isEqualTo(Ruling.COMMITTED);
        assertThat(send(new RegistryCommand.Abort(new GlobalId(epoch, 1), "")).rulings())
                .containsExactly(Ruling.COMMITTED);
        assertThat(resolve(epoch, epoch, 2)).isEqualTo(Ruling.ABORTED);
        assertThat(decide(epoch, 2)).isEqualTo(Ruling.ABORTED);
    }

    @Test
    void c69_closedEpochDividesItsTransactions() {
        EpochId epoch = open("m");
        List<Ruling> answers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            if (i == 40) {
                send(new RegistryCommand.Close(epoch));
            }
            answers.add(decide(epoch, i));
        }
        for (int i = 0; i < 100; i++) {
            assertThat(resolve(EpochId.NONE, epoch, i))
                    .isEqualTo(answers.get(i))
                    .isEqualTo(i < 40 ? Ruling.COMMITTED : Ruling.FENCED);
        }
    }

    @Test
    void r5_onlyTheEndOfTheSessionClosesAnEpoch() {
        EpochId epoch = open("m");
        timeMillis = Long.MAX_VALUE;
        assertThat(send(new RegistryCommand.Sweep()).epochs()).hasSize(1);
        assertThat(resolve(EpochId.NONE, epoch, 1)).isEqualTo(Ruling.IN_PROGRESS);
        sessions.clear();
        assertThat(send(new RegistryCommand.Sweep()).epochs()).isEmpty();
        assertThat(decide(epoch, 1)).isEqualTo(Ruling.FENCED);
        assertThat(open("m")).isGreaterThan(epoch);
    }

    @Test
    void r6_abortsEndWithTheirEpoch() {
        EpochId epoch = open("m");
        resolve(epoch, epoch, 1);
        assertThat(entries()).hasSize(1);
        open("m");
        assertThat(entries()).isEmpty();
        assertThat(decide(epoch, 1)).isEqualTo(Ruling.FENCED);
    }

    @Test
    void r7_entryStaysUntilItsOwnerHasFinishedAllBranches() {
        EpochId epoch = open("m");
        decide(epoch, 1);
        report(epoch, epoch, FIRST, BranchState.FINISHED);
        report(open("peer"), epoch, SECOND, BranchState.FINISHED);
        assertThat(entries()).hasSize(1);
        report(epoch, epoch, SECOND, BranchState.HEURISTIC_ROLLBACK);
        report(epoch, epoch, SECOND, BranchState.ABSENT);
        assertThat(entries()).hasSize(1);
        send(new RegistryCommand.Forget(new GlobalId(epoch, 1), "b", "gone"));
        assertThat(entries()).isEmpty();
    }

    @Test
    void confirmedCommitEndsAHazard() {
        EpochId epoch = open("m");
        decide(epoch, 1);
        report(epoch, epoch, FIRST, BranchState.HEURISTIC_HAZARD);
        report(epoch, epoch, SECOND, BranchState.FINISHED);
        assertThat(entries()).hasSize(1);
        report(epoch, epoch, FIRST, BranchState.FINISHED);
        report(epoch, epoch, FIRST, BranchState.HEURISTIC_HAZARD);
        assertThat(entries()).isEmpty();
    }

    @Test
    void r9_fullRegistryRefusesDecisionsAndStillRecovers() {
        registry = new OutcomeRegistry(SMALL, sessions::contains);
        EpochId first = open("m");
        EpochId second = open("n");
        assertThat(List.of(decide(first, 1), decide(first, 2), decide(first, 3), decide(second, 1), decide(second, 2)))
                .containsExactly(Ruling.COMMITTED, Ruling.COMMITTED, Ruling.FULL, Ruling.COMMITTED, Ruling.FULL);
        assertThat(resolve(first, first, 3)).isEqualTo(Ruling.FENCED);
        assertThat(decide(first, 3)).isEqualTo(Ruling.FENCED);
        open("o");
        open("p");
        assertThat(send(new RegistryCommand.Open("q", 5)).epochs()).isEmpty();
        registry.execute(new RegistryRequest("second", new RegistryCommand.Open("m", 5)), 1, ensemble, 0);
        assertThat(registry.execute(new RegistryRequest("third", new RegistryCommand.Open("m", 5)), 1, ensemble, 0)
                        .epochs())
                .isEmpty();
    }

    @Test
    void r9_fullMemoryRefusesDecisionsAndStillTakesManagers() {
        DataRoom[] room = {DataRoom.ANY};
        registry = new OutcomeRegistry(RegistryLimits.USUAL, sessions::contains, () -> room[0]);
        EpochId first = open("m");
        assertThat(decide(first, 1)).isEqualTo(Ruling.COMMITTED);
        room[0] = new DataRoom() {
            @Override
            public boolean admitsData() {
                return false;
            }

            @Override
            public boolean admitsSessions() {
                return true;
            }

            @Override
            public boolean hasReserve() {
                return true;
            }
        };
        assertThat(decide(first, 2)).isEqualTo(Ruling.FULL);
        assertThat(resolve(open("n"), first, 1)).isEqualTo(Ruling.COMMITTED);
    }

    /** A backup can lack decisions, so the restored registry must not presume an abort. */
    @Test
    void restoredOrNewRegistryDoesNotGuess() {
        EpochId epoch = open("m");
        decide(epoch, 1);
        ensemble++;
        send(new RegistryCommand.Sweep());
        assertThat(resolve(open("m"), epoch, 1)).isEqualTo(Ruling.COMMITTED);
        assertThat(resolve(epoch, epoch, 2)).isEqualTo(Ruling.UNKNOWN);
        ensemble--;
        registry = new OutcomeRegistry(RegistryLimits.USUAL, sessions::contains);
        assertThat(decide(epoch, 2)).isEqualTo(Ruling.UNKNOWN);
        assertThat(registry.isUnused()).isTrue();
        send(new RegistryCommand.Open("m", 6));
        assertThat(resolve(epoch, epoch, 2)).isEqualTo(Ruling.UNKNOWN);
    }

    @Test
    void snapshotKeepsTheStateOfItsMoment() throws MalformedBytesException {
        EpochId epoch = open("m");
        decide(epoch, 1);
        long digest = registry.digest();
        SnapshotSection section = registry.snapshot();
        decide(epoch, 2);
        assertThat(registry.digest()).isNotEqualTo(digest);
        List<Bytes> blocks = new ArrayList<>();
        while (!section.write(1, blocks::add)) {
            assertThat(blocks).hasSizeLessThan(9);
        }
        SectionLoader<OutcomeRegistry> loader = new OutcomeRegistry(RegistryLimits.USUAL, sessions::contains).loader();
        for (Bytes block : blocks) {
            loader.accept(block);
        }
        assertThat(loader.finish().digest()).isEqualTo(digest);
        SectionLoader<OutcomeRegistry> cut = new OutcomeRegistry(RegistryLimits.USUAL, sessions::contains).loader();
        cut.accept(blocks.get(0));
        assertThatThrownBy(cut::finish).isInstanceOf(MalformedBytesException.class);
    }

    @Test
    void relocationReplacesOnlyTheNamedFingerprint() {
        GlobalId id = new GlobalId(open("m"), 1);
        BranchRecord first = FIRST.with(BranchState.PENDING, "@a=0000000000000001,local=0000000000000001 77");
        BranchRecord second = SECOND.with(BranchState.PENDING, "@b=0000000000000001,local=0000000000000001 ");
        BranchRecord without = new BranchRecord(2, "local", BranchState.PENDING, "@local=neither a fingerprint");
        send(new RegistryCommand.Delegate(id, List.of(first, second, without), "local"));
        send(new RegistryCommand.Relocate(id, "local", Fingerprint.of(1), Fingerprint.of(2), "ann: moved"));
        send(new RegistryCommand.Relocate(id, "b", Fingerprint.of(1), Fingerprint.NONE, "bob: moved"));
        send(new RegistryCommand.Relocate(id, "a", Fingerprint.of(9), Fingerprint.of(2), "no effect"));
        OutcomeEntry entry = entries().getFirst();
        assertThat(entry.branches())
                .map(BranchRecord::detail)
                .containsExactly(
                        "@a=0000000000000001,local=0000000000000002 77", "@local=0000000000000002 ", without.detail());
        assertThat(entry.note()).isEqualTo("bob: moved");
        assertThat(entry.isDelegated()).isTrue();
    }

    @Test
    void eachKindOfCommandKeepsItsCodeAndItsFields() throws MalformedBytesException {
        EpochId epoch = new EpochId(1, 2);
        GlobalId id = new GlobalId(epoch, 3);
        List<RegistryCommand> byCode = List.of(
                new RegistryCommand.Open("m", 5),
                new RegistryCommand.Close(epoch),
                new RegistryCommand.Decide(id, List.of(FIRST)),
                new RegistryCommand.Resolve(epoch, List.of(id)),
                new RegistryCommand.Report(epoch, List.of(new RegistryCommand.Progress(id, true, FIRST))),
                new RegistryCommand.Sweep(),
                new RegistryCommand.Read(id),
                new RegistryCommand.Abort(id, "stuck"),
                new RegistryCommand.Forget(id, "a", "gone"),
                new RegistryCommand.Delegate(id, List.of(FIRST), "local"),
                new RegistryCommand.Settle(id, true),
                new RegistryCommand.Relocate(id, "a", Fingerprint.UNKNOWN, Fingerprint.of(-1), "moved"));

        assertThat(byCode)
                .<Class<?>>map(RegistryCommand::getClass)
                .containsExactlyInAnyOrder(RegistryCommand.class.getPermittedSubclasses());
        for (int i = 0; i < byCode.size(); i++) {
            RegistryRequest request = new RegistryRequest("bank", byCode.get(i));
            ByteReader in = new ByteReader(request.encode());
            assertThat(in.readText()).isEqualTo("bank");
            assertThat(in.readByte()).as("%s", request).isEqualTo(i + 1);
            assertThat(RegistryRequest.decode(request.encode())).isEqualTo(request);
        }
    }

    /** A request that the receiving server accepts is applied on all servers, so it must not break an assertion. */
    @Test
    void damagedRequestsAreRefusedOrHarmless() {
        registry = new OutcomeRegistry(SMALL, sessions::contains);
        SplittableRandom random = new SplittableRandom(1);
        EpochId epoch = open("m");
        List<BranchState> states = List.of(BranchState.values());
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            epoch = i % 20 != 0
                    ? epoch
                    : send(new RegistryCommand.Open("m", 5)).epochs().stream()
                            .map(OpenEpoch::id)
                            .findFirst()
                            .orElse(epoch);
            GlobalId id = new GlobalId(epoch, random.nextInt(3));
            BranchRecord branch = FIRST.with(states.get(random.nextInt(states.size())), "x");
            List<RegistryCommand> commands = List.of(
                    new RegistryCommand.Decide(id, List.of(FIRST)),
                    new RegistryCommand.Resolve(epoch, List.of(id)),
                    new RegistryCommand.Report(
                            epoch, List.of(new RegistryCommand.Progress(id, random.nextBoolean(), branch))),
                    new RegistryCommand.Forget(id, "a", ""),
                    new RegistryCommand.Abort(id, ""));
            byte[] bytes = new RegistryRequest("bank", commands.get(random.nextInt(commands.size())))
                    .encode()
                    .toArray();
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(16));
            try {
                registry.execute(RegistryRequest.decode(Bytes.wrap(bytes)), 1, ensemble, 0);
            } catch (MalformedBytesException e) {
                refused++;
            }
            if (i % 100 == 99) {
                registry = new OutcomeRegistry(SMALL, sessions::contains);
            }
        }
        assertThat(refused).isBetween(1_000, 10_000);
    }
}
