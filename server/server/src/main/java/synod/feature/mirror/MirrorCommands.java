package synod.feature.mirror;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.Node;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminArguments;
import synod.server.http.AdminCommand;
import synod.server.http.HiddenPaths;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.MirrorInputs;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.tasks.MirrorStatus;
import synod.service.mirror.tasks.MirrorStatus.IoState;

/** HTTP commands that show and change mirrors. {@code bin/synod mirror} uses them. For the event loop only. */
final class MirrorCommands {
    private static final int MAX_SECONDS = 20;
    private static final int MAX_DIFF_SECONDS = 600;
    private static final String COPY_SKIPS_DELAY =
            "A copy shows the present state of the source, with all changes that wait for their delay. If you want that, add --skip-delay";

    /** A command with checked arguments. It runs as an input of the replica. */
    private interface Action {
        void run(Node replica, Consumer<AdminAnswer> then);
    }

    private final Supplier<@Nullable MirrorInputs> inputs;
    private final ScheduledExecutorService loop;
    private final LongSupplier purgedZxid;
    private final BooleanSupplier sourceSendsLockFiles;

    MirrorCommands(
            Supplier<@Nullable MirrorInputs> inputs,
            ScheduledExecutorService loop,
            LongSupplier purgedZxid,
            BooleanSupplier sourceSendsLockFiles) {
        this.sourceSendsLockFiles = sourceSendsLockFiles;
        this.inputs = inputs;
        this.loop = loop;
        this.purgedZxid = purgedZxid;
    }

    /** @param hidden removes the paths from the status for callers without a login */
    List<Route> all(HiddenPaths hidden) {
        AdminCommand.Handler status = handler(arguments -> (replica, then) ->
                then.accept(AdminAnswer.of(MirrorFields.status(replica, sourceSendsLockFiles.getAsBoolean()))));
        return List.of(
                Route.of("mirrors", RouteRole.OPEN, "Returns the state of the mirrors and of the change log", status)
                        .withoutLogin(hidden.in(status)),
                Route.of(
                        "mirror_diff name=a path=/",
                        RouteRole.OPERATOR,
                        "Lists the znodes that differ from the source",
                        handler(MAX_DIFF_SECONDS, MirrorCommands::diff)),
                Route.of(
                        "mirror_log name=a after=f3a9c1d0:0x5 path=/ since_millis=0",
                        RouteRole.OPERATOR,
                        "Returns a part of a relay log or of the change log",
                        handler(this::log)),
                Route.of(
                        "mirror_add name=a from=db1:8080 zookeeper=false credentials=a include=/app"
                                + " exclude=/app/tmp under=/a ephemerals=true sessions=true serve=all delay_millis=0"
                                + " ack=false replace=false skip_delay=false",
                        RouteRole.ADMIN,
                        "Adds or changes a mirror; line breaks divide lists",
                        handler(MirrorCommands::add)),
                Route.of(
                        "mirror_control name=a io=true apply=true before=f3a9c1d0:0x5 before_millis=1",
                        RouteRole.ADMIN,
                        "Starts and stops the tasks of a mirror",
                        handler(MirrorCommands::control)),
                Route.of(
                        "mirror_repair name=a path=/ start_over=false skip_delay=false",
                        RouteRole.ADMIN,
                        "Copies a subtree of the source again",
                        handler(MirrorCommands::repair)),
                Route.of(
                        "mirror_remove name=a",
                        RouteRole.ADMIN,
                        "Ends a mirror, and keeps its znodes",
                        handler(arguments -> submit(new ShippingCommand.Remove(arguments.text("name"))))),
                Route.of(
                        "mirror_forget id=a@f3a9c1d0",
                        RouteRole.ADMIN,
                        "Stops keeping the change log for a mirror",
                        handler(MirrorCommands::forget)),
                Route.of(
                        "mirror_fence end=true",
                        RouteRole.ADMIN,
                        "Makes this ensemble read-only, or ends all fences",
                        handler(MirrorCommands::fence)),
                Route.of(
                        "mirror_promote name=a step=cancel position=f3a9c1d0:0x5 accept_lock_loss=false",
                        RouteRole.ADMIN,
                        "Promotes a mirror: switch, drain, as_it_is or cancel",
                        handler(this::promote)));
    }

