package synod.cli.admin;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import synod.cli.shell.HumanText;

/** The output of {@code synod mirror}, for people. */
final class MirrorText {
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

    static boolean isPromoted(AnswerFields mirror) {
        return mirror.is("phase", "promoted") || mirror.is("phase", "finished");
    }

    /** Returns the state of some mirrors of a server, and of the server as a source. */
    static List<String> status(AnswerFields server, List<AnswerFields> mirrors) {
        MirrorText text = new MirrorText();
        mirrors.forEach(text::mirror);
        if (!server.objects("subscribers").isEmpty()
                || !server.objects("fences").isEmpty()) {
            text.source(server);
        }
        text.lines.addAll(lockDelay(server));
        return text.lines.isEmpty()
                ? List.of("This ensemble is no mirror and has none. See synod mirror --help.")
                : text.lines;
    }

    /** Returns a line if the lock service waits for the clients of a predecessor. */
    static List<String> lockDelay(AnswerFields server) {
        long millis = server.number("lockDelayMillis");
        return millis == 0
                ? List.of()
                : List.of("The lock service grants no locks for up to " + age(millis)
                        + ", until the leases of former holders have ended.");
    }

    private void mirror(AnswerFields mirror) {
        lines.add("mirror " + mirror.text("name") + ": " + phase(mirror));
        row(
                "source",
                String.join(",", mirror.texts("source")) + (mirror.flag("zookeeper") ? " (Apache ZooKeeper)" : ""));
        row(
                "content",
                mirror.flag("whole")
                        ? "everything; serves " + mirror.text("serve")
                        : String.join(" ", mirror.texts("include"))
                                + (mirror.texts("exclude").isEmpty()
                                        ? ""
                                        : " without " + String.join(" ", mirror.texts("exclude")))
                                + (mirror.is("under", "/") ? "" : ", under " + mirror.text("under")));
        if (isPromoted(mirror)) {
            return;
        }
        row(
                "io",
                mirror.text("io")
                        + (mirror.has("server") && !mirror.is("io", "stopped")
                                ? ", server " + mirror.text("server")
                                : ""));
        row("apply", mirror.is("apply", "copying") ? progress(mirror) : mirror.text("apply"));
        row(
                "at source",
                mirror.text("sourcePosition")
                        + (mirror.has("lastHeartbeatMillis")
                                ? ", " + age(mirror.number("lastHeartbeatMillis")) + " ago"
                                : ""));
        row("received", mirror.text("received") + ", " + entries(mirror.number("entriesToReceive")) + " to receive");
        row("applied", mirror.text("applied") + ", " + entries(mirror.number("entriesToApply")) + " to apply");
        row(
                "lag",
                (mirror.flag("atLeast") ? "at least " : "")
                        + age(mirror.number("lagMillis"))
                        + (mirror.number("caughtUpInSeconds") > 0
                                ? ", caught up in " + mirror.text("caughtUpInSeconds") + " s"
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
                                    ? mirror.text("stopsBeforeZxid")
                                    : time(mirror.number("stopsBeforeMillis"))));
        }
        row("relay log", HumanText.size(mirror.number("relayBytes")));
        row("comparison", mirror.has("equalAt") ? "equal at " + mirror.text("equalAt") : "none is complete");
        problems(mirror);
    }

    private void problems(AnswerFields mirror) {
        if (mirror.has("lastIoError")) {
            row("last error", time(mirror.number("lastIoErrorMillis")) + " " + mirror.text("lastIoError"));
        }
        if (mirror.has("lastApplyError")) {
            row("FAILED", time(mirror.number("lastApplyErrorMillis")) + " " + mirror.text("lastApplyError"));
            row("", "Run synod mirror diff, then synod mirror repair.");
        }
        if (mirror.has("branchedAt")) {
            row(
                    "BRANCHED",
                    "after " + mirror.text("branchedAt")
                            + (mirror.flag("whole")
                                    ? ". To list the branch: synod mirror log --after " + mirror.text("branchedAt")
                                    : ""));
        }
        if (mirror.has("cancellation")) {
            row("promotion", "was cancelled: " + mirror.text("cancellation"));
        }
    }

    static String phase(AnswerFields mirror) {
        return switch (mirror.text("phase")) {
            case "following" -> "follows its source";
            case "comparing" -> "compares all znodes with its source";
            case "pausing" -> "waits for the last writes of its source";
            case "fencing" -> "fences its source";
            case "draining" -> "applies the relay logs of all its servers";
            case "promoted" -> "takes writes. The old source is NOT FENCED";
            case "finished" -> mirror.flag("zookeeper") ? "takes writes" : "takes writes. The old source is fenced";
            default -> mirror.text("phase");
        };
    }

    static String progress(AnswerFields mirror) {
        return "copying, " + HumanText.count(mirror.number("copiedZnodes"), "znode", "znodes")
                + (mirror.flag("whole") && mirror.number("sourceZnodes") > 0
                        ? " of " + HumanText.count(mirror.number("sourceZnodes"))
                        : "");
    }

    private void source(AnswerFields server) {
        lines.add("this ensemble as a source");
        row("position", server.text("position"));
        if (server.has("oldest")) {
            row(
                    "change log",
                    HumanText.size(server.number("changeLogBytes")) + " after " + server.text("oldest") + ", "
                            + HumanText.count(server.number("links"), "link", "links") + " to this server");
        }
        row(
                "answers",
                server.is("acknowledgement", "degraded")
                        ? "DEGRADED: the semi-synchronous mirror is late"
                        : server.text("acknowledgement"));
        for (AnswerFields subscriber : server.objects("subscribers")) {
            row(
                    "subscriber",
                    subscriber.text("id")
                            + (subscriber.has("needsAfter")
                                    ? " needs the changes after " + subscriber.text("needsAfter")
                                    : ""));
        }
        for (AnswerFields fence : server.objects("fences")) {
            row(
                    fence.text("state").toUpperCase(Locale.ROOT),
                    "no writes to " + String.join(" ", fence.texts("paths")) + " after " + fence.text("lastZxid")
                            + ", by " + fence.text("successor"));
        }
    }

    /** Returns true if the source answers, so that a promotion need not lose anything. */
    static boolean isReachable(AnswerFields mirror) {
        return mirror.is("io", "streaming") && !mirror.flag("atLeast");
    }

    /** Returns the effect of a promotion without the source. */
    static List<String> plan(AnswerFields server, AnswerFields mirror, boolean asItIs) {
        MirrorText text = new MirrorText();
        text.lines.add("Plan for the promotion of " + mirror.text("name") + ". Nothing has changed yet.");
        text.row(
                "applied",
                mirror.text("applied")
                        + (mirror.number("appliedMillis") > 0
                                ? ", written " + time(mirror.number("appliedMillis"))
                                : ""));
        if (!mirror.flag("copying")) {
            text.row(
                    asItIs ? "DROPPED" : "received",
                    mirror.text("received") + ", " + entries(mirror.number("entriesToApply"))
                            + (asItIs
                                    ? " that synod mirror log " + mirror.text("name") + " lists"
                                    : " to apply first"));
        }
        String heard = mirror.has("lastHeartbeatMillis")
                ? "its last heartbeat, " + age(mirror.number("lastHeartbeatMillis")) + " ago"
                : "the received position";
        text.row(
                "source",
                isReachable(mirror)
                        ? "answers, at " + mirror.text("sourcePosition")
                        : "does not answer, or the I/O task does not run");
        text.row(
                "LOST",
                mirror.flag("copying")
                        ? "all changes after " + mirror.text("applied")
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
                        "XA",
                        "the decisions of transaction managers are LOST. Finish their prepared branches at the databases");
            }
        } else {
            text.row("ephemerals", "those of the source are deleted");
        }
        text.row("old source", "NOT FENCED until this ensemble reaches it. Stop it, or run synod mirror fence there");
        if (!mirror.flag("whole")) {
            text.row("", "That command stops the writes to all its paths, not only to the mirrored ones");
        }
        return text.lines;
    }

    /** Returns one event of a log. */
    static String event(AnswerFields event) {
        String verb = switch (event.text("op")) {
            case "c" -> "create";
            case "d" -> "delete";
            case "u" -> event.is("what", "acl") ? "setacl" : "set";
            default -> event.text("op");
        };
        return String.format(
                "%s  %s  session %s  %-6s %s",
                event.text("id").replaceFirst("/.*", ""),
                time(event.number("ts_ms")),
                event.text("session"),
                verb,
                HumanText.inline(event.text("path")));
    }

    /** Returns one difference between a mirror and its source. */
    static String difference(AnswerFields difference) {
        String path = HumanText.inline(difference.text("path"));
        if (!difference.has("source") || !difference.has("mirror")) {
            return (difference.has("source") ? "missing  " : "extra    ") + path;
        }
        return "differs  " + path + " (version " + difference.object("source").text("version") + " at the source, "
                + difference.object("mirror").text("version") + " here)";
    }
}
