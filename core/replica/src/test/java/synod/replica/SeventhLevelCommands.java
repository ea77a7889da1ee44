package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.Fingerprint;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockCell;
import synod.service.mirror.state.Lineage;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.TreeChunk;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.SessionRows;
import synod.service.zookeeper.tree.TreeRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.OpCode;

/** The part of the {@link RecordedLog} with the commands and rules that the seventh feature level has added. */
final class SeventhLevelCommands {
    /** Neither its source nor its disk ever answers, so the log gets only the commands of this class. */
    static final MirrorPort SILENT_PORT = new MirrorPort() {
        @Override
        public MirrorSettings settings() {
            return MirrorSettings.TINY;
        }

        @Override
        public MirrorLink dial(MirrorConfig config, String address, MirrorLink receiver) {
            return new MirrorLink() {
                @Override
                public void send(MirrorMessage message) {}

                @Override
                public void close(String reason) {}
            };
        }

        @Override
        public <T> void onDisk(Folder folder, Function<Disk, T> work, Consumer<T> then) {}
    };

    private static final String SOURCE = "east";

    private final Ensemble ensemble;
    private final Ensemble.Node node;
    private final TestClient client;

    /** @param node has the {@link #SILENT_PORT} */
    SeventhLevelCommands(Ensemble ensemble, Ensemble.Node node) {
        this.ensemble = ensemble;
        this.node = node;
        this.client = TestClient.connectAs(ensemble, node, 4_000, List.of(Identity.of("super", "")));
    }

    void send() {
        inheritAcls();
        setLimits();
        relocateResource();
        node.input(() -> node.replica().front().clients().actions().purgeHistory());
        ensemble.runUntil("the history is purged", () -> state().purgedZxid() != 0);
        takeOverLockFiles();
    }

    private ZooKeeperState state() {
        return node.replica().front().state();
    }

    private static Request create(String path, String data, List<Acl> acl) {
        return new Request.Create(Paths.of(path), Paths.of(data), acl, CreateMode.PERSISTENT, false);
    }

    private void write(Request... requests) {
        for (Request request : requests) {
            assertThat(client.write(request).error()).as("%s", request).isZero();
        }
    }

    private List<Acl> acl(String path) {
        return Objects.requireNonNull(state().tree().rows().find(Paths.of(path)))
                .acl();
    }

    private void inheritAcls() {
        List<Acl> team = List.of(Acl.of(Acl.ALL, "sasl", "ann"));
        write(
                create("/team", "", List.of(InheritedAcls.MARK, team.get(0))),
                create("/team/a", "", Acl.OPEN),
                new Request.Multi(List.of(create("/team/a/b", "", Acl.OPEN), create("/team/a/b/c", "", Acl.OPEN))),
                create("/team/open", "", InheritedAcls.EXACTLY_OPEN),
                new Request.SetAcl(Paths.of("/team"), team, -1),
                create("/team/later", "", Acl.OPEN));
        assertThat(acl("/team/a/b/c")).isEqualTo(team);
        assertThat(acl("/team/later")).isEqualTo(Acl.OPEN);
    }

    private void setLimits() {
        String clients = "/synod/limits/principal";
        write(
                create("/synod", "", Acl.OPEN),
                create("/synod/limits", "", Acl.OPEN),
                create(clients, "", Acl.OPEN),
                create(clients + "/x509:urn:shop", "rate=9", Acl.OPEN),
                create(clients + "/digest:ann:" + "A".repeat(27) + "=", "rate=9", Acl.OPEN));
        assertThat(acl(clients)).isNotEqualTo(Acl.OPEN);
    }

    private RegistryReply call(RegistryCommand command) {
        ByteWriter body = new ByteWriter(64);
        body.writeInt(RegistryRequest.SERVICE);
        body.writeSized(new RegistryRequest("bank", command).encode());
        TestClient.Answer answer = client.call(OpCode.SERVICE_CALL, body);
        assertThat(answer.error()).isZero();
        try {
            return RegistryReply.decode(new ByteReader(answer.body()).readSized());
        } catch (MalformedBytesException e) {
            throw new AssertionError(command.toString(), e);
        }
    }

    private void relocateResource() {
        write(create(RegistryRequest.REALMS, "", Acl.OPEN), create(RegistryRequest.path("bank"), "", Acl.OPEN));
        GlobalId id = new GlobalId(
                call(new RegistryCommand.Open("m", 1)).epochs().get(0).id(), 1);
        call(new RegistryCommand.Decide(
                id, List.of(new BranchRecord(0, "a", BranchState.PENDING, "@a=0000000000000001 "))));
        call(new RegistryCommand.Relocate(id, "a", Fingerprint.of(9), Fingerprint.of(3), "no effect"));
        call(new RegistryCommand.Relocate(id, "a", Fingerprint.of(1), Fingerprint.of(2), "moved"));
        assertThat(call(new RegistryCommand.Read(GlobalId.FIRST)).entries())
                .singleElement()
                .satisfies(entry -> assertThat(entry.note()).isEqualTo("moved"));
    }

    private void ship(ShippingCommand command) {
        List<@Nullable String> refusals = new ArrayList<>();
        node.input(() -> Objects.requireNonNull(node.replica().mirrors()).submit(command, refusals::add));
        ensemble.runUntil("the command of the mirror is applied", () -> !refusals.isEmpty());
        assertThat(refusals.get(0)).as("%s", command).isNull();
    }

    private MirrorState mirror() {
        return Objects.requireNonNull(state().shipping().mirrors().get(SOURCE));
    }

    /** The ensemble becomes a mirror of a source with the same znodes, and then takes its place. */
    private void takeOverLockFiles() {
        TreeRows tree = state().tree().rows();
        List<ZnodeRow> rows = tree.paths(Paths.ROOT).stream()
                .filter(path -> !path.equals(Paths.CONFIG))
                .map(path -> Objects.requireNonNull(tree.find(path)))
                .filter(row -> !row.isEphemeral())
                .toList();
        ship(new ShippingCommand.Configure(MirrorConfig.of(SOURCE, List.of("a:1"), PathFilter.whole(false)), true));
        Position end = new Position(7, state().zxid() + 100, 1);
        ship(new ShippingCommand.Jump(mirror().generation(), end));
        ship(new ShippingCommand.Chunk(
                mirror().generation(),
                new TreeChunk(end, Lineage.EMPTY, PathRange.of(Paths.ROOT), 0, true, rows, SessionRows.NONE)));

        LockCell source = new LockCell();
        source.create(source.open(), "/config", "handed over");
        ShippingCommand.Advance step = new ShippingCommand.Advance(
                SOURCE, mirror().attempt(), MirrorPhase.FOLLOWING, MirrorPhase.PROMOTED, end.zxid(), "");
        ship(new ShippingCommand.Finish(step, 100, Bytes.EMPTY, 8, source.handedOverFiles(7)));
        assertThat(LockService.table(node.replica().clientSide(LockService.ID)).node(Paths.of("/config")))
                .isNotNull();
    }
}
