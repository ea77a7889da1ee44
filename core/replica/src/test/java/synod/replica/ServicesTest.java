package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryRequest;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.Service;
import synod.replica.log.UnusableStateException;
import synod.replica.snapshot.SnapshotHeader;
import synod.replica.snapshot.StateLoader;
import synod.replica.snapshot.StateSnapshot;
import synod.service.capacity.CapacityService;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockCommandCodec;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.SourceFence;
import synod.service.outcomes.state.OutcomeRegistry;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.snapshot.SnapshotInfo;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;

/** Tests what all services have in common: their sections in a snapshot, and their obstacles to ZAB. */
class ServicesTest {
    private static final long SLOT = 1;
    private static final long SESSION = 7;

    /** The blocks that the first release writes for {@link Server#useRegistry} at its level. They must never change. */
    private static final Path FORMAT_3 = Path.of("src/test/resources/synod/replica/snapshot-format-3.txt");

    private static final long FORMAT_3_DIGEST = 0x20201b13e91884d3L;

    private static final class Server {
        final Services services = Services.all(ZooKeeperSettings.tiny());
        final LogApplier applier = new StateLoader(FeatureLevel.SUPPORTED, services.hosted()).finish();

        Server(int level) {
            applier.apply(SLOT, LogApplier.raise(level), new OutgoingBatches(NodeId.of(1), 0, 1));
        }

        private Server apply(int service, Consumer<ByteWriter> command) throws MalformedBytesException {
            ByteWriter own = new ByteWriter(64);
            command.accept(own);
            ByteWriter out = new ByteWriter(64);
            out.writeByte(service);
            out.writeSized(own.toBytes());
            applier.machines().apply(applier, new ByteReader(out.toBytes()));
            return this;
        }

        Server useLocks() throws MalformedBytesException {
            LockCommand open = new LockCommand.OpenSession(7, false, List.of(), Bytes.EMPTY, 1_000);
            return apply(LockService.ID, out -> LockCommandCodec.write(out, applier.leadership(), open));
        }

        Server useRegistry() throws MalformedBytesException {
            RegistryRequest open = new RegistryRequest("bank", new RegistryCommand.Open("manager", 5));
            return apply(RegistryRequest.SERVICE, out -> OutcomeRegistry.write(out, 1, SESSION, 9, open.encode()));
        }

        Server useCapacities() throws MalformedBytesException {
            return apply(CapacityService.ID, out -> {
                out.writeInt(1);
                out.writeLong(1 << 20);
            });
        }

        List<Bytes> snapshot() {
            List<Bytes> blocks = new ArrayList<>();
            StateSnapshot snapshot = new StateSnapshot(applier);
            boolean isComplete = false;
            while (!isComplete) {
                isComplete = snapshot.advance(1_000, block -> blocks.add(Bytes.wrap(block.toArray())));
            }
            return blocks;
        }
    }

    private static LogApplier load(Services services, LevelRange levels, List<Bytes> blocks) {
        StateLoader loader = new StateLoader(levels, services.hosted());
        loader.begin(SnapshotInfo.of(SLOT, 1, new SnapshotHeader(null, Bytes.EMPTY).encode()));
        blocks.forEach(loader::block);
        return loader.finish();
    }

    private static LogApplier load(List<Bytes> blocks) {
        return load(Services.all(ZooKeeperSettings.tiny()), FeatureLevel.SUPPORTED, blocks);
    }

    private static List<Bytes> ofFirstRelease() throws IOException {
        return Files.readAllLines(FORMAT_3).stream()
                .map(line -> Bytes.wrap(Base64.getDecoder().decode(line.substring("block:".length()))))
                .toList();
    }

    @Test
    void snapshotOfTheFirstReleaseIsRead() throws IOException {
        assertThat(load(ofFirstRelease()).digest()).isEqualTo(FORMAT_3_DIGEST);
    }

    @Test
    void secondLevelListsOnlyTheUsedServices() throws MalformedBytesException {
        Server server = new Server(FeatureLevel.SECOND).useLocks().useCapacities();
        List<Bytes> blocks = server.snapshot();

        assertThat(blocks.get(0).toArray())
                .startsWith(4)
                .endsWith(3, Service.ZOOKEEPER, LockService.ID, CapacityService.ID);
        assertThat(blocks).filteredOn(block -> block.length() == 0).hasSize(3);
        assertThat(load(blocks).digest()).isEqualTo(server.applier.digest());
    }

    @Test
    void missingSectionIsRefused() throws MalformedBytesException {
        List<Bytes> blocks = new Server(FeatureLevel.SECOND).useCapacities().snapshot();

        assertThatThrownBy(() -> load(blocks.subList(0, blocks.indexOf(Bytes.EMPTY) + 1)))
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining("before the end of service " + LockService.ID);
    }

