package synod.sim.world.identity;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.mirror.tasks.MirrorSettings;
import synod.sim.disk.Chance;
import synod.sim.disk.SimDisk;
import synod.sim.host.SimServer;

/** The links and the folders of log shipping for one node. The folders end with the node, and the address of a source is a host name. */
final class SimMirrorPort implements MirrorPort {
    private static final long DELAY_NANOS = 5 * IdentityWorld.MILLISECOND;

    private final IdentityWorld world;
    private final SimServer server;
    private final Map<Folder, SimDisk> folders = new EnumMap<>(Folder.class);
    private boolean hasEnded;

    SimMirrorPort(IdentityWorld world, SimServer server) {
        this.world = world;
        this.server = server;
    }

    /** The other ends of its links notice only the silence. */
    void end() {
        hasEnded = true;
    }

    private void later(Runnable input) {
        world.timeline.after(DELAY_NANOS, () -> {
            if (!hasEnded) {
                server.input(node -> input.run());
            }
        });
    }

    @Override
    public MirrorSettings settings() {
        return MirrorSettings.TINY;
    }

    @Override
    public <T> void onDisk(Folder folder, Function<Disk, T> work, Consumer<T> then) {
        later(() -> then.accept(
                work.apply(folders.computeIfAbsent(folder, none -> new SimDisk(Chance.of(world.random.split()))))));
    }

    @Override
    public MirrorLink dial(MirrorConfig config, String address, MirrorLink receiver) {
        NodeRun source = world.hosts.stream()
                .filter(host -> host.name.equals(address))
                .findFirst()
                .orElseThrow()
                .run;
        SimMirrorPort remote = source == null || source.replica() == null ? null : source.mirrors;
        End toSource = new End(remote);
        End toMirror = new End(this);
        toMirror.receiver = receiver;
        if (remote == null) {
            toMirror.close("connection refused");
        } else {
            remote.server.input(node -> toSource.receiver = node.mirrors().accept(toMirror));
        }
        return toSource;
    }

    /** One direction of a link. */
    private final class End implements MirrorLink {
        private final @Nullable SimMirrorPort target;
        private @Nullable MirrorLink receiver;
        private boolean isBroken;

        End(@Nullable SimMirrorPort target) {
            this.target = target;
        }

        private void carry(Consumer<MirrorLink> arrival) {
            isBroken |= world.areSitesCut;
            if (target != null && !isBroken) {
                target.later(() -> {
                    if (receiver != null) {
                        arrival.accept(receiver);
                    }
                });
            }
        }

        @Override
        public void send(MirrorMessage message) {
            carry(other -> other.send(message));
        }

        @Override
        public void close(String reason) {
            carry(other -> other.close(reason));
            isBroken = true;
        }
    }
}
