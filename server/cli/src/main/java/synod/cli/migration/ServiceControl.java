package synod.cli.migration;

import java.io.IOException;

/** Stops and starts the two products on this machine. A step that fails throws a {@code StoppedException}. */
interface ServiceControl {
    /** Returns one sentence about the way in which Synod runs. */
    String plan();

    void stopApache() throws IOException, InterruptedException;

    void startApache() throws IOException, InterruptedException;

    void startSynod() throws IOException, InterruptedException;

    /** Returns when Synod has ended. It may have ended before. */
    void stopSynod() throws IOException, InterruptedException;

    /** Returns true if Synod runs, or is about to. */
    boolean isSynodRunning() throws IOException, InterruptedException;

    /** Returns the errors of Synod, or the place of its log. */
    String synodLog() throws IOException;
}
