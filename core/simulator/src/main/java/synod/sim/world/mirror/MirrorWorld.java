package synod.sim.world.mirror;

import static synod.sim.world.mirror.Sites.MILLISECOND;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.MirrorTasks;
import synod.sim.disk.DiskFaults;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.WorldResult;
import synod.sim.world.WorldSettings;
import synod.tree.Paths;
import synod.wire.zookeeper.ClientRequest;

/**
 * A source and its mirror, sometimes with a mirror of the mirror, under faults of all servers and of the line. An operator stops,
 * repairs and promotes the mirror at random. {@link MirrorChecker} checks the states. After the faults, the mirror must catch
 * up, a promotion must succeed, and the old source must be able to follow its successor.
 */
public final class MirrorWorld {
    private static final long FAULT_NANOS = 20 * SECOND;

    private final Sites sites;
    private final SplittableRandom random;
    private final Site source;
    private final Site mirror;
    private final List<SiteWriter> writers = new ArrayList<>();
    private final boolean promotes;
    private final boolean acceptsLoss;
    private MirrorConfig config;
    private long answeredZxid;
    private boolean isOver;

    private MirrorWorld(Sites sites, int nodes) {
        this.sites = sites;
        this.random = sites.random.split();
        this.source = addSite(nodes);
        this.mirror = addSite(nodes);
        this.promotes = random.nextBoolean();
        this.acceptsLoss = promotes && random.nextInt(3) == 0;
        boolean isWhole = random.nextInt(5) < 3;
        int timing = random.nextInt(6);
        this.config = source.config(
                isWhole ? PathFilter.whole(random.nextInt(4) > 0) : drawPart(random),
                isWhole || random.nextBoolean() ? "/" : "/far/away",
                timing == 0 ? random.nextInt(3_000) : 0,
                timing >= 4);
    }

    /** Runs the world of a seed. With 0 nodes the seed decides the size of each ensemble. */
    public static WorldResult run(long seed, int nodes, @Nullable Consumer<String> trace) {
        Sites sites = new Sites(seed, trace);
        try {
            new MirrorWorld(sites, nodes).run(nodes);
            return sites.result(seed, null);
        } catch (ViolationException broken) {
            return sites.result(seed, String.valueOf(broken.getMessage()));
        } catch (RuntimeException unexpected) {
            return sites.result(
                    seed,
                    unexpected + " at "
                            + Stream.of(unexpected.getStackTrace()).limit(8).toList());
        }
    }

    private Site addSite(int nodes) {
        int size = nodes > 0 ? nodes : 1 + 2 * random.nextInt(2);
        return sites.add(new WorldSettings(size, 0, 0, 0, 0, random.nextInt(4) > 0, true), MirrorSettings.TINY);
    }

