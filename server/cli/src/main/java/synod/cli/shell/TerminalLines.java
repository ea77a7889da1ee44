package synod.cli.shell;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import synod.cli.output.HumanText;

/** Lines from a terminal, with editing, completion and history. */
final class TerminalLines implements LineSource {
    private final Terminal terminal;
    private final LineReader reader;

    /**
     * Starts reading from a terminal.
     *
     * @param history file for the history, or null for none
     */
    TerminalLines(Terminal terminal, Completion completion, @Nullable Path history) {
        this.terminal = terminal;
        DefaultParser parser = new DefaultParser();
        // Report a missing quote as an error, instead of a second prompt.
        parser.setEofOnUnclosedQuote(false);
        LineReaderBuilder builder = LineReaderBuilder.builder()
                .terminal(terminal)
                .appName("synod")
                .parser(parser)
                .completer(new ShellCompleter(completion))
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.HISTORY_IGNORE_SPACE, true)
                .history(new ShellHistory());
        reader = builder.build();
        if (history != null) {
            try {
                ShellHistory.prepare(history);
                reader.setVariable(LineReader.HISTORY_FILE, history);
            } catch (IOException e) {
                print("the history is not saved (" + e + "); choose another file with --history");
            }
        }
    }

    /** Starts reading from the terminal of this process. */
    static TerminalLines open(Completion completion, @Nullable Path history) throws IOException {
        // Use a terminal without features such as colors rather than none.
        Terminal terminal = TerminalBuilder.builder().system(true).dumb(true).build();
        return new TerminalLines(terminal, completion, history);
    }

    @Override
    public @Nullable String next(String prompt) {
        try {
            String line = reader.readLine(prompt);
            // The terminal has replaced the bytes that it cannot decode.
            if (line.indexOf('\ufffd') >= 0) {
                print("not run: the line is not text in the encoding of the locale, " + terminal.encoding()
                        + ". For UTF-8, set LC_ALL=C.UTF-8");
                return "";
            }
            return line;
        } catch (UserInterruptException e) {
            // Ctrl-C discards the line. An empty line does nothing.
            return "";
        } catch (EndOfFileException e) {
            return null;
        }
    }

    @Override
    public void print(String text) {
        reader.printAbove(HumanText.escaped(text));
    }

    @Override
    public int interruptibly(Command command) {
        Thread self = Thread.currentThread();
        Terminal.SignalHandler before = terminal.handle(Terminal.Signal.INT, signal -> self.interrupt());
        try {
            return command.run();
        } finally {
            terminal.handle(Terminal.Signal.INT, before);
            // Clear a Ctrl-C that arrived after the end of the command. It must not cancel the next one.
            Thread.interrupted();
        }
    }

    @Override
    public void close() throws IOException {
        reader.getHistory().save();
        terminal.close();
    }

    private record ShellCompleter(Completion completion) implements Completer {
        @Override
        public void complete(LineReader lineReader, ParsedLine line, List<Candidate> candidates) {
            for (Completion.Choice choice :
                    completion.choices(line.words().subList(0, line.wordIndex()), line.word())) {
                candidates.add(new Candidate(
                        choice.word(),
                        HumanText.escaped(choice.shown()),
                        null,
                        choice.description(),
                        null,
                        null,
                        choice.isComplete()));
            }
        }
    }
}
