package synod.resilience;

/** Runs code of the application in the middle of a call, where its failure would leave the caller waiting for ever. */
final class Callbacks {
    private Callbacks() {}

    /** Passes a failure to the handler of this thread. The library has no logger. */
    static void run(Runnable callback) {
        try {
            callback.run();
        } catch (Throwable e) {
            report(e);
        }
    }

    static void report(Throwable failure) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }
}
