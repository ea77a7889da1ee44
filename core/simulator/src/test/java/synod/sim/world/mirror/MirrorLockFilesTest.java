package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.replica.EnsembleSeed;
import synod.service.locks.master.LockService;
import synod.service.locks.state.AclNames;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockStatus;
import synod.service.locks.state.LockTable;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorSettings;
import synod.sim.host.SimServer;
import synod.sim.world.Workload;
import synod.tree.Paths;

/** The files and access lists of the lock service across switches and promotions. */
@Tag("full")
final class MirrorLockFilesTest {
    private static final AclNames READ_ONLY = new AclNames(AclNames.ANYONE, AclNames.SUPER, AclNames.SUPER);

    /** A copy with this content is longer than a batch. */
    private static final String LARGE = "x".repeat(MirrorSettings.TINY.batchBytes());

    private SitePair pair = new SitePair(1, 1);

    private static LockTable table(Site site) {
        return LockService.table(site.leader().replica().clientSide(LockService.ID));
    }

    private static long instance(Site site, String path) {
        return Objects.requireNonNull(table(site).node(Paths.of(path)), path).instance();
    }

    private static Map<String, String> files(Site site) {
        Map<String, String> all = new TreeMap<>();
        for (LockNode node : table(site).nodes()) {
            assertThat(table(site).children(node)).hasSize(node.children());
            if (!node.isDirectory()) {
                all.put(Paths.text(node.path()), Paths.text(node.content()));
            }
        }
        return all;
    }

    /** Returns a client of a site whose lock service takes writes. */
    private ScriptedLockClient writer(Site site) {
        pair.sites.await(
                "the delay ends", 200 * SECOND, () -> site.leader().status().lockDelayMillis() == 0);
        return new ScriptedLockClient(site);
    }

    private static LockStatus create(ScriptedLockClient client, String path, String content) {
        client.create(path, content);
        return client.awaitReply().status();
    }

    private void write(Site site, String path, String content) {
        assertThat(create(writer(site), path, content)).isEqualTo(LockStatus.OK);
    }

    private void protectRoot(Site site) {
        LockStatus status = new ScriptedLockClient(site, true)
                .run(session ->
                        new LockCommand.SetAcl(session, instance(site, "/"), READ_ONLY, LockCommand.ANY_GENERATION));
        assertThat(status).isEqualTo(LockStatus.OK);
    }

    private void switchOver(Site from, Site to) {
        pair.follow(to, from, from.config(WHOLE, "/", 0, false));
        assertThat(to.operate((tasks, then) -> tasks.promote(from.name, then))).isEmpty();
        pair.sites.await("the switch", () -> to.isIn(MirrorPhase.FINISHED, from));
    }

    private void assertRefused(String reason) {
        assertThat(pair.follow(WHOLE).beginPromotion()).isEmpty();
        pair.awaitPhase(MirrorPhase.FOLLOWING);
        assertThat(pair.state().cancellation()).contains(reason);
        assertThat(pair.source.leader().state().activeFences()).isEmpty();
    }

    private static boolean hasFiles(MirrorMessage message) {
        return message instanceof MirrorMessage.Fenced fenced
                && fenced.lockFiles().length() > 0;
    }

    private void change(UnaryOperator<MirrorMessage> change) {
        pair.sites.line.tap = (from, to, message) -> change.apply(message).encode();
    }

    @Test
    void switchCarriesFilesAndAccessListsButNoEphemeralNodes() {
        ScriptedLockClient client = writer(pair.source);
        client.run(session -> new LockCommand.Create(session, Paths.of("/dir"), true, false, Bytes.EMPTY, null));
        client.run(
                session -> new LockCommand.Create(session, Paths.of("/dir/alive"), false, true, Paths.of("x"), null));
        create(client, "/dir/config", "east");
        client.acquire("/dir/held", 0);
        protectRoot(pair.source);
        assertThat(files(pair.source)).hasSize(3);

        switchOver(pair.source, pair.mirror);
        pair.kill(pair.mirror.leader(), 1);

        assertThat(files(pair.mirror)).containsOnly(entry("/dir/config", "east"), entry("/dir/held", ""));
        assertThat(create(writer(pair.mirror), "/new", "anonymous")).isEqualTo(LockStatus.NO_PERMISSION);
        assertThat(writer(pair.mirror).acquire("/dir/held", 0).fence()).isOdd();
        assertThat(files(SiteBackups.seed(pair.sites, SiteBackups.backUp(pair.mirror), EnsembleSeed.Options.CLONE)))
                .isEqualTo(files(pair.mirror));
    }

    @Test
    void deletedFileDoesNotReturnAfterFurtherSwitches() {
        Site third = pair.add(1, MirrorSettings.TINY);
        write(pair.source, "/old", "east");
        switchOver(pair.source, pair.mirror);
        write(pair.mirror, "/new", "west");
        assertThat(writer(pair.mirror).run(session -> new LockCommand.Delete(session, instance(pair.mirror, "/old"))))
                .isEqualTo(LockStatus.OK);

        switchOver(pair.mirror, third);
        switchOver(third, pair.source);

        assertThat(files(pair.source)).containsOnly(entry("/new", "west"));
    }