    private AdminCommand.Handler handler(Function<AdminArguments, Action> parser) {
        return handler(MAX_SECONDS, parser);
    }

    private AdminCommand.Handler handler(int seconds, Function<AdminArguments, Action> parser) {
        return (request, then) -> {
            MirrorInputs replica = inputs.get();
            try {
                Action action = parser.apply(new AdminArguments(request.arguments()));
                if (replica == null) {
                    then.accept(AdminAnswer.failed(MirrorRoutes.UNAVAILABLE));
                } else {
                    run(replica, action, seconds, then);
                }
            } catch (IllegalArgumentException e) {
                then.accept(AdminAnswer.failed(String.valueOf(e.getMessage())));
            }
        };
    }

    /** Answers exactly once, also if the replica ends or has no leader. */
    private void run(MirrorInputs inputs, Action action, int seconds, Consumer<AdminAnswer> then) {
        ScheduledFuture<?> timeout = loop.schedule(
                () -> then.accept(AdminAnswer.failed("no result after " + seconds
                        + " s. The command may still take effect: see synod mirror status")),
                seconds,
                TimeUnit.SECONDS);
        inputs.take(replica -> action.run(replica, answer -> {
            if (timeout.cancel(false)) {
                then.accept(answer);
            }
        }));
    }

    private static Consumer<@Nullable String> result(Consumer<AdminAnswer> then) {
        return refusal -> then.accept(refusal == null ? AdminAnswer.of(Map.of()) : AdminAnswer.failed(refusal));
    }

    private static Action submit(ShippingCommand command) {
        return (replica, then) -> replica.mirrors().submit(command, result(then));
    }

    /** Runs an action, unless a test accepts the present status of a mirror that follows its source. */
    private static Action unless(String name, Predicate<MirrorStatus> test, String refusal, Action action) {
        return (replica, then) -> {
            if (find(replica, name)
                    .filter(mirror -> mirror.phase() == MirrorPhase.FOLLOWING)
                    .filter(test)
                    .isPresent()) {
                then.accept(AdminAnswer.failed("the mirror " + name + " " + refusal));
            } else {
                action.run(replica, then);
            }
        };
    }

    private static boolean isDelayed(MirrorStatus mirror) {
        return mirror.config().delayMillis() > 0 && !mirror.apply().applied().isNone();
    }

    private static Action add(AdminArguments arguments) {
        MirrorConfig config = config(arguments);
        boolean skipsDelay = arguments.flag("skip_delay", false);
        return unless(
                config.name(),
                mirror -> !skipsDelay
                        && isDelayed(mirror)
                        && !mirror.config().filter().equals(config.filter()),
                "has another content, so it needs a new copy. " + COPY_SKIPS_DELAY,
                submit(new ShippingCommand.Configure(config, arguments.flag("replace", false))));
    }

    private static Action repair(AdminArguments arguments) {
        String name = arguments.text("name");
        boolean skipsDelay = arguments.flag("skip_delay", false);
        return unless(
                name,
                mirror -> !skipsDelay && isDelayed(mirror),
                "is delayed. " + COPY_SKIPS_DELAY,
                submit(new ShippingCommand.Repair(name, arguments.path("path"), arguments.flag("start_over", false))));
    }

    private static MirrorConfig config(AdminArguments arguments) {
        List<String> sources = arguments.lines("from");
        sources.forEach(SourceAddress::parse);
        String credentials = arguments.text("credentials", "");
        if (!credentials.isEmpty() && !MirrorConfig.isName(credentials)) {
            throw new IllegalArgumentException(
                    "the credentials are the name of a file in the directory synod.mirror.logins: lower-case letters, digits and hyphens");
        }
        List<String> includes = arguments.lines("include");
        List<String> excludes = arguments.lines("exclude");
        boolean hasEphemerals = arguments.flag("ephemerals", true);
        if (includes.isEmpty() && (!excludes.isEmpty() || !hasEphemerals)) {
            throw new IllegalArgumentException(
                    "a whole mirror has all znodes. To leave some out, name the included subtrees");
        }
        PathFilter filter = includes.isEmpty()
                ? PathFilter.whole(arguments.flag("sessions", true))
                : PathFilter.part(includes, excludes, hasEphemerals);
        MirrorConfig.Serve serve = MirrorConfig.Serve.valueOf(
                arguments.word("serve", "all", "readonly", "none").toUpperCase(Locale.ROOT));
        return new MirrorConfig(
                arguments.text("name"),
                sources,
                credentials,
                arguments.flag("zookeeper", false),
                filter,
                arguments.path("under"),
                arguments.number("delay_millis", 0),
                serve,
                arguments.flag("ack", false));
    }

