package synod.cli.status;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;
import org.jline.utils.InfoCmp.Capability;
import org.jline.utils.NonBlockingReader;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.output.HumanText;

/** The live view of {@code synod top} in a terminal. Another thread asks the servers, so keys work while a server is slow. */
final class TopScreen {
    private static final int KEY_MILLIS = 100;

    /** The rest of the sequence of an arrow key follows its Esc within this time. */
    private static final int SEQUENCE_MILLIS = 10;

    private static final int ESCAPE = 27;
    private static final int MAX_ROWS = 200;

    private final Terminal terminal;
    private final AdminClient client;
    private final long intervalNanos;
    private final TopKeys keys;
    private TopReport report;

    /** The reason why the report is old; null if it is not. */
    private @Nullable String failure;

    private List<AttributedString> drawn = List.of();

    TopScreen(Terminal terminal, AdminClient client, TopReport first, long intervalNanos) {
        this.terminal = terminal;
        this.client = client;
        this.report = first;
        this.intervalNanos = intervalNanos;
        this.keys = new TopKeys(first.query());
    }

    /** Shows the view until the user ends it, and then restores the terminal. */
    void run() throws IOException, InterruptedException {
        Attributes before = terminal.enterRawMode();
        Attributes raw = terminal.getAttributes();
        // Ctrl-C arrives as a key, so that it also restores the terminal.
        raw.setLocalFlag(Attributes.LocalFlag.ISIG, false);
        terminal.setAttributes(raw);
        terminal.puts(Capability.enter_ca_mode);
        terminal.puts(Capability.cursor_invisible);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            follow(thread);
        } finally {
            thread.shutdownNow();
            terminal.puts(Capability.cursor_normal);
            terminal.puts(Capability.exit_ca_mode);
            terminal.setAttributes(before);
            terminal.flush();
        }
    }

    private void follow(ExecutorService thread) throws IOException, InterruptedException {
        AtomicBoolean isResized = new AtomicBoolean();
        terminal.handle(Terminal.Signal.WINCH, signal -> isResized.set(true));
        Size size = terminal.getSize();
        Future<TopReport> asked = null;
        TopQuery askedQuery = keys.query();
        long dueNanos = System.nanoTime();
        while (!keys.isDone()) {
            if (asked != null && asked.isDone()) {
                take(asked);
                asked = null;
            }
            if (asked == null
                    && (!askedQuery.equals(keys.query()) || (!keys.isHeld() && System.nanoTime() - dueNanos >= 0))) {
                TopQuery query = keys.query();
                askedQuery = query;
                asked = thread.submit(() -> TopReport.fetch(client, query, MAX_ROWS));
                dueNanos = System.nanoTime() + intervalNanos;
            }
            if (isResized.getAndSet(false)) {
                size = terminal.getSize();
                drawn = List.of();
            }
            draw(size);
            int key = terminal.reader().read(KEY_MILLIS);
            if (key == NonBlockingReader.EOF) {
                return;
            }
            if (key >= 0 && !(key == ESCAPE && skipsSequence())) {
                keys.onKey(key);
            }
        }
    }

    private boolean skipsSequence() throws IOException {
        boolean isSequence = false;
        while (terminal.reader().read(SEQUENCE_MILLIS) >= 0) {
            isSequence = true;
        }
        return isSequence;
    }

    private void take(Future<TopReport> answer) throws InterruptedException {
        try {
            TopReport next = answer.get();
            report = keys.isHeld() && next.query().equals(report.query()) ? report : next;
            failure = null;
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof AdminException refused)) {
                throw new IllegalStateException(e.getCause());
            }
            failure = refused.getMessage();
        }
    }

    private void draw(Size size) {
        int rows = size.getRows() > 0 ? size.getRows() : 24;
        int columns = size.getColumns() > 0 ? size.getColumns() : 80;
        List<AttributedString> lines = new ArrayList<>();
        String time = "synod top  " + HumanText.time(report.timeMillis(), ZoneId.systemDefault());
        lines.add(
                failure == null
                        ? new AttributedString(time)
                        : new AttributedString(
                                HumanText.escaped(HumanText.inline(time + "  OLD: " + failure)), AttributedStyle.BOLD));
        List<String> text = TopText.lines(report);
        int tableHeader = report.members().size() + 3;
        for (int i = 0; lines.size() < rows - 1; i++) {
            String line = i < text.size() ? text.get(i) : "";
            boolean isHeader = i == 0 || i == tableHeader;
            lines.add(
                    isHeader
                            ? new AttributedString(line + " ".repeat(columns), AttributedStyle.INVERSE)
                            : new AttributedString(line));
        }
        lines.add(new AttributedString(keys.footer(), AttributedStyle.BOLD));
        for (int row = 0; row < lines.size(); row++) {
            if (row >= drawn.size() || !drawn.get(row).equals(lines.get(row))) {
                terminal.puts(Capability.cursor_address, row, 0);
                // Text in the last column can make a terminal scroll.
                terminal.writer()
                        .print(lines.get(row).columnSubSequence(0, columns - 1).toAnsi(terminal));
                terminal.puts(Capability.clr_eol);
            }
        }
        terminal.flush();
        drawn = lines;
    }
}
