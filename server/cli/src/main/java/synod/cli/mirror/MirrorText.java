package synod.cli.mirror;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import synod.cli.output.HumanText;
import synod.kernel.JsonPart;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingState;

/** The output of {@code synod mirror}, for people. */
final class MirrorText {
    /** No phase changes this, although the phases have the same names as for a Synod source. */
    static final String ZOOKEEPER_NOT_FENCED =
            "ZooKeeper is NOT FENCED. To avoid split brain, block the client ports of all its servers, or stop them.";

    private final List<String> lines = new ArrayList<>();

    private MirrorText() {}

    private void row(String name, String text) {
        lines.add(String.format("  %-12s%s", name, text));
    }

    private static String entries(long count) {
        return HumanText.count(count, "entry", "entries");
    }

    private static String time(long millis) {
        return HumanText.time(millis, ZoneId.systemDefault());
    }

    /** Rounds to seconds above ten seconds. */
    private static String age(long millis) {
        return HumanText.duration(millis < 10_000 ? millis : millis / 1_000 * 1_000);
    }

    static boolean isPromoted(JsonPart mirror) {
        return mirror.is("phase", "promoted") || mirror.is("phase", "finished");
    }

    /** Returns the state of some mirrors of a server, and of the server as a source. */
    static List<String> status(JsonPart server, List<JsonPart> mirrors) {
        MirrorText text = new MirrorText();
        mirrors.forEach(mirror -> text.mirror(server, mirror));
        if (!server.at("subscribers").list().isEmpty()
                || !server.at("fences").list().isEmpty()) {
            text.source(server);
        }
        text.lines.addAll(lockDelay(server));
        return text.lines.isEmpty()
                ? List.of("This ensemble is no mirror and has none. See synod mirror --help.")
                : text.lines;
    }

    /** Returns a line if the lock service waits for the clients of a predecessor. */
    static List<String> lockDelay(JsonPart server) {
        long millis = server.number("lockDelayMillis");
        return millis == 0
                ? List.of()
                : List.of("The lock service grants no locks for up to " + age(millis)
                        + ", until the leases of former holders have ended.");
    }

    private static String content(JsonPart mirror) {
        if (mirror.flag("whole")) {
            // The option --serve ends with the promotion.
            return isPromoted(mirror) ? "everything" : "everything; serves " + mirror.shown("serve");
        }
        List<String> excluded = mirror.at("exclude").texts();
        return String.join(" ", mirror.at("include").texts())
                + (excluded.isEmpty() ? "" : " without " + String.join(" ", excluded))
                + (mirror.is("under", "/") ? "" : ", under " + mirror.shown("under"));
    }

    /** A whole mirror waits for none, although it keeps the pauses of its recovery or restore. */
    private static boolean awaitsMirrors(JsonPart server) {
        return server.at("fences").list().stream().anyMatch(fence -> fence.has("awaitedMirror"))
                && server.at("mirrors").list().stream().noneMatch(each -> each.flag("whole") && !isPromoted(each));
    }

    private static String headline(JsonPart server, JsonPart mirror) {
        if (!isPromoted(mirror)) {
            return phase(mirror);
        }
        boolean isFenced = server.at("fences").list().stream()
                .anyMatch(fence ->
                        fence.is("state", "fenced") && fence.at("paths").texts().contains("/"));
        if (isFenced) {
            return "was promoted, but this ensemble is fenced now";
        }
        if (awaitsMirrors(server)) {
            return "was promoted before the recovery or restore. Another site may have taken over since";
        }
        // A promotion gives the ensemble a position, and a restore takes it away.
        boolean isRestored = mirror.flag("whole") && !mirror.flag("zookeeper") && !server.has("position");
        return isRestored && mirror.is("phase", "finished")
                ? "takes writes since its restore. Check that no other site has taken over after the backup"
                : phase(mirror);
    }

