package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import synod.lab.play.Moment.Move;
import synod.lab.play.Moment.Party;
import synod.lab.play.Moment.Transit;
import synod.lab.play.ProtocolRun.DiskMode;
import synod.lab.play.ProtocolRun.Flight;
import synod.lab.play.Scenario.Line;
import synod.lab.trace.Trace.Step;

/** Reads the current {@link Moment} of a run. It adds the faults, which are the same for all protocols, to the moves. */
final class MomentReader {
    private final ScenarioRunner runner;
    private final ProtocolRun run;

    MomentReader(ScenarioRunner runner) {
        this.runner = runner;
        this.run = runner.protocolRun();
    }

    Moment read(Step step, List<Line> conditions) {
        List<Party> processes = new ArrayList<>();
        for (int node = 0; node < run.names.size(); node++) {
            processes.add(party(node));
        }
        List<Transit> messages = new ArrayList<>();
        for (Flight flight : run.inTransit()) {
            if (flight.isShown()) {
                messages.add(transit(flight));
            }
        }
        List<Boolean> results = new ArrayList<>();
        conditions.forEach(condition -> results.add(runner.isTrue(condition)));
        return new Moment(step, processes, messages, facts(), run.verdicts(), results);
    }

    private List<String> facts() {
        List<String> facts = new ArrayList<>(run.facts());
        int voters = 0;
        int running = 0;
        for (int node = 0; node < run.names.size(); node++) {
            if (List.of("acceptor", "server").contains(run.role(node))) {
                voters++;
                running += run.isUp(node) && !run.isPaused(node) ? 1 : 0;
            }
        }
        if (voters > 1 && running <= voters / 2) {
            facts.add("No majority is running: " + running + " of " + voters + ".");
        }
        return facts;
    }

    private Party party(int node) {
        List<String> summary = new ArrayList<>();
        List<String> marks = new ArrayList<>();
        List<Move> moves = new ArrayList<>();
        String name = run.names.get(node);
        if (run.isUp(node)) {
            run.summary(node).forEach(line -> summary.add(run.named(line)));
            if (run.isPaused(node)) {
                marks.add("paused");
                moves.add(new Move("Resume", "resume " + name));
            } else {
                moves.addAll(run.requests(node));
                moves.add(new Move("Pause", "pause " + name));
            }
            moves.add(new Move("Crash", "crash " + name));
        } else {
            marks.add("down");
            run.onDisk(node).forEach(line -> summary.add(run.named(line)));
            moves.add(new Move("Restart", "restart " + name));
        }
        moves.add(otherSide(node));
        moves.addAll(run.reports(node));
        if (run.disk(node) != DiskMode.NORMAL) {
            marks.add(run.disk(node).word() + " disk");
            moves.add(new Move("Repair the disk", "disk " + name + " normal"));
        } else if (run.hasDisk(node)) {
            moves.add(new Move("Slow the disk", "disk " + name + " slow"));
            if (run.canLie()) {
                moves.add(new Move("Make the disk lie", "disk " + name + " lying"));
            }
        }
        if (run.isSyncing(node)) {
            marks.add("in fsync");
        }
        return new Party(
                name,
                run.role(node),
                summary,
                marks,
                runner.side(node),
                heard(node),
                moves,
                runner.timers().of(node),
                run.logOf(node));
    }

    /** Returns the move that cuts a process off, or connects it again. The processes that are cut off reach each other. */
    private Move otherSide(int node) {
        List<String> cut = new ArrayList<>();
        for (int each = 0; each < run.names.size(); each++) {
            if (runner.side(each) > 0) {
                cut.add(run.names.get(each));
            }
        }
        String label = cut.isEmpty() ? "Cut off" : "Move to the side of " + String.join(", ", cut);
        if (cut.remove(run.names.get(node))) {
            label = "Reconnect";
        } else {
            cut.add(run.names.get(node));
        }
        return cut.isEmpty() || cut.size() == run.names.size()
                ? new Move("Reconnect", "heal")
                : new Move(label, "partition " + String.join(" ", cut));
    }

    private List<String> heard(int node) {
        List<String> heard = new ArrayList<>();
        for (int other = 0; other < run.names.size(); other++) {
            Flight last = run.lastArrival(node, other);
            heard.add(
                    last == null
                            ? ""
                            : (last.phrase() + " " + last.text()).strip() + ", "
                                    + (run.now() - last.dueNanos()) / ScenarioRunner.MILLISECOND + " ms ago");
        }
        return heard;
    }

    private Transit transit(Flight flight) {
        String receiver = run.names.get(flight.to());
        String obstacle = "";
        if (run.isPaused(flight.to())) {
            obstacle = receiver + " is paused.";
        } else if (run.isSyncing(flight.to())) {
            obstacle = receiver + " waits for its disk.";
        } else if (run.isWaiting(flight)) {
            obstacle = "An earlier message of its connection must arrive first.";
        }
        String words = MessageChoice.words(flight, run);
        boolean isHeld = runner.isHeld(flight);
        List<Move> moves = new ArrayList<>();
        if (obstacle.isEmpty()) {
            moves.add(new Move("Deliver", "deliver " + words));
        }
        moves.add(new Move("Lose", "drop " + words));
        moves.add(isHeld ? new Move("Let go", "unhold " + words) : new Move("Hold", "hold " + words));
        if (obstacle.isEmpty() && !run.isOrdered(flight) && run.allowsCopy(flight) && run.isUp(flight.to())) {
            moves.add(new Move("Deliver a copy", "duplicate " + words));
        }
        return new Transit(
                flight.number(),
                flight.from(),
                flight.to(),
                flight.name(),
                flight.text(),
                flight.tone(),
                isHeld,
                obstacle,
                moves);
    }
}