    /** Changes the named tasks only. A start of the apply task ends an earlier limit. */
    private static Action control(AdminArguments arguments) {
        String name = arguments.text("name");
        boolean receives = arguments.flag("io", true);
        boolean applies = arguments.flag("apply", true);
        Position before = arguments.position("before");
        MirrorControl wanted = new MirrorControl(
                receives,
                applies,
                before.isNone() ? MirrorControl.NEVER : before.zxid(),
                arguments.number("before_millis", MirrorControl.NEVER));
        return (replica, then) -> {
            MirrorControl old = find(replica, name).map(MirrorStatus::control).orElse(MirrorControl.RUNNING);
            MirrorControl ofApply = arguments.values().containsKey("apply") ? wanted : old;
            MirrorControl control = new MirrorControl(
                    arguments.values().containsKey("io") ? receives : old.receives(),
                    ofApply.applies(),
                    ofApply.beforeZxid(),
                    ofApply.beforeMillis());
            submit(new ShippingCommand.Control(name, control)).run(replica, then);
        };
    }

    private static Optional<MirrorStatus> find(Node replica, String name) {
        return replica.mirrors().status().mirrors().stream()
                .filter(mirror -> mirror.config().name().equals(name))
                .findFirst();
    }

    private static Action forget(AdminArguments arguments) {
        String id = arguments.text("id");
        return (replica, then) -> replica.mirrors().forget(id, result(then));
    }

    private static Action fence(AdminArguments arguments) {
        return arguments.flag("end", false)
                ? submit(new ShippingCommand.Unfence())
                : (replica, then) -> replica.mirrors().fence(result(then));
    }

    private Action promote(AdminArguments arguments) {
        String name = arguments.text("name");
        String step = arguments.word("step", "switch", "drain", "as_it_is", "cancel");
        if (step.equals("switch")) {
            boolean acceptsLockLoss = arguments.flag("accept_lock_loss", false);
            Action switchover = unless(
                    name,
                    mirror -> !acceptsLockLoss
                            && mirror.config().filter().isWhole()
                            && !mirror.config().isApache()
                            && !sourceSendsLockFiles.getAsBoolean(),
                    "has not reached a source of 0.5 or newer from this server, so a switch could lose the lock files and ACLs. Use synod mirror switch"
                            + " of this release, which asks the source, or add accept_lock_loss=true",
                    (replica, then) -> replica.mirrors().promote(name, result(then)));
            // Such a switch would fail only after it has applied the changes that wait for their delay.
            return unless(
                    name,
                    mirror -> mirror.io().state() == IoState.STOPPED
                            || (isDelayed(mirror)
                                    && (mirror.io().state() == IoState.CONNECTING
                                            || mirror.io().state() == IoState.REFUSED)),
                    "has no link to its source: see synod mirror status. If the source is lost, use synod mirror promote",
                    switchover);
        }
        if (step.equals("cancel")) {
            return (replica, then) -> replica.mirrors().cancel(name, result(then));
        }
        long zxid = Position.parse(arguments.text("position")).zxid();
        return (replica, then) -> replica.mirrors().promoteWithLoss(name, zxid, step.equals("as_it_is"), result(then));
    }

    private static Action diff(AdminArguments arguments) {
        String name = arguments.text("name");
        Bytes path = arguments.path("path");
        return (replica, then) ->
                replica.mirrors().diff(name, path, diff -> then.accept(AdminAnswer.of(MirrorFields.diff(diff))));
    }

    private Action log(AdminArguments arguments) {
        String name = arguments.values().get("name");
        Position after = Position.parse(arguments.text("after"));
        Bytes path = arguments.path("path");
        long since = arguments.number("since_millis", 0);
        // A relay log has the zxids of its source.
        long purged = name == null ? purgedZxid.getAsLong() : 0;
        return (replica, then) -> replica.mirrors()
                .read(
                        name,
                        after.zxid(),
                        batches -> then.accept(AdminAnswer.of(MirrorFields.log(batches, after, path, since, purged))));
    }
}