    private void mirror(JsonPart server, JsonPart mirror) {
        lines.add("mirror " + mirror.shown("name") + ": " + headline(server, mirror));
        row(
                "source",
                String.join(",", mirror.at("source").texts())
                        + (mirror.flag("zookeeper") ? " (Apache ZooKeeper)" : ""));
        row("content", content(mirror));
        if (isPromoted(mirror)) {
            if (mirror.flag("zookeeper")) {
                row("old source", ZOOKEEPER_NOT_FENCED);
            } else if (mirror.is("phase", "promoted") && !awaitsMirrors(server)) {
                unfencedSource(mirror);
            }
            return;
        }
        row(
                "io",
                mirror.shown("io")
                        + (mirror.has("server") && !mirror.is("io", "stopped")
                                ? ", server " + mirror.shown("server")
                                : ""));
        row("apply", mirror.is("apply", "copying") ? progress(mirror) : mirror.shown("apply"));
        row(
                "at source",
                mirror.shown("sourcePosition")
                        + (mirror.has("lastHeartbeatMillis")
                                ? ", " + age(mirror.number("lastHeartbeatMillis")) + " ago"
                                : ""));
        row("received", mirror.shown("received") + ", " + entries(mirror.number("entriesToReceive")) + " to receive");
        row("applied", mirror.shown("applied") + ", " + entries(mirror.number("entriesToApply")) + " to apply");
        row(
                "lag",
                (mirror.flag("atLeast") ? "at least " : "")
                        + age(mirror.number("lagMillis"))
                        + (mirror.number("caughtUpInSeconds") > 0
                                ? ", caught up in " + mirror.shown("caughtUpInSeconds") + " s"
                                : ""));
        if (mirror.number("delayMillis") > 0) {
            row(
                    "delay",
                    age(mirror.number("delayMillis"))
                            + (mirror.is("apply", "delayed")
                                    ? ", next entry in " + age(mirror.number("delayLeftMillis"))
                                    : ""));
        }
        if (mirror.has("stopsBeforeZxid") || mirror.has("stopsBeforeMillis")) {
            row(
                    "stops",
                    "before "
                            + (mirror.has("stopsBeforeZxid")
                                    ? mirror.shown("stopsBeforeZxid")
                                    : time(mirror.number("stopsBeforeMillis"))));
        }
        row("relay log", HumanText.size(mirror.number("relayBytes")));
        row("comparison", mirror.has("equalAt") ? "equal at " + mirror.shown("equalAt") : "none is complete");
        problems(server, mirror);
    }

    private void unfencedSource(JsonPart mirror) {
        row("old source", "takes writes too if it runs. Stop it, or run synod mirror fence there");
        if (mirror.is("io", "stopped")) {
            row("", "Only the leader connects to it, so ask the leader for the last error");
        } else if (mirror.has("lastIoError")) {
            row(
                    mirror.is("io", "refused") ? "REFUSED" : "last error",
                    time(mirror.number("lastIoErrorMillis")) + " " + mirror.shown("lastIoError"));
        }
    }

    /** Only an ensemble with subscribers has a change log, and that of a mirror of subtrees has other positions. */
    static boolean canListBranch(JsonPart server, JsonPart mirror) {
        return mirror.flag("whole")
                && server.has("oldest")
                && !Position.parse(mirror.shown("branchedAt")).isBefore(Position.parse(server.shown("oldest")));
    }

    private void problems(JsonPart server, JsonPart mirror) {
        if (mirror.has("lastIoError")) {
            row("last error", time(mirror.number("lastIoErrorMillis")) + " " + mirror.shown("lastIoError"));
        }
        if (mirror.has("lastApplyError")) {
            row("FAILED", time(mirror.number("lastApplyErrorMillis")) + " " + mirror.shown("lastApplyError"));
            row(
                    "",
                    "Run synod mirror diff " + mirror.shown("name") + ", then synod mirror repair "
                            + mirror.shown("name") + ".");
        }
        if (mirror.has("branchedAt")) {
            row(
                    "BRANCHED",
                    "after " + mirror.shown("branchedAt")
                            + (canListBranch(server, mirror)
                                    ? ". To list the branch: synod mirror log --after " + mirror.shown("branchedAt")
                                    : ""));
        }
        if (mirror.has("cancellation")) {
            row("promotion", "was cancelled: " + mirror.shown("cancellation"));
        }
    }

    static String phase(JsonPart mirror) {
        return switch (mirror.shown("phase")) {
            case "following" -> "follows its source";
            case "comparing" -> "compares all znodes with its source";
            case "pausing" -> "waits for the last writes of its source";
            case "fencing" ->
                mirror.flag("zookeeper") ? "checks that ZooKeeper has taken no further write" : "fences its source";
            case "draining" -> "applies the relay logs of all its servers";
            case "promoted" -> mirror.flag("zookeeper") ? "takes writes" : "takes writes. The old source is NOT FENCED";
            case "finished" -> mirror.flag("zookeeper") ? "takes writes" : "takes writes. The old source is fenced";
            default -> mirror.shown("phase");
        };
    }

    static String progress(JsonPart mirror) {
        return "copying, " + HumanText.count(mirror.number("copiedZnodes"), "znode", "znodes")
                + (mirror.flag("whole") && mirror.number("sourceZnodes") > 0
                        ? " of " + HumanText.count(mirror.number("sourceZnodes"))
                        : "");
    }

    private void source(JsonPart server) {
        lines.add("this ensemble as a source");
        row("position", server.shown("position"));
        if (server.has("oldest")) {
            row(
                    "change log",
                    HumanText.size(server.number("changeLogBytes")) + " after " + server.shown("oldest") + ", "
                            + HumanText.count(server.number("links"), "link", "links") + " to this server");
        }
        row(
                "answers",
                server.is("acknowledgement", "degraded")
                        ? "DEGRADED: the semi-synchronous mirror is late"
                        : server.shown("acknowledgement"));
        for (JsonPart subscriber : server.at("subscribers").list()) {
            row(
                    "subscriber",
                    subscriber.shown("id")
                            + (subscriber.has("needsAfter")
                                    ? " needs the changes after " + subscriber.shown("needsAfter")
                                    : ""));
        }
        for (JsonPart fence : server.at("fences").list()) {
            if (fence.has("awaitedMirror")) {
                if (awaitsMirrors(server)) {
                    waiting(fence.shown("awaitedMirror"));
                }
                continue;
            }
            row(
                    fence.shown("state").toUpperCase(Locale.ROOT),
                    "no writes to " + String.join(" ", fence.at("paths").texts()) + " after " + fence.shown("lastZxid")
                            + ", by " + fence.shown("successor"));
        }
    }

