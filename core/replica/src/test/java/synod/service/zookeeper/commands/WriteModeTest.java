package synod.service.zookeeper.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.replica.log.Service;
import synod.replica.snapshot.HostedService;
import synod.replica.snapshot.StateLoader;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.SourceFence;
import synod.service.zookeeper.access.IdentityList;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Paths;
import synod.wire.zookeeper.OpCode;

/** Tests that all services learn the write mode, and that it stops the right transactions. */
final class WriteModeTest implements Turn, StateMachine {
    private static final Bytes LOCK = Paths.of("/lock");

    private final ZooKeeperState state = new ZooKeeperState(new Tree(), new Sessions(Bytes.EMPTY), 0, 0);
    private final ZooKeeperCommands commands = new ZooKeeperCommands(state);
    private StateMachine machines = commands;
    private final List<String> heard = new ArrayList<>();

    /** Starts the state machines of a server, with this test as a second service. */
    private void startWith(ZooKeeperCommands zookeeper) throws MalformedBytesException {
        machines = new StateLoader(
                        FeatureLevel.SUPPORTED,
                        List.of(hosted(Service.ZOOKEEPER, zookeeper), hosted(Service.FIRST_ID, this)))
                .finish()
                .machines();
    }

    private static HostedService<StateMachine> hosted(int id, StateMachine machine) {
        SectionLoader<StateMachine> loader = new SectionLoader<>() {
            @Override
            public void accept(Bytes block) {
                throw new AssertionError("a block for a loaded state");
            }

            @Override
            public StateMachine finish() {
                return machine;
            }
        };
        return new HostedService<>(id, () -> loader, loaded -> {});
    }

    private void run(Consumer<ByteWriter> command) throws MalformedBytesException {
        ByteWriter out = new ByteWriter(64);
        command.accept(out);
        ByteReader in = new ByteReader(out.toBytes());
        machines.apply(this, in);
        in.end();
    }

    private void fence(long attempt, SourceFence.Step step) throws MalformedBytesException {
        run(out -> ZooKeeperCommands.write(
                out, 1, new ShippingCommand.Fence("west", attempt, PathFilter.whole(true), step)));
    }

    @Test
    void theServicesHearEachChangeOnce() throws MalformedBytesException {
        startWith(commands);
        fence(1, SourceFence.Step.PAUSE);
        fence(1, SourceFence.Step.PAUSE);
        fence(1, SourceFence.Step.RESUME);
        fence(2, SourceFence.Step.PAUSE);
        fence(2, SourceFence.Step.CONFIRM);
        fence(3, SourceFence.Step.FORCE);
        run(out -> ZooKeeperCommands.write(out, 1, new ShippingCommand.Unfence()));

        assertThat(heard).containsExactly("restored WRITABLE", "PAUSED", "WRITABLE", "PAUSED", "FROZEN", "WRITABLE");
    }

    @Test
    void aLoadedStatePassesOnItsModeWithoutAChange() throws MalformedBytesException {
        fence(1, SourceFence.Step.FORCE);
        List<Bytes> blocks = new ArrayList<>();
        SnapshotSection section = commands.snapshot();
        boolean isComplete = false;
        while (!isComplete) {
            isComplete = section.write(100, blocks::add);
        }
        ZooKeeperLoader loader = new ZooKeeperLoader(Bytes.EMPTY);
        for (Bytes block : blocks) {
            loader.accept(block);
        }
        startWith(loader.finish());

        assertThat(heard).containsExactly("restored FROZEN");
    }

    @Test
    void aPauseStopsClientsAndOnlyAFrozenEnsembleTakesNoZxid() throws MalformedBytesException {
        commands.restoreMembership(Membership.ofVoters(1, 2, 3), true);
        run(out -> RequestWriter.createSession(out, 4_000));
        long session = state.sessions().ids()[0];
        commands.writeFence(LOCK, true, true, 0);

        fence(1, SourceFence.Step.PAUSE);
        long paused = commands.digest();
        run(out -> RequestWriter.createSession(out, 4_000));
        run(out -> RequestWriter.attachSession(
                out, session, 5_000, state.sessions().password(session)));
        run(out -> RequestWriter.closeSession(out, 1, session, 1));
        run(out -> RequestWriter.expireSession(out, SessionClosing.termOf(this), session, 1));
        run(out -> RequestWriter.operation(
                out, false, 1, OpCode.DELETE, session, 1, IdentityList.encode(List.of()), Bytes.EMPTY));
        assertThat(commands.digest()).isEqualTo(paused);
        commands.writeFence(LOCK, false, false, 0);
        assertThat(commands.fenceVersion(LOCK)).as("a holder can still release").isEqualTo(2);
        commands.onLeadership(this);
        assertThat(state.zxid()).isEqualTo(1L << 32);

        fence(1, SourceFence.Step.CONFIRM);
        long frozen = commands.digest();
        commands.writeFence(LOCK, true, true, 0);
        commands.onLeadership(this);
        commands.leapFences(0, true);
        assertThat(commands.digest()).isEqualTo(frozen);
    }

    @Override
    public void onWriteMode(Turn turn, WriteMode mode) {
        heard.add(mode.name());
    }

    @Override
    public void restoreWriteMode(WriteMode mode) {
        heard.add("restored " + mode);
    }

    @Override
    public void apply(Turn turn, ByteReader command) {
        throw new AssertionError("a command for the observer");
    }

    @Override
    public long digest() {
        return 0;
    }

    @Override
    public SnapshotSection snapshot() {
        throw new AssertionError("a snapshot of the observer");
    }

    @Override
    public long slot() {
        return 1;
    }

    @Override
    public long timeMillis() {
        return 0;
    }

    @Override
    public long leadership() {
        return 1;
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.SECOND;
    }
}
