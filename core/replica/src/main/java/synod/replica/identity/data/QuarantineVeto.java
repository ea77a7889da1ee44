package synod.replica.identity.data;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.LogLine;

/**
 * A reason against {@link Quarantine} that outlasts a restart. Its file is in each remaining directory {@code synod}, because only one of
 * them may be on a volume. An operator can create the file too.
 */
public record QuarantineVeto(DataVolumes volumes) {
    private static final List<Place> FILES =
            List.of(Place.ROOT.child("no-repair"), Place.JOURNAL_ROOT.child("no-repair"));

    /** Ends the files that the server has written. It deletes no others. */
    private static final String OWN_MARK = "(the server deletes this file when its data is whole again)";

    /** Stores a reason, and returns it with the way to overrule it. */
    public String keep(String reason, Consumer<LogLine> log) {
        for (Place file : FILES) {
            try {
                if (volumes.exists(file.parent())) {
                    volumes.write(file, reason + "\n" + OWN_MARK + "\n");
                }
            } catch (IOException e) {
                log.accept(LogLine.warn(
                        "cannot write {}: {}. A later start may quarantine this data",
                        volumes.nameOf(file),
                        e.toString()));
            }
        }
        return withAdvice(reason);
    }

    /** Returns the stored reason with the way to overrule it, or null. */
    public @Nullable String read() throws IOException {
        for (Place file : FILES) {
            if (volumes.exists(file)) {
                String reason = volumes.read(file).replace(OWN_MARK, "").strip();
                return withAdvice(reason.isEmpty() ? "the file no-repair forbids that" : reason);
            }
        }
        return null;
    }

    private String withAdvice(String reason) {
        String names = FILES.stream()
                .filter(volumes::exists)
                .map(volumes::shellWordOf)
                .distinct()
                .collect(Collectors.joining(" "));
        return names.isEmpty() ? reason : reason + ". To allow the quarantine, run \"rm " + names + "\"";
    }

    /** Deletes the reason that the server has stored, when the data is whole again. */
    public void forget(Consumer<LogLine> log) {
        for (Place file : FILES) {
            try {
                if (volumes.exists(file) && volumes.read(file).contains(OWN_MARK)) {
                    volumes.delete(file);
                }
            } catch (IOException e) {
                log.accept(LogLine.warn("cannot delete {}: {}", volumes.nameOf(file), e.toString()));
            }
        }
    }
}
