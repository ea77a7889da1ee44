package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.kernel.LogLine;
import synod.replica.identity.StartStep;
import synod.replica.identity.data.Quarantine;
import synod.sim.host.ViolationException;

/** Checks the file steps of one machine: no file disappears, and a quarantine is allowed, logged and atomic, wherever the process crashes. */
final class QuarantineChecker {
    /** A quarantine from its first step until a start has finished or abandoned it. */
    private record Attempt(StartStep step, SimDirectory data, long copies, boolean isForbidden) {}

    private final SimHost host;
    private final HostFiles files;
    private final List<String> lines = new ArrayList<>();
    private SimDirectory last;
    private @Nullable Attempt open;

    QuarantineChecker(SimHost host, HostFiles files) {
        this.host = host;
        this.files = files;
        this.last = files.data;
    }

    void onLogged(LogLine line) {
        lines.add(line.text());
    }

    void beforeStep(StartStep step) {
        if (step instanceof StartStep.Quarantine || step instanceof StartStep.Recover) {
            boolean isForbidden =
                    files.volumes.obstacle != null || files.data.veto != null || files.data.journalVeto != null;
            open = new Attempt(step, files.data, files.copies(), isForbidden);
            lines.clear();
        } else if (files.data != last) {
            // The operator has replaced the data.
            open = null;
        }
        last = files.data;
    }

    void afterStep() {
        if (files.data != last) {
            checkNoFileIsGone();
        }
        last = files.data;
        if (files.copies() >= host.world.tooManyCopies) {
            throw new ViolationException(host + " quarantines its data again and again: " + lines);
        }
        Attempt ended = open;
        if (ended != null && !new Quarantine(files.volumes).isInterrupted()) {
            open = null;
            check(ended);
        }
    }

    private void checkNoFileIsGone() {
        List<SimDirectory> places = new ArrayList<>(copies());
        places.add(files.data);
        for (String name : last.disk.list()) {
            if (places.stream().noneMatch(place -> has(place, last, name))) {
                throw new ViolationException(host + " has deleted its file " + name);
            }
        }
    }

    private void check(Attempt ended) {
        boolean hasMoved = files.copies() > ended.copies;
        List<SimDirectory> places = hasMoved ? copies() : List.of(files.data);
        boolean hasSuccessor = ended.step instanceof StartStep.Recover;
        if (places.stream()
                        .noneMatch(
                                place -> ended.data.disk.list().stream().allMatch(name -> has(place, ended.data, name)))
                || (hasMoved
                        && (files.data.hasRoot() != hasSuccessor || files.data.hasJournalRoot() != hasSuccessor))) {
            throw new ViolationException(host + " has moved only a part of its data");
        }
        if (!hasMoved) {
            return;
        }
        if (ended.isForbidden) {
            throw new ViolationException(host + " has quarantined its data despite an obstacle");
        }
        if (ended.step instanceof StartStep.Quarantine move
                && !move.cause().isYield()
                && !files.data.forbidsBootstrap) {
            throw new ViolationException(host + " may bootstrap after its quarantine");
        }
        String logged = String.join("\n", lines);
        if (!logged.contains(Quarantine.NAME + "/" + files.copies()) && !logged.contains("interrupted quarantine")) {
            throw new ViolationException(host + " has quarantined its data without a line in its log");
        }
        host.world.checker.onQuarantined(host, ended.step, ended.data, logged);
    }

    private List<SimDirectory> copies() {
        return IntStream.rangeClosed(1, host.world.tooManyCopies)
                .mapToObj(number -> files.volumes.dataIn(Quarantine.NAME + "/" + number))
                .toList();
    }

    private static boolean has(SimDirectory place, SimDirectory original, String name) {
        return place.disk.exists(name) && Arrays.equals(place.disk.contents(name), original.disk.contents(name));
    }
}
