package synod.server.process;

/** Reaction to SIGTERM and SIGINT. */
public final class StopSignal {
    private StopSignal() {}

    /**
     * Runs {@code stop} when the process receives a signal to end. The process then ends with code 0; Java itself would
     * use another code.
     *
     * @return takes the reaction back. If the process is ending already, it waits for the end
     */
    public static Runnable onStop(Runnable stop) {
        Thread hook = new Thread(
                () -> {
                    stop.run();
                    Runtime.getRuntime().halt(ExitCode.CLEAN.code());
                },
                "synod-stop");
        Runtime.getRuntime().addShutdownHook(hook);
        return () -> {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException isEnding) {
                waitForever();
            }
        };
    }

    /** Blocks the calling thread until the process ends. */
    public static void waitForever() {
        Object never = new Object();
        synchronized (never) {
            while (true) {
                try {
                    never.wait();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        }
    }
}
