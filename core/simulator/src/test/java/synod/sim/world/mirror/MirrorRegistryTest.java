package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.MalformedBytesException;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.registry.Ruling;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorSettings;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/** The decisions of the outcome registry across switches and promotions. */
@Tag("full")
final class MirrorRegistryTest {
    private static final List<BranchRecord> BRANCHES = List.of(new BranchRecord(0, "a", BranchState.PENDING, ""));

    private SitePair pair = new SitePair(1, 1);
    private EpochId epoch = EpochId.NONE;

    private static ClientRequest request(RegistryCommand command) {
        return new ClientRequest.ServiceCall(RegistryRequest.SERVICE, new RegistryRequest("bank", command).encode());
    }

    private static RegistryReply reply(SiteClient.Result result) {
        assertThat(result.error()).isZero();
        try {
            ReplyDecoder in = new ReplyDecoder();
            in.wrap(result.frame());
            return RegistryReply.decode(Objects.requireNonNull(in.readBuffer()));
        } catch (MalformedBytesException e) {
            throw new AssertionError(e);
        }
    }

    private RegistryCommand decide(long sequence) {
        return new RegistryCommand.Decide(new GlobalId(epoch, sequence), BRANCHES);
    }

    /** Commits the transaction 1 at the source, and leaves the transaction 2 undecided. */
    private void begin() {
        pair.follow(WHOLE);
        pair.create(RegistryRequest.REALMS);
        pair.create(RegistryRequest.path("bank"));
        epoch = reply(pair.client.call(request(new RegistryCommand.Open("m", 1))))
                .epochs()
                .get(0)
                .id();
        assertThat(reply(pair.client.call(request(decide(1)))).rulings()).containsExactly(Ruling.COMMITTED);
        pair.awaitEqual();
    }

    private List<Ruling> rulingsAt(Site site, long... sequences) {
        SiteClient client = pair.clientOf(site);
        List<Ruling> rulings = new ArrayList<>();
        for (long sequence : sequences) {
            RegistryCommand resolve = new RegistryCommand.Resolve(EpochId.NONE, List.of(new GlobalId(epoch, sequence)));
            rulings.addAll(reply(client.call(request(resolve))).rulings());
        }
        return rulings;
    }

    private void switchBack() {
        pair.follow(pair.source, pair.mirror, pair.mirror.config(WHOLE, "/", 0, false));
        assertThat(pair.source.operate((tasks, then) -> tasks.promote(pair.mirror.name, then)))
                .isEmpty();
        pair.sites.await("the switch back", () -> pair.source.isIn(MirrorPhase.FINISHED, pair.mirror));
    }

    @Test
    void aSwitchCarriesTheDecisionsInBothDirections() {
        begin();
        pair.promote();
        pair.kill(pair.mirror.leader(), 1);
        assertThat(rulingsAt(pair.mirror, 1, 2)).containsExactly(Ruling.COMMITTED, Ruling.FENCED);

        switchBack();
        assertThat(rulingsAt(pair.source, 1, 2)).containsExactly(Ruling.COMMITTED, Ruling.FENCED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void everyAnsweredDecisionSurvivesASwitchUnderLoad(int seed) {
        pair = new SitePair(seed, 3, 3, MirrorSettings.TINY);
        begin();
        assertThat(pair.beginPromotion()).isEmpty();
        List<Long> committed = new ArrayList<>();
        for (long next = 10; !pair.mirror.isIn(MirrorPhase.FINISHED, pair.source); next++) {
            long sequence = next;
            assertThat(sequence).as("the switch ends").isLessThan(20_000);
            if (pair.client.server() != null && pair.client.pending() < 4) {
                pair.client.send(request(decide(sequence)), result -> {
                    if (result.error() == 0 && reply(result).rulings().contains(Ruling.COMMITTED)) {
                        committed.add(sequence);
                    }
                });
            }
            pair.sites.run(Sites.MILLISECOND);
        }

        assertThat(rulingsAt(
                        pair.mirror,
                        committed.stream().mapToLong(Long::longValue).toArray()))
                .isNotEmpty()
                .containsOnly(Ruling.COMMITTED);
    }

    @Test
    void aRegistryThatIsTooLargeCancelsTheSwitchBeforeThePause() {
        begin();
        List<BranchRecord> many = IntStream.range(0, 50)
                .mapToObj(number -> new BranchRecord(number, "a", BranchState.PENDING, ""))
                .toList();
        for (int i = 0; i < 400; i++) {
            reply(pair.client.call(request(new RegistryCommand.Decide(new GlobalId(epoch, 10 + i), many))));
        }
        assertThat(pair.beginPromotion()).isEmpty();
        pair.awaitPhase(MirrorPhase.FOLLOWING);

        assertThat(pair.state().cancellation()).contains("synod tx list");
        assertThat(pair.source.leader().state().isReadOnly()).isFalse();
    }

    @Test
    void aPromotionWithoutTheSourcePresumesNothing() {
        begin();
        pair.cut();
        pair.promoteWithLoss();

        assertThat(rulingsAt(pair.mirror, 1, 2)).containsOnly(Ruling.UNKNOWN);
    }

    @Test
    void anOldSourceThatTakesWritesAgainCannotContradictItsSuccessor() {
        begin();
        pair.promote();
        pair.cut();
        pair.source.submit(new ShippingCommand.Unfence());

        assertThat(reply(pair.clientOf(pair.source).call(request(decide(2)))).rulings())
                .containsExactly(Ruling.UNKNOWN);
    }

    @Test
    void theFenceOfAnOperatorKeepsTheRegistry() {
        begin();
        assertThat(pair.source.operate((tasks, then) -> tasks.fence(then))).isEmpty();
        pair.source.submit(new ShippingCommand.Unfence());

        assertThat(reply(pair.clientOf(pair.source).call(request(decide(2)))).rulings())
                .containsExactly(Ruling.COMMITTED);
    }
}