    /** Draws a filter for the paths of {@link SiteWriter}. */
    static PathFilter drawPart(SplittableRandom random) {
        List<String> includes =
                new ArrayList<>(List.of(SiteWriter.drawPath(random).substring(0, 2)));
        List<String> excludes = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            String path = SiteWriter.drawPath(random);
            if (!includes.contains(path) && !excludes.contains(path)) {
                (includes.stream().anyMatch(path::startsWith) && random.nextInt(4) > 0 ? excludes : includes).add(path);
            }
        }
        return PathFilter.part(includes, excludes, random.nextInt(4) > 0);
    }

    private void run(int nodes) {
        Site third = random.nextInt(5) == 0 ? addSite(nodes) : null;
        sites.all.forEach(
                site -> site.servers().forEach(server -> server.node.disk().faults(DiskFaults.NONE)));
        startClients();
        sites.run(random.nextLong(2 * SECOND));
        configure(mirror, config);
        if (third != null) {
            third.world.count("chain");
            configure(third, mirror.config(PathFilter.whole(config.filter().hasSessions()), "/", 0, false));
        }
        mirror.world.count(config.filter().isWhole() ? "whole mirror" : "part mirror");
        mirror.world.trace(null, "has " + config + (promotes ? ", with promotions" : ""));
        sites.all.forEach(site -> site.world.nodes().forEach(SimServer::applyDiskFaults));
        sites.all.forEach(site -> site.world.planFaults());
        LineFaults faults = new LineFaults(sites);
        faults.begin(config.filter().isWhole());
        operateLater();
        sites.run(FAULT_NANOS);
        isOver = true;
        faults.end();
        sites.all.forEach(Site::heal);
        sites.run(3 * SECOND);
        finish();
        if (third != null) {
            sites.awaitEqual(mirror, third);
        }
    }

    /** Repeats the command until it is applied. */
    private void configure(Site site, MirrorConfig wanted) {
        sites.await(site + " has a mirror", () -> {
            SiteServer server = site.leader();
            server.node.input(
                    replica -> replica.mirrors().submit(new ShippingCommand.Configure(wanted, true), refusal -> {}));
            sites.run(200 * MILLISECOND);
            return server.node.isUp() && server.state().mirrors().containsKey(wanted.name());
        });
    }

    private void startClients() {
        boolean isWhole = config.filter().isWhole();
        for (int i = 0; i < 3; i++) {
            SiteWriter writer = new SiteWriter(sites, source.servers(), "", 15);
            writer.onAnswer = this::onAnswer;
            writers.add(writer);
        }
        // These writes are refused until a promotion, unless they are outside a part.
        writers.add(new SiteWriter(sites, mirror.servers(), config.under().length() == 1 ? "" : "/own", 5));
        if (isWhole) {
            SiteClient reader = new SiteClient(sites, mirror.servers());
            syncLater(reader);
        }
    }

    private void onAnswer(SiteServer server, SiteClient.Result result) {
        answeredZxid = Math.max(answeredZxid, result.zxid());
        if (result.wasSemiSync()) {
            source.world.count("semi-synchronous answer");
            if (sites.checker.reached(mirror) < result.zxid()) {
                throw new ViolationException(server + " answers 0x" + Long.toHexString(result.zxid())
                        + " before its semi-synchronous mirror has it");
            }
        }
    }

    /** Checks that a read after a sync contains all writes that the source has answered before. */
    private void syncLater(SiteClient reader) {
        sites.timeline.after(random.nextLong(SECOND), () -> {
            long answered = answeredZxid;
            SiteServer server = reader.server();
            if (server != null && server.state().whole() != null && reader.pending() == 0 && !isOver) {
                reader.send(new ClientRequest.Sync(Paths.ROOT), result -> {
                    mirror.world.count(result.error() == 0 ? "sync at a mirror" : "sync failed");
                    if (result.error() == 0 && result.zxid() < answered) {
                        throw new ViolationException("a sync at the mirror misses 0x" + Long.toHexString(answered));
                    }
                });
            }
            syncLater(reader);
        });
    }

    private void operateLater() {
        sites.timeline.after(random.nextLong(4 * SECOND), () -> {
            if (!isOver) {
                SiteServer server =
                        mirror.servers().get(random.nextInt(mirror.servers().size()));
                server.node.input(replica -> operate(
                        replica.mirrors(), refusal -> mirror.world.trace(null, "the operator gets: " + refusal)));
                SiteClient client = writers.get(random.nextInt(3)).client;
                if (random.nextInt(4) == 0) {
                    client.moveTo(List.of());
                    sites.timeline.after(random.nextLong(8 * SECOND), () -> client.moveTo(source.servers()));
                }
                operateLater();
            }
        });
    }

    private void operate(MirrorTasks tasks, Consumer<@Nullable String> then) {
        String name = source.name;
        int action = random.nextInt(promotes ? 19 : 13);
        mirror.world.trace(null, "the operator takes action " + action);
        switch (action) {
            case 0 ->
                tasks.submit(
                        new ShippingCommand.Control(
                                name,
                                new MirrorControl(
                                        random.nextBoolean(),
                                        random.nextBoolean(),
                                        MirrorControl.NEVER,
                                        MirrorControl.NEVER)),
                        then);
            case 1 ->
                tasks.submit(new ShippingCommand.Repair(name, Paths.of(SiteWriter.drawPath(random)), false), then);
            case 2 -> tasks.diff(name, Paths.ROOT, diff -> mirror.world.count("diff"));
            case 3 -> includeMore(tasks, then);
            case 4 -> tasks.status();
            case 5 -> tasks.submit(new ShippingCommand.Repair(name, Paths.ROOT, true), then);
            case 6 ->
                tasks.submit(
                        new ShippingCommand.Control(
                                name,
                                new MirrorControl(true, true, answeredZxid + random.nextInt(30), MirrorControl.NEVER)),
                        then);
            case 13 -> tasks.cancel(name, then);
            case 14, 15, 16, 17, 18 -> promote(tasks, then);
            default -> tasks.submit(new ShippingCommand.Control(name, MirrorControl.RUNNING), then);
        }
    }

    private void includeMore(MirrorTasks tasks, Consumer<@Nullable String> then) {
        PathFilter old = config.filter();
        MirrorState state = tasks.state().mirrors().get(source.name);
        // A configuration after a promotion would add a new mirror.
        if (!old.isWhole() && !promotes && state != null) {
            Bytes path = Paths.of(SiteWriter.drawPath(random));
            PathFilter more = new PathFilter(
                    false,
                    Stream.concat(old.includes().stream(), Stream.of(path)).toList(),
                    old.excludes().stream()
                            .filter(excluded -> !excluded.equals(path))
                            .toList(),
                    old.hasEphemerals(),
                    false);
            config = source.config(more, Paths.text(config.under()), config.delayMillis(), config.isSemiSync());
            tasks.submit(new ShippingCommand.Configure(config, true), then);
        }
    }

    private void promote(MirrorTasks tasks, Consumer<@Nullable String> then) {
        List<MirrorStatus> all = tasks.status().mirrors();
        if (!acceptsLoss) {
            tasks.promote(source.name, then);
        } else if (!all.isEmpty()) {
            sites.checker.onLossAccepted(mirror);
            boolean asItIs = random.nextInt(3) == 0;
            Position accepted =
                    asItIs ? all.get(0).apply().applied() : all.get(0).io().received();
            tasks.promoteWithLoss(source.name, accepted.zxid(), asItIs, then);
        }
    }

    private void finish() {
        sites.await(
                "the promotion ends",
                () -> mirror.isIn(MirrorPhase.FOLLOWING, source) || mirror.isIn(MirrorPhase.FINISHED, source));
        if (mirror.isIn(MirrorPhase.FOLLOWING, source)) {
            ShippingCommand start = new ShippingCommand.Control(source.name, MirrorControl.RUNNING);
            if (!promotes) {
                mirror.submit(start);
                // After a jump of the source's clock, a delay can last a day.
                mirror.submit(new ShippingCommand.Configure(
                        source.config(config.filter(), Paths.text(config.under()), 0, config.isSemiSync()), true));
                writers.forEach(SiteWriter::stop);
                sites.awaitEqual(source, mirror);
                return;
            }
            // A pause of the last attempt may still be in force, and a copy or a late promotion may be under way.
            sites.await("a planned promotion succeeds", () -> {
                mirror.operate((tasks, then) -> tasks.submit(start, then));
                mirror.operate((tasks, then) -> tasks.promote(source.name, then));
                sites.run(SECOND);
                return mirror.isIn(MirrorPhase.FINISHED, source);
            });
        }
        if (config.filter().isWhole()) {
            returnSource();
        }
        sites.run(SECOND);
        writers.forEach(SiteWriter::stop);
    }

    /** Makes the old source a mirror of its successor. It needs a new copy only if it has a branch. */
    private void returnSource() {
        writers.forEach(writer -> writer.client.moveTo(mirror.servers()));
        writers.forEach(writer -> writer.onAnswer = (server, result) -> {});
        source.submit(new ShippingCommand.Configure(mirror.config(config.filter(), "/", 0, false), true));
        sites.run(5 * SECOND);
        if (!source.leader().status().mirrors().get(0).io().branchedAt().isNone()) {
            if (!acceptsLoss) {
                throw new ViolationException("the source has a branch after a planned switch");
            }
            source.world.count("branch dropped");
            source.submit(new ShippingCommand.Repair(mirror.name, Paths.ROOT, true));
        }
        writers.forEach(SiteWriter::stop);
        sites.awaitEqual(mirror, source);
        source.world.count("way back");
    }
}
