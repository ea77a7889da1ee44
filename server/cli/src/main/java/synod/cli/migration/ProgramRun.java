package synod.cli.migration;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs other programs. Their output goes to a file, because a daemon that they start would keep a pipe open. */
final class ProgramRun {
    private static final int MAX_OUTPUT_BYTES = 1 << 20;

    private ProgramRun() {}

    /**
     * Runs a program to its end, and returns its output.
     *
     * @param what the subject of a sentence about its failure
     * @throws StoppedException if it fails, or takes too long
     */
    static String output(String what, ProcessBuilder program, int seconds) throws IOException, InterruptedException {
        Path log = Files.createTempFile("synod-migrate", ".log");
        try {
            return output(what, program, seconds, log);
        } finally {
            Files.delete(log);
        }
    }

    /** Runs a command as {@link #output(String, ProcessBuilder, int)} does. */
    static String output(int seconds, String... command) throws IOException, InterruptedException {
        return output(String.join(" ", command), new ProcessBuilder(command), seconds);
    }

    /** Runs a program as {@link #output(String, ProcessBuilder, int)} does, and appends its output to a file. */
    static String output(String what, ProcessBuilder program, int seconds, Path log)
            throws IOException, InterruptedException {
        long before = size(log);
        Process process = start(program, log);
        if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
            process.destroy();
            throw new StoppedException(what + " has not ended after " + seconds + " s");
        }
        String output = textAfter(log, before);
        if (process.exitValue() != 0) {
            throw new StoppedException(what + " has failed with code " + process.exitValue()
                    + (output.isEmpty() ? "" : ":\n" + output.indent(2).stripTrailing()));
        }
        return output;
    }

    static Process start(ProcessBuilder program, Path log) throws IOException {
        return program.redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    static long size(Path log) throws IOException {
        return Files.exists(log) ? Files.size(log) : 0;
    }

    static String textAfter(Path log, long position) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(position);
            return new String(in.readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8).strip();
        }
    }
}