    private void waiting(String mirror) {
        if (ShippingState.isOldSource(mirror)) {
            row("WAITING", "because the old source may have taken over again since this data was written");
            row("", "If it has not, run synod mirror forget " + mirror + ".");
        } else {
            row("WAITING", "for the mirror " + mirror + ", which may have taken over by a promotion or a switchover");
            row("", "If it is gone and has not taken over, run synod mirror forget " + mirror + ".");
            row("", "The same holds for the former id of a mirror that was itself recovered.");
        }
        row("", "If it has taken over and does not connect, run synod mirror fence, synod backup save,");
        row("", "and then synod mirror add with --replace.");
    }

    /** Returns true if the source answers, so that a promotion need not lose anything. */
    static boolean isReachable(JsonPart mirror) {
        return mirror.is("io", "streaming") && !mirror.flag("atLeast");
    }

    /** Returns the effect of a promotion without the source. */
    static List<String> plan(JsonPart server, JsonPart mirror, boolean asItIs) {
        MirrorText text = new MirrorText();
        text.lines.add("Plan for the promotion of " + mirror.shown("name") + ". Nothing has changed yet.");
        text.row(
                "applied",
                mirror.shown("applied")
                        + (mirror.number("appliedMillis") > 0
                                ? ", written " + time(mirror.number("appliedMillis"))
                                : ""));
        if (!mirror.flag("copying")) {
            text.row(
                    asItIs ? "DROPPED" : "received",
                    mirror.shown("received") + ", " + entries(mirror.number("entriesToApply"))
                            + (asItIs
                                    ? " that synod mirror log " + mirror.shown("name") + " lists"
                                    : " to apply first"));
        }
        String heard = mirror.has("lastHeartbeatMillis")
                ? "its last heartbeat, " + age(mirror.number("lastHeartbeatMillis")) + " ago"
                : "the received position";
        text.row(
                "source",
                isReachable(mirror)
                        ? "answers, at " + mirror.shown("sourcePosition")
                        : "does not answer, or the I/O task does not run");
        text.row(
                "LOST",
                mirror.flag("copying")
                        ? "all changes after " + mirror.shown("applied")
                                + ", because the copy that has them is not complete"
                        : entries(mirror.number("entriesToReceive"))
                                + " that the source has reported and this server has not received");
        text.row(
                "UNKNOWN",
                "all that the source has answered after " + heard
                        + (mirror.has("lastHeartbeatMillis")
                                ? "; it wrote " + entries(mirror.number("sourceRatePerSecond")) + " per second"
                                : ""));
        if (mirror.flag("whole")) {
            text.row(
                    "sessions",
                    HumanText.count(server.number("sessions")) + ", with "
                            + HumanText.count(server.number("ephemerals"), "ephemeral", "ephemerals")
                            + ". Each has its timeout to connect here");
            if (!mirror.flag("zookeeper")) {
                text.row(
                        "locks", "none is granted for two minutes. If the old source still runs, its holders continue");
                text.row(
                        "lock files",
                        "the source's files and ACLs of the lock service are LOST. This site's own apply");
                text.row(
                        "XA",
                        "the decisions of transaction managers are LOST. Finish their prepared branches at the databases");
            }
        } else {
            text.row("ephemerals", "those of the source are deleted");
        }
        text.oldSource(mirror);
        return text.lines;
    }

    private void oldSource(JsonPart mirror) {
        if (mirror.flag("zookeeper")) {
            row("old source", ZOOKEEPER_NOT_FENCED);
            return;
        }
        row("old source", "NOT FENCED until this ensemble reaches it. Stop it, or run synod mirror fence there");
        if (!mirror.flag("whole")) {
            row("", "That command stops the writes to all its paths, not only to the mirrored ones");
        }
    }

    /** Returns one event of a log. */
    static String event(JsonPart event) {
        String verb = switch (event.shown("op")) {
            case "c" -> "create";
            case "d" -> "delete";
            case "u" -> event.is("what", "acl") ? "setacl" : "set";
            default -> event.shown("op");
        };
        return String.format(
                "%s  %s  session %s  %-6s %s",
                event.shown("id").replaceFirst("/.*", ""),
                time(event.number("ts_ms")),
                event.shown("session"),
                verb,
                HumanText.inline(event.shown("path")));
    }

    /** Returns one difference between a mirror and its source. */
    static String difference(JsonPart difference) {
        String path = HumanText.inline(difference.shown("path"));
        if (!difference.has("source") || !difference.has("mirror")) {
            return (difference.has("source") ? "missing  " : "extra    ") + path;
        }
        return "differs  " + path + " (version " + difference.at("source").shown("version") + " at the source, "
                + difference.at("mirror").shown("version") + " here)";
    }
}
