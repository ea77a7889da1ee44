package synod.feature.mirror;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.paxos.PaxosReplica;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminArguments;
import synod.server.http.AdminCommand;
import synod.server.http.AdminRole;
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
        void run(PaxosReplica replica, Consumer<AdminAnswer> then);
    }

    private final Supplier<@Nullable MirrorInputs> inputs;
    private final ScheduledExecutorService loop;

    MirrorCommands(Supplier<@Nullable MirrorInputs> inputs, ScheduledExecutorService loop) {
        this.inputs = inputs;
        this.loop = loop;
    }

    List<AdminCommand> all(
            UnaryOperator<AdminCommand.Handler> reading,
            BiFunction<AdminRole, AdminCommand.Handler, AdminCommand.Handler> only) {
        UnaryOperator<AdminCommand.Handler> admin = handler -> only.apply(AdminRole.ADMIN, handler);
        UnaryOperator<AdminCommand.Handler> operator = handler -> only.apply(AdminRole.OPERATOR, handler);
        return List.of(
                command(
                        "mirrors",
                        reading,
                        MAX_SECONDS,
                        arguments -> (replica, then) -> then.accept(AdminAnswer.of(MirrorFields.status(replica)))),
                command("mirror_diff", operator, MAX_DIFF_SECONDS, MirrorCommands::diff),
                command("mirror_log", operator, MAX_SECONDS, MirrorCommands::log),
                command("mirror_add", admin, MAX_SECONDS, MirrorCommands::add),
                command("mirror_control", admin, MAX_SECONDS, MirrorCommands::control),
                command("mirror_repair", admin, MAX_SECONDS, MirrorCommands::repair),
                command(
                        "mirror_remove",
                        admin,
                        MAX_SECONDS,
                        arguments -> submit(new ShippingCommand.Remove(arguments.text("name")))),
                command(
                        "mirror_forget",
                        admin,
                        MAX_SECONDS,
                        arguments -> submit(new ShippingCommand.Forget(arguments.text("id")))),
                command("mirror_fence", admin, MAX_SECONDS, MirrorCommands::fence),
                command("mirror_promote", admin, MAX_SECONDS, MirrorCommands::promote));
    }

    private AdminCommand command(
            String name,
            UnaryOperator<AdminCommand.Handler> protection,
            int seconds,
            Function<AdminArguments, Action> parser) {
        return new AdminCommand(List.of(name), true, protection.apply((request, then) -> {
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
        }));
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
                    "the credentials are the name of a file in the folder synod.mirror.logins: lower-case letters, digits and hyphens");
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

    private static Optional<MirrorStatus> find(PaxosReplica replica, String name) {
        return replica.mirrors().status().mirrors().stream()
                .filter(mirror -> mirror.config().name().equals(name))
                .findFirst();
    }

    private static Action fence(AdminArguments arguments) {
        return arguments.flag("end", false)
                ? submit(new ShippingCommand.Unfence())
                : (replica, then) -> replica.mirrors().fence(result(then));
    }

    private static Action promote(AdminArguments arguments) {
        String name = arguments.text("name");
        String step = arguments.word("step", "switch", "drain", "as_it_is", "cancel");
        if (step.equals("switch")) {
            // Such a switch would fail only after it has applied the changes that wait for their delay.
            return unless(
                    name,
                    mirror -> mirror.io().state() == IoState.STOPPED
                            || (isDelayed(mirror)
                                    && (mirror.io().state() == IoState.CONNECTING
                                            || mirror.io().state() == IoState.REFUSED)),
                    "has no link to its source: see synod mirror status. If the source is lost, use synod mirror promote",
                    (replica, then) -> replica.mirrors().promote(name, result(then)));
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

    private static Action log(AdminArguments arguments) {
        String name = arguments.values().get("name");
        Position after = Position.parse(arguments.text("after"));
        Bytes path = arguments.path("path");
        long since = arguments.number("since_millis", 0);
        return (replica, then) -> replica.mirrors()
                .read(
                        name,
                        after.zxid(),
                        batches -> then.accept(AdminAnswer.of(MirrorFields.log(batches, after, path, since))));
    }
}