    @Test
    void releaseThatCannotReadASnapshotNamesTheReason() {
        List<Bytes> blocks = new Server(FeatureLevel.SECOND).snapshot();
        ZooKeeperSettings settings = ZooKeeperSettings.tiny();
        LevelRange older = new LevelRange(FeatureLevel.FIRST, FeatureLevel.FIRST);

        assertThatThrownBy(() -> load(new Services(settings), FeatureLevel.SUPPORTED, blocks))
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining("service " + LockService.ID + ", which this release does not have");
        assertThatThrownBy(() -> load(Services.all(settings), older, blocks))
                .isInstanceOf(UnusableStateException.class)
                .hasMessageContaining("feature level 2");
    }

    @Test
    void locksAreDroppedOnlyOnRequest() throws MalformedBytesException {
        Server server = new Server(FeatureLevel.SECOND).useCapacities();
        assertThat(server.services.obstaclesToZab(Set.of())).isEmpty();

        server.useLocks();
        assertThat(server.services.obstaclesToZab(Set.of()))
                .singleElement()
                .asString()
                .contains("1 nodes and sessions", "--drop locks");
        assertThat(server.services.obstaclesToZab(Set.of("locks"))).isEmpty();
    }

    @Test
    void guardsMustBeRemovedBeforeZab() {
        Server server = new Server(FeatureLevel.SECOND);
        Tree tree = server.services.zookeeper().tree();
        Caller root = new Caller(SESSION, List.of(Identity.of("super", "")));
        for (String path : List.of("/synod", "/synod/guards", "/synod/guards/app%2Fjobs")) {
            assertThat(server.services.obstaclesToZab(Set.of())).isEmpty();
            Request create =
                    new Request.Create(Paths.of(path), Paths.of("/lock"), Acl.OPEN, CreateMode.PERSISTENT, false);
            tree.execute(create, root, tree.lastZxid() + 1, 0, new Changes());
        }
        assertThat(server.services.obstaclesToZab(Set.of("locks")))
                .singleElement()
                .asString()
                .contains("below /app/jobs:", "synod guard remove");

        Request delete = new Request.Delete(Paths.of("/synod/guards/app%2Fjobs"), -1);
        tree.execute(delete, root, tree.lastZxid() + 1, 0, new Changes());
        assertThat(server.services.obstaclesToZab(Set.of())).isEmpty();
    }

    @Test
    void outcomesOfTransactionsAreNeverDropped() throws MalformedBytesException {
        Server server = new Server(FeatureLevel.SECOND);
        server.services.zookeeper().sessions().open(SESSION, 4_000, 0, 1);
        server.useRegistry();

        assertThat(server.services.obstaclesToZab(Set.of("locks", "outcomes")))
                .singleElement()
                .asString()
                .contains("outcome registry");
    }

    @Test
    void sessionsAndCapacitiesAreNoWrites() throws MalformedBytesException {
        Server server = new Server(FeatureLevel.SECOND).useCapacities();
        server.services.zookeeper().sessions().open(SESSION, 4_000, 0, 1);
        assertThat(server.services.use()).isEqualTo(Services.Use.UNWRITTEN);
    }

    @Test
    void aLockServiceThatIsEmptyAgainMayHaveIssuedTokens() throws MalformedBytesException {
        Server server = new Server(FeatureLevel.SECOND).useLocks();
        LockCommand end = new LockCommand.EndSession(1, false);
        server.apply(LockService.ID, out -> LockCommandCodec.write(out, server.applier.leadership(), end));
        assertThat(server.services.obstaclesToZab(Set.of())).isEmpty();
        assertThat(server.services.use()).isNotEqualTo(Services.Use.UNWRITTEN);
    }

    @Test
    void theEpochOfATransactionManagerThatHasLeftIsAWrite() throws MalformedBytesException {
        Server server = new Server(FeatureLevel.SECOND).useRegistry();
        assertThat(server.services.obstaclesToZab(Set.of())).isEmpty();
        assertThat(server.services.use()).isNotEqualTo(Services.Use.UNWRITTEN);
    }

    @Test
    void aSwitchToZabNamesInheritedAclsAsALoss() {
        Services services = new Server(FeatureLevel.SEVENTH).services;
        assertThat(services.obstaclesToZab(Set.of())).isEmpty();
        services.zookeeper()
                .tree()
                .execute(
                        new Request.SetAcl(Paths.ROOT, InheritedAcls.marked(Acl.READ_ONLY), -1),
                        new Caller(1, List.of(), false, FeatureLevel.SEVENTH),
                        1L << 40,
                        0,
                        new Changes());
        assertThat(services.obstaclesToZab(Set.of("locks")))
                .singleElement()
                .asString()
                .contains("--drop inheritance");
        assertThat(services.obstaclesToZab(Set.of("inheritance"))).isEmpty();
    }

    @Test
    void theFenceOfAnEmptyTreeIsAWrite() throws MalformedBytesException {
        Server server = new Server(FeatureLevel.SECOND);
        ByteWriter out = new ByteWriter(64);
        ZooKeeperCommands.write(
                out, 1, new ShippingCommand.Fence("west", 1, PathFilter.whole(true), SourceFence.Step.FORCE));
        server.applier.machines().apply(server.applier, new ByteReader(out.toBytes()));
        assertThat(server.services.zookeeper().shipping().isFrozen()).isTrue();
        assertThat(server.services.use()).isNotEqualTo(Services.Use.UNWRITTEN);
    }
}
