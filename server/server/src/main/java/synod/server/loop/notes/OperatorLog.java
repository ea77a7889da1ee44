package synod.server.loop.notes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.FeatureLevel;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.ReplicaNote;
import synod.replica.Status;
import synod.replica.log.LogNote;
import synod.server.process.RateLimitedLog;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientNote;

/** Writes the line of each note to the log, within the limit that the line has. For the event loop only. */
public final class OperatorLog {
    private static final Logger log = LoggerFactory.getLogger("synod");

    /** The condition under which a server without an ensemble or a leader begins to serve. */
    public enum Wait {
        /** All voters found the ensemble. */
        ALL_VOTERS,
        /** A quorum founds the ensemble. */
        QUORUM,
        /** The ensemble answers whose switch of the protocol this server knows. Such a server founds none. */
        SWITCHED_ENSEMBLE,
        /** The ensemble adds this server. */
        ADDITION,
        /** The voters return that the file has dropped. Those that it keeps are no quorum. */
        DROPPED_VOTERS
    }

    private final LeadershipLog leadership;
    private final BooleanSupplier isMember;

    /** The note that this server is removed, while newer members than the applied ones have it. */
    private @Nullable Note removal;

    /** One for each class of notes, so that the subjects of clients cannot displace other lines. */
    private final Map<Class<?>, RateLimitedLog> limits = new HashMap<>();

    private boolean hadJournal;
    private Supplier<String> fullDataCause = () -> "";

    /**
     * @param isAlone true if this server is the whole ensemble
     * @param disconnectedVoters the other voters to which this server has no connection
     * @param isMember tests whether the newest members have a line for this server
     */
    public OperatorLog(
            NodeId self, boolean isAlone, Supplier<List<NodeId>> disconnectedVoters, BooleanSupplier isMember) {
        this.isMember = isMember;
        this.leadership = new LeadershipLog(self, isAlone, disconnectedVoters);
    }

    /** Sets the source of sentences about the cause of full data. They are empty while the cause is unknown. */
    public void explainFullData(Supplier<String> cause) {
        fullDataCause = cause;
    }

    /** Logs a note, unless it is routine. */
    public void onNote(Note note, long now) {
        if (note instanceof ReplicaNote.Removed) {
            // A server that catches up passes the members from the time before it was added.
            removal = note;
        } else {
            removal = note instanceof ReplicaNote.Serving ? null : removal;
            write(note, now);
        }
        Note held = removal;
        if (held != null && !isMember.getAsBoolean()) {
            removal = null;
            write(held, now);
        }
    }

    private void write(Note note, long now) {
        leadership.onNote(note, now);
        hadJournal |= note instanceof ReplicaNote.Restored restored && restored.journalSlot() > 0;
        // Each restart replays the beginning of the ensemble, until there is a snapshot.
        if (hadJournal && note instanceof LogNote.LevelRaised raised && raised.before() == FeatureLevel.NONE) {
            return;
        }
        LogLine line = note.logLine();
        Consumer<String> output = outputOf(line);
        if (output == null) {
            return;
        }
        LogLine.Limit limit = line.limit();
        long omitted = limit == null ? 0 : limitOf(note, limit).allows(limit.subject(), now);
        if (omitted >= 0) {
            boolean isCounted = limit != null && limit.isCounted() && omitted > 0;
            boolean isFull = note instanceof ClientNote.LimitReached reached && reached.limit() == ClientLimit.DATA;
            String cause = isFull ? fullDataCause.get() : "";
            String text = cause.isEmpty() ? line.text() : line.text() + ". " + cause;
            output.accept(isCounted ? text + " (" + omitted + " similar lines omitted)" : text);
        }
    }

    private RateLimitedLog limitOf(Note note, LogLine.Limit limit) {
        return limits.computeIfAbsent(
                note.getClass(), kind -> new RateLimitedLog(TimeUnit.SECONDS.toNanos(limit.seconds())));
    }

    /** Returns null if the level is off. An embedded server may run with SLF4J 1.7, which has no method that takes a level. */
    private static @Nullable Consumer<String> outputOf(LogLine line) {
        return switch (line.level()) {
            case OFF -> null;
            case DEBUG -> log.isDebugEnabled() ? log::debug : null;
            case INFO -> log.isInfoEnabled() ? log::info : null;
            case WARN -> log.isWarnEnabled() ? log::warn : null;
            case ERROR -> log.isErrorEnabled() ? log::error : null;
        };
    }

    /** Logs why clients are not served, if they are not. Call it every few seconds. */
    public void remind(Status status, Wait wait, long now) {
        leadership.remind(status, wait, now);
    }
}