    @Test
    void failbackAfterAPromotionKeepsWhatThePromotedSiteNeverHad() {
        write(pair.source, "/only-east", "east");
        write(pair.source, "/both", "east");
        protectRoot(pair.source);
        pair.follow(WHOLE).cut();
        pair.promoteWithLoss();
        write(pair.mirror, "/both", "west");
        pair.heal();
        pair.awaitPhase(MirrorPhase.FINISHED);

        switchOver(pair.mirror, pair.source);

        assertThat(files(pair.source)).containsOnly(entry("/only-east", "east"), entry("/both", "west"));
        assertThat(create(writer(pair.source), "/new", "anonymous")).isEqualTo(LockStatus.NO_PERMISSION);
    }

    @Test
    void ownFileOfTheMirrorInheritsTheAccessListsOfTheSource() {
        write(pair.mirror, "/stale", "west");
        protectRoot(pair.source);

        switchOver(pair.source, pair.mirror);

        assertThat(Objects.requireNonNull(table(pair.mirror).node(Paths.of("/stale")))
                        .acl())
                .isEqualTo(READ_ONLY);
    }

    @Test
    void tooManyFilesCancelTheSwitchBeforeThePause() {
        pair = new SitePair(1, 1, 1, MirrorSettings.DEFAULTS);
        Site mirror = pair.add(1, MirrorSettings.DEFAULTS, new Workload() {
            @Override
            public JournalSettings journal(SimServer node, JournalSettings usual) {
                return JournalSettings.defaults();
            }
        });
        ScriptedLockClient client = writer(pair.source);
        for (int i = 0; i < 33; i++) {
            assertThat(create(client, "/f" + i, "x".repeat(LockNode.MAX_CONTENT_BYTES)))
                    .isEqualTo(LockStatus.OK);
        }
        assertRefused("synod locks usage");

        for (String path : new String[] {"/f0", "/f1"}) {
            client.run(session -> new LockCommand.Delete(session, instance(pair.source, path)));
        }
        switchOver(pair.source, mirror);
        assertThat(files(mirror)).hasSize(31);
    }

    @Test
    void lineThatCannotCarryTheFilesCancelsTheSwitchBeforeTheFence() {
        write(pair.source, "/large", LARGE);
        pair.sites.line.tap = (from, to, message) -> hasFiles(message) ? null : message.encode();

        assertThat(pair.follow(WHOLE).beginPromotion()).isEmpty();
        pair.awaitPhase(MirrorPhase.FOLLOWING);

        assertThat(pair.source.leader().state().activeFences()).isEmpty();
    }

    @Test
    void repeatedQuestionsDoNotFillASlowLineWithCopies() {
        write(pair.source, "/large", LARGE);
        assertThat(writer(pair.source).acquire("/large", 0).fence()).isOdd();
        pair.follow(WHOLE);
        pair.sites.line.delayNanos = SECOND;
        List<MirrorMessage> sent = new ArrayList<>();
        change(message -> {
            sent.add(message);
            return message;
        });

        assertThat(pair.beginPromotion()).isEmpty();
        pair.awaitPhase(MirrorPhase.FINISHED);

        assertThat(sent).filteredOn(MirrorLockFilesTest::hasFiles).hasSize(2);
        assertThat(files(pair.mirror)).containsOnlyKeys("/large");
    }

    @Test
    void mirrorThatTakesNoFilesSwitchesOnlyIfTheSourceHasNone() {
        change(message -> message instanceof MirrorMessage.Fence fence
                ? new MirrorMessage.Fence(fence.mirror(), fence.attempt(), fence.step(), 0)
                : message);
        protectRoot(pair.source);
        assertRefused("synod upgrade finish");

        Site unused = pair.add(1, MirrorSettings.TINY);
        switchOver(unused, pair.add(1, MirrorSettings.TINY));
    }

    @Test
    void damagedCopyIsNotAdopted() {
        change(message -> message instanceof MirrorMessage.Fenced fenced
                        && fenced.lockFiles().length() > 0
                ? new MirrorMessage.Fenced(
                        fenced.attempt(),
                        fenced.state(),
                        fenced.zxid(),
                        fenced.text(),
                        fenced.registry(),
                        fenced.lockFiles().slice(0, fenced.lockFiles().length() - 1))
                : message);

        assertThat(pair.follow(WHOLE).beginPromotion()).isEmpty();
        pair.awaitPhase(MirrorPhase.FOLLOWING);

        assertThat(pair.state().cancellation()).contains("cannot be read");
        assertThat(pair.source.leader().state().activeFences())
                .noneMatch(fence -> fence.state() == SourceFence.State.FENCED);
    }
}
