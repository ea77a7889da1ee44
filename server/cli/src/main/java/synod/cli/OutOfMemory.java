package synod.cli;

import picocli.CommandLine;

/** Reports a command whose input or result does not fit into its heap. */
final class OutOfMemory {
    /** The exit code, as for other inputs that a command cannot take. */
    static final int EXIT_CODE = CommandLine.ExitCode.USAGE;

    private static final long MIN_ADVISED_MIB = 256;

    /** Built in advance, because there may be no memory for it later. */
    private static final String LINE = line(Runtime.getRuntime().maxMemory() >> 20);

    private OutOfMemory() {}

    /** Returns the message. The need is unknown, so it suggests twice the heap, and skips the smallest sizes. */
    static String line(long heapMiB) {
        return "synod: this command needs more memory than its heap of " + heapMiB
                + " MiB: raise the heap, for example with SYNOD_OPTS=-Xmx" + Math.max(2 * heapMiB, MIN_ADVISED_MIB)
                + "m, or use a smaller input";
    }

    /** Ends the process if another thread runs out of memory. The command would wait for that thread. */
    static void watchThreads() {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            if (isCauseOf(failure)) {
                Runtime.getRuntime().halt(report());
            }
            System.err.print("Exception in thread \"" + thread.getName() + "\" ");
            failure.printStackTrace(System.err);
        });
    }

    static boolean isCauseOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof OutOfMemoryError || (cause != null && isCauseOf(cause));
    }

    /** Prints the line, and returns the exit code. */
    static int report() {
        System.err.println(LINE);
        return EXIT_CODE;
    }
}
