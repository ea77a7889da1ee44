package synod.cli.mirror;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;
import synod.cli.admin.LossConsent;
import synod.cli.output.HumanText;
import synod.kernel.JsonPart;
import synod.server.json.Json;
import synod.service.mirror.state.Position;

/** Implements {@code synod mirror}, which lets an ensemble follow another one, and promotes it. */
@Command(
        name = "mirror",
        subcommands = WriteBackVerb.class,
        description = "Manages replication from another ensemble, and failover to this one.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "A mirror is an ensemble that replicates a source ensemble asynchronously. Run",
            "fence and forget against the source, and all other commands against the mirror.",
            "See docs/operate/mirrors.md.",
            "",
            "Changes need an admin token, and log and diff need an operator token; see synod",
            "token --help.",
            "",
            "Exit codes: 0 success, 1 the command was refused, has failed or has found a",
            "difference, 2 invalid command line, 3 no answer from the server.",
            "",
            "Examples:",
            "  synod mirror add main --from db1:8080,db2:8080,db3:8080 --auth-file auth",
            "  synod mirror status",
            "  synod mirror log main --path /app --auth-file auth",
            "  synod mirror switch main --auth-file auth     planned, without data loss",
            "  synod mirror promote main                     shows what would be lost"
        })
public final class MirrorVerb {
    // Picocli sets it before a subcommand is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    private interface Action {
        void run(MirrorClient client) throws InterruptedException;
    }

    private int run(AdminOptions server, Action action) throws InterruptedException {
        try {
            action.run(new MirrorClient(server, out()));
            return 0;
        } catch (AdminException | IllegalArgumentException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e instanceof AdminException failure ? failure.exitCode() : AdminException.USAGE;
        }
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description = "Adds a mirror or replaces its settings, and waits for the initial copy.",
            footer = {
                "",
                "Every mirror server needs a token for the source in dataDir/mirror-logins/NAME.",
                "Create it on the source with synod token issue NAME --role mirror.",
                "",
                "Without --include, this whole ensemble becomes a read-only replica. The copy",
                "continues if you press Ctrl-C."
            })
    int add(
            @Parameters(index = "0", paramLabel = "NAME", description = "Name of the mirror.") String name,
            @Mixin MirrorOptions options,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            client.run("mirror_add", options.arguments(name));
            client.awaitCopy(name);
        });
    }

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = "Shows replication positions, lag and errors.")
    int status(
            @Parameters(arity = "0..1", paramLabel = "NAME", description = "Mirror name. Default: all mirrors.")
                    @Nullable
                    String name,
            @Option(names = "--json", description = "Prints JSON.") boolean isJson,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            JsonPart status = client.status();
            List<JsonPart> mirrors =
                    name == null ? status.at("mirrors").list() : List.of(MirrorClient.find(status, name));
            if (isJson) {
                out().println(Json.compact((name == null ? status : mirrors.get(0)).value()));
            } else {
                MirrorText.status(status, mirrors).forEach(out()::println);
            }
        });
    }

    @Command(name = "start", mixinStandardHelpOptions = true, description = "Resumes replication.")
    int start(
            @Parameters(index = "0", paramLabel = "NAME", description = "Name of the mirror.") String name,
            @Parameters(index = "1", arity = "0..1", paramLabel = "TASK", description = "io or apply. Default: both.")
                    @Nullable
                    String task,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> client.run("mirror_control", control(name, task, true)));
    }

    @Command(
            name = "stop",
            mixinStandardHelpOptions = true,
            description = "Pauses replication at the current position.",
            footer = {
                "",
                "With --before, the apply task runs up to that change and stops just before it.",
                "A delayed mirror still observes its delay."
            })
    int stop(
            @Parameters(index = "0", paramLabel = "NAME", description = "Name of the mirror.") String name,
            @Parameters(index = "1", arity = "0..1", paramLabel = "TASK", description = "io or apply. Default: both.")
                    @Nullable
                    String task,
            @Option(
                            names = "--before",
                            paramLabel = "POSITION|TIME",
                            description = "A position from synod mirror log, or a time such as 2026-05-04T14:02:11.")
                    @Nullable
                    String before,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            Map<String, String> arguments = before == null ? control(name, task, false) : control(name, "apply", true);
            if (before != null && "io".equals(task)) {
                throw new IllegalArgumentException("--before stops only the apply task");
            }
            if (before != null && before.contains("0x")) {
                arguments.put("before", Position.parse(before).toString());
            } else if (before != null) {
                arguments.put("before_millis", Long.toString(MirrorOptions.timeMillis(before)));
            }
            client.run("mirror_control", arguments);
        });
    }

    private static Map<String, String> control(String name, @Nullable String task, boolean runs) {
        List<String> tasks = List.of("io", "apply");
        if (task != null && !tasks.contains(task)) {
            throw new IllegalArgumentException("the task is io or apply, not " + task);
        }
        Map<String, String> arguments = new LinkedHashMap<>(Map.of("name", name));
        (task == null ? tasks : List.of(task)).forEach(each -> arguments.put(each, Boolean.toString(runs)));
        return arguments;
    }

    @Command(
            name = "log",
            mixinStandardHelpOptions = true,
            description = "Lists a mirror's pending changes, or this ensemble's change log.")
    int log(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "NAME",
                            description = "Name of a mirror. Without it, lists the change log of this ensemble.")
                    @Nullable
                    String name,
            @Option(
                            names = "--path",
                            paramLabel = "PATH",
                            defaultValue = "/",
                            description = "Only this subtree of the source.")
                    String path,
            @Option(
                            names = "--since",
                            paramLabel = "TIME",
                            description = "Only changes since then, such as 1h or 2026-05-04T14:00:00.")
                    @Nullable
                    String since,
            @Option(names = "--after", paramLabel = "POSITION", description = "Only changes after this position.")
                    @Nullable
                    String after,
            @Option(names = "--json", description = "Prints JSON.") boolean isJson,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(
                server,
                client -> client.read(
                        name,
                        after,
                        Map.of(
                                "path",
                                path,
                                "since_millis",
                                Long.toString(since == null ? 0 : MirrorOptions.timeMillis(since))),
                        event -> out().println(isJson ? Json.compact(event.value()) : MirrorText.event(event))));
    }

    @Command(
            name = "diff",
            mixinStandardHelpOptions = true,
            description = "Lists the znodes that differ between this server and the source.")
    int diff(
            @Parameters(index = "0", paramLabel = "NAME", description = "Name of the mirror.") String name,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            defaultValue = "/",
                            paramLabel = "PATH",
                            description = "A subtree of the source.")
                    String path,
            @Option(names = "--json", description = "Prints JSON.") boolean isJson,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            JsonPart diff = client.run("mirror_diff", Map.of("name", name, "path", path));
            List<JsonPart> differences = diff.at("differences").list();
            differences.forEach(difference ->
                    out().println(isJson ? Json.compact(difference.value()) : MirrorText.difference(difference)));
            if (diff.has("incomplete")) {
                throw new AdminException(
                        AdminException.FAILED, "the comparison is incomplete: " + diff.shown("incomplete"));
            }
            if (!differences.isEmpty()) {
                throw new AdminException(
                        AdminException.FAILED,
                        diff.flag("exact")
                                ? "the mirror differs from its source: synod mirror repair copies a subtree again"
                                : "the mirror is behind its source, so the list can contain changes that are on their way");
            }
            if (!diff.flag("exact")) {
                throw new AdminException(
                        AdminException.FAILED,
                        "no difference so far, but the mirror is behind: znodes that the source has changed since were not compared."
                                + " Repeat the command when it has caught up");
            }
            if (!isJson) {
                out().println("No difference.");
            }
        });
    }

    @Command(
            name = "repair",
            mixinStandardHelpOptions = true,
            description = "Resynchronizes a subtree and clears the replication error.",
            footer = {
                "",
                "Clients read the old state until the copy is complete.",
                "",
                "If the histories have diverged, --start-over first saves the changes that only",
                "this ensemble has to branch-NAME-ZXID.jsonl. If no change log lists them, it",
                "saves a backup as branch-NAME-ZXID.backup."
            })
    int repair(
            @Parameters(index = "0", paramLabel = "NAME", description = "Name of the mirror.") String name,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            defaultValue = "/",
                            paramLabel = "PATH",
                            description = "A subtree of the source.")
                    String path,
            @Option(
                            names = "--start-over",
                            description = "Discards the position and fully resynchronizes from a diverged source.")
                    boolean startsOver,
            @Option(names = "--discard-branch", description = "Does not save the diverged changes.")
                    boolean discardsBranch,
            @Option(names = "--skip-delay", description = "Allows a delayed mirror to copy the source's current state.")
                    boolean skipsDelay,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            JsonPart mirror = MirrorClient.find(client.status(), name);
            // The server refuses to end a delay by mistake, and a saved file would block the next attempt.
            boolean isRefused = mirror.number("delayMillis") > 0 && mirror.has("applied") && !skipsDelay;
            if (startsOver && !discardsBranch && !isRefused) {
                client.saveBranch(mirror);
            }
            client.run(
                    "mirror_repair",
                    Map.of(
                            "name",
                            name,
                            "path",
                            path,
                            "start_over",
                            Boolean.toString(startsOver),
                            "skip_delay",
                            Boolean.toString(skipsDelay)));
            if (startsOver && !mirror.flag("receives")) {
                client.run("mirror_control", control(name, "io", true));
            }
            client.awaitCopy(name);
        });
    }

    @Command(
            name = "switch",
            mixinStandardHelpOptions = true,
            description = "Planned switchover: fences a Synod source and promotes the mirror without data loss.",
            footer = {
                "",
                "The mirror first compares all znodes, then writes pause briefly. If a step",
                "fails, the source resumes accepting writes.",
                "",
                "Apache ZooKeeper cannot be fenced: close its client ports first. See",
                "docs/move/with-a-mirror.md."
            })
    int switchOver(
            @Parameters(index = "0", paramLabel = "NAME", description = "Name of the mirror.") String name,
            @Option(
                            names = "--accept-lock-loss",
                            description = "Switches even if the source is too old to send its lock files and ACLs.")
                    boolean acceptsLockLoss,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            if (!acceptsLockLoss) {
                client.checkLockFiles(name);
            }
            // The server knows only its link, so it would also refuse an old source that has no lock files.
            client.run("mirror_promote", Map.of("name", name, "step", "switch", "accept_lock_loss", "true"));
            client.awaitPromotion(name);
        });
    }

    @Command(
            name = "promote",
            mixinStandardHelpOptions = true,
            description = "Fails over to a mirror whose source is lost, after previewing the data loss.",
            footer = {"", "Without --apply, it only prints the plan and the command that applies it."})
    int promote(
            @Parameters(index = "0", paramLabel = "NAME", description = "Name of the mirror.") String name,
            @Mixin LossConsent consent,
            @Option(
                            names = "--as-it-is",
                            description =
                                    "Discards received changes that are not yet applied, such as a mistaken delete.")
                    boolean asItIs,
            @Option(
                            names = "--cancel",
                            description =
                                    "Cancels a promotion or switchover, unless the mirror already accepts writes.")
                    boolean cancels,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            String position = consent.code();
            if (cancels) {
                if (position != null || asItIs) {
                    spec.commandLine().getErr().println("synod: warning: --cancel ignores --apply and --as-it-is");
                }
                client.run("mirror_promote", Map.of("name", name, "step", "cancel"));
                boolean isZooKeeper = MirrorClient.find(client.status(), name).flag("zookeeper");
                out().println(
                                "The mirror " + name + " follows its source. "
                                        + (isZooKeeper
                                                ? "If you have blocked the client ports of ZooKeeper, open them again."
                                                : "If the source was fenced already, it takes no writes until you run synod mirror fence --end there."));
            } else if (position == null) {
                client.plan(name, asItIs);
            } else {
                client.run(
                        "mirror_promote",
                        Map.of(
                                "name",
                                name,
                                "step",
                                asItIs ? "as_it_is" : "drain",
                                "position",
                                Position.parse(position).toString()));
                client.awaitPromotion(name);
            }
        });
    }

    @Command(
            name = "fence",
            mixinStandardHelpOptions = true,
            description = "Makes this ensemble read-only, to prevent split brain after a failover.")
    int fence(
            @Option(
                            names = "--end",
                            description = "Lifts all fences. Use it only if no promoted mirror accepts writes.")
                    boolean ends,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            client.run("mirror_fence", Map.of("end", Boolean.toString(ends)));
            out().println(
                            ends
                                    ? "This ensemble takes writes again."
                                    : "This ensemble takes no writes. To undo that: synod mirror fence --end");
        });
    }

    @Command(
            name = "remove",
            mixinStandardHelpOptions = true,
            description = "Removes a mirror. Its znodes remain, and become writable unless fenced.",
            footer = {"", "The source is not fenced. A Synod source keeps its change log until synod", "mirror forget."
            })
    int remove(
            @Parameters(index = "0", paramLabel = "NAME", description = "Name of the mirror.") String name,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            JsonPart mirror = MirrorClient.find(client.status(), name);
            client.checkRemoval(mirror);
            client.run("mirror_remove", Map.of("name", name));
            out().println("Removed " + name + ". "
                    + (mirror.flag("zookeeper")
                            ? MirrorText.ZOOKEEPER_NOT_FENCED
                            : "To free the change log of its source, run synod mirror forget there."));
            if (!client.status().at("fences").list().isEmpty()) {
                out().println(
                                "This ensemble is still fenced, see synod mirror status. To end that: synod mirror fence --end");
            }
        });
    }

    @Command(
            name = "forget",
            mixinStandardHelpOptions = true,
            description = "Stops retaining this source's change log for a subscriber.",
            footer = {
                "",
                "The change log is dropped with the last subscriber. A mirror that is still",
                "running subscribes again. A recovered or restored source stops waiting for",
                "this mirror."
            })
    int forget(
            @Parameters(paramLabel = "ID", description = "A subscriber, as synod mirror status prints it.") String id,
            @Mixin AdminOptions server)
            throws InterruptedException {
        return run(server, client -> {
            client.run("mirror_forget", Map.of("id", id));
            out().println("Forgot " + HumanText.inline(id) + ".");
        });
    }
}
