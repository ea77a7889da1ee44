package synod.server.process;

/** A step at the end of the process that may block for ever. */
public final class TimedStep {
    private TimedStep() {}

    /** Runs a step on a thread of its own, and waits for its end at most for this time. */
    public static void run(String name, Runnable step, long millis) {
        Thread thread = new Thread(step, name);
        thread.setDaemon(true);
        thread.start();
        try {
            thread.join(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
