package synod.cli.shell;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import synod.cli.client.InputLimit;
import synod.cli.output.Printer;
import synod.client.internal.text.TypedText;

/** Lines from a pipe or a file, without a prompt and a history. */
final class PipedLines implements LineSource {
    private final TypedText in;
    private final Printer out;

    PipedLines(InputStream in, Printer out) {
        this.in = new TypedText("the standard input", in, InputLimit.ofRequest().maxBytes());
        this.out = out;
    }

    @Override
    public @Nullable String next(String prompt) throws IOException {
        return in.nextLine();
    }

    @Override
    public void print(String text) {
        out.line(text);
        out.flush();
    }

    @Override
    public int interruptibly(Command command) {
        return command.run();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
