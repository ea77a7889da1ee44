package synod.cli.restore;

import java.util.ArrayList;
import java.util.List;
import synod.cli.client.VerbContext;
import synod.cli.znodes.Progress;

/**
 * Prints the lines of an export with the marks of {@link SubtreeText}, so that no reader takes a part for the whole subtree. The closing
 * brace of each line is written together with the next line. A process that is killed therefore leaves invalid JSON, which also stops a
 * reader that does not look for the end mark.
 */
final class ExportOutput implements AutoCloseable {
    /** The output waits until it is longer than this, so a small export that fails prints nothing. */
    private static final int HELD_CHARS = 1 << 20;

    private final VerbContext context;
    private final Progress progress;
    private final List<String> held = new ArrayList<>();
    private long chars;
    private long znodes;

    /** The missing end of the last printed line. */
    private String rest = "";

    private volatile boolean isPartial;

    ExportOutput(VerbContext context, Progress progress) {
        this.context = context;
        this.progress = progress;
    }

    void add(String line) {
        // The newest line always waits, because it may need the end mark.
        if (chars > HELD_CHARS) {
            printHeld();
        }
        held.add(znodes++ == 0 ? SubtreeText.asFirst(line) : line);
        chars += line.length();
    }

    /**
     * Prints the end of a complete export.
     *
     * @param hasKinds true if the server has reported the kind of each znode
     */
    void finish(boolean hasKinds) {
        if (!isEmpty()) {
            held.add(SubtreeText.asLast(held.removeLast(), znodes, hasKinds));
        }
        printHeld();
        context.out().text(rest);
        context.out().flush();
        isPartial = false;
    }

    boolean isEmpty() {
        return znodes == 0;
    }

    /** Returns true if the output has begun, but is not complete. */
    boolean isPartial() {
        return isPartial;
    }

    private void printHeld() {
        for (String line : held) {
            isPartial = true;
            if (context.isTerminal() || context.isShell()) {
                // The counter would erase an unfinished line, and an event of the shell would split it.
                progress.line(line);
            } else {
                context.out().text(rest + line.substring(0, line.length() - 1));
                rest = "}\n";
            }
        }
        held.clear();
    }

    /** Ends an incomplete export with a line that says so. */
    @Override
    public void close() {
        held.clear();
        if (isPartial) {
            context.out().line(rest + SubtreeText.INCOMPLETE);
        }
    }
}
