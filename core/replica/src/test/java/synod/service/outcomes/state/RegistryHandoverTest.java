package synod.service.outcomes.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryLimits;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.registry.Ruling;

/** Moves the outcome registry between ensembles. */
final class RegistryHandoverTest {
    private static final List<BranchRecord> BRANCHES = List.of(new BranchRecord(0, "a", BranchState.PENDING, ""));

    private record At(long slot, long timeMillis, long leadership, int featureLevel) implements Turn {}

    private static final class Site {
        final OutcomeRegistry registry = new OutcomeRegistry(RegistryLimits.USUAL, session -> true);
        final long id;
        final RegistryHandover handover = registry.handover();

        Site(long id) {
            this.id = id;
        }

        RegistryReply send(RegistryCommand command) {
            return registry.execute(new RegistryRequest("bank", command), 1, id, 0);
        }

        EpochId open() {
            return send(new RegistryCommand.Open("m", 5)).epochs().get(0).id();
        }

        Ruling decide(GlobalId transaction) {
            return send(new RegistryCommand.Decide(transaction, BRANCHES))
                    .rulings()
                    .get(0);
        }

        List<Ruling> resolve(GlobalId... transactions) {
            return send(new RegistryCommand.Resolve(EpochId.NONE, List.of(transactions)))
                    .rulings();
        }

        Site switchTo(Site next) {
            Bytes copy = handover.copy(id);
            assertThat(next.handover.check(copy)).isNull();
            next.handover.adopt(copy, next.id, 7);
            return next;
        }

        Site restoredAs(long otherId) throws MalformedBytesException {
            List<Bytes> blocks = new ArrayList<>();
            SnapshotSection section = registry.snapshot();
            assertThat(section.write(1_000, blocks::add)).isTrue();
            Site restored = new Site(otherId);
            SectionLoader<OutcomeRegistry> loader = restored.registry.loader();
            for (Bytes block : blocks) {
                loader.accept(block);
            }
            assertThat(loader.finish().digest()).isEqualTo(registry.digest());
            return restored;
        }
    }

    private final Site east = new Site(1);
    private final Site west = new Site(2);
    private final EpochId epoch = east.open();
    private final GlobalId committed = new GlobalId(epoch, 1);
    private final GlobalId delegated = new GlobalId(epoch, 2);
    private final GlobalId undecided = new GlobalId(epoch, 3);

    RegistryHandoverTest() {
        east.decide(committed);
        east.send(new RegistryCommand.Delegate(delegated, BRANCHES, "local"));
    }

    private void assertKnowsAll(Site site) {
        assertThat(site.resolve(committed, delegated, undecided))
                .containsExactly(Ruling.COMMITTED, Ruling.DELEGATED, Ruling.FENCED);
    }

    private void assertPresumesNothing(Site site) {
        assertThat(site.resolve(committed, delegated, undecided))
                .containsExactly(Ruling.COMMITTED, Ruling.UNKNOWN, Ruling.UNKNOWN);
    }

    @Test
    void theSuccessorKnowsEveryOutcomeAndDecidesNoOldTransaction() throws MalformedBytesException {
        east.switchTo(west);

        assertKnowsAll(west);
        assertKnowsAll(west.restoredAs(west.id));
        assertThat(west.decide(undecided)).isEqualTo(Ruling.FENCED);
        assertThat(west.send(new RegistryCommand.Settle(delegated, true)).rulings())
                .containsExactly(Ruling.COMMITTED);
        assertThat(west.decide(new GlobalId(west.open(), 1))).isEqualTo(Ruling.COMMITTED);
    }

    @Test
    void aSwitchBackBeginsAnotherOrigin() {
        GlobalId atWest = new GlobalId(east.switchTo(west).open(), 1);
        west.decide(atWest);
        west.switchTo(east);

        assertKnowsAll(east);
        assertThat(east.resolve(atWest)).containsExactly(Ruling.COMMITTED);
        assertThat(east.decide(new GlobalId(east.open(), 1))).isEqualTo(Ruling.COMMITTED);
    }

    @Test
    void onlyTheSuccessorPresumesAborts() throws MalformedBytesException {
        east.switchTo(west);
        east.handover.disown(9);

        assertPresumesNothing(east);
        assertThat(east.decide(undecided)).isEqualTo(Ruling.UNKNOWN);
        assertPresumesNothing(west.restoredAs(3));
        assertPresumesNothing(west.restoredAs(3).switchTo(new Site(4)));
        west.handover.disown(9);
        assertPresumesNothing(west);
    }

    @Test
    void theOldestOriginIsForgotten() {
        Site site = east;
        for (int i = 0; i < RegistryCopies.MAX_ORIGINS; i++) {
            site = site.switchTo(new Site(10 + i));
        }
        assertKnowsAll(site);
        assertPresumesNothing(site.switchTo(west));
    }

    @Test
    void aDecisionAfterThePauseHasNoEffect() throws MalformedBytesException {
        ByteWriter command = new ByteWriter(64);
        Bytes request = new RegistryRequest("bank", new RegistryCommand.Decide(undecided, BRANCHES)).encode();
        OutcomeRegistry.write(command, 1, 1, east.id, request);
        long before = east.registry.digest();
        east.registry.onWriteMode(new At(1, 0, 1, FeatureLevel.SECOND), WriteMode.PAUSED);

        east.registry.apply(new At(1, 0, 1, FeatureLevel.SECOND), new ByteReader(command.toBytes()));
        assertThat(east.registry.digest()).isEqualTo(before);
        east.registry.apply(new At(2, 0, 1, FeatureLevel.FIRST), new ByteReader(command.toBytes()));
        assertThat(east.registry.digest()).as("as in the first release").isNotEqualTo(before);
    }

    @Test
    void eachRefusalNamesTheNextStep() {
        assertThat(east.handover.obstacle()).isNull();
        for (int i = 0; i < RegistryCopies.MAX_ITEMS / 2; i++) {
            east.decide(new GlobalId(epoch, 10 + i));
        }
        assertThat(east.handover.obstacle()).contains("synod tx list");
    }

    @Test
    void aDamagedCopyIsRefusedOrLeavesAUsableRegistry() throws MalformedBytesException {
        byte[] copy = east.handover.copy(east.id).toArray();
        assertThat(west.handover.check(Bytes.wrap(Arrays.copyOf(copy, copy.length - 1))))
                .contains("cannot be read");
        for (int bit = 0; bit < Byte.SIZE * copy.length; bit++) {
            byte[] damaged = copy.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            if (west.handover.check(Bytes.wrap(damaged)) == null) {
                west.handover.adopt(Bytes.wrap(damaged), west.id, 7);
                assertThat(west.restoredAs(west.id).resolve(committed, delegated))
                        .hasSize(2);
            }
        }
    }
}
