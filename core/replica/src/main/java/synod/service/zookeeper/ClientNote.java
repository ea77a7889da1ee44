package synod.service.zookeeper;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LogLine;
import synod.kernel.Note;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.tree.SoftLimit;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Facts about the clients of a server and their sessions. */
public sealed interface ClientNote extends Note {
    /**
     * This server ends a session because its client was silent. It leads, or the session is its own.
     *
     * @param silentMillis the minimum time since the client was last heard
     * @param isRevoked true if the servers have refused the client, at the request of an admin
     * @param isFinal false if the session ends only with its {@link SessionExpired}, because a reconnect can still come first
     */
    record SessionSilent(long session, int timeoutMillis, long silentMillis, boolean isRevoked, boolean isFinal)
            implements ClientNote {
        /** Creates the note for a local session. */
        public SessionSilent(long session, int timeoutMillis, long silentMillis) {
            this(session, timeoutMillis, silentMillis, false, true);
        }

        @Override
        public LogLine logLine() {
            // The host logs the end of the session, with its history.
            return LogLine.debug("{}", this);
        }
    }

    /** A session has expired, by an entry of the log from this time, in milliseconds since 1970. */
    record SessionExpired(long session, long atMillis) implements ClientNote {
        @Override
        public LogLine logLine() {
            return LogLine.debug("{}", this);
        }
    }

    /** A client has closed its session, by an entry of the log from this time, in milliseconds since 1970. */
    record SessionClosed(long session, long atMillis) implements ClientNote {
        @Override
        public LogLine logLine() {
            return LogLine.debug("{}", this);
        }
    }

    /** A subtree has grown while it was above a soft limit of its quota. */
    record SoftLimitPassed(SoftLimit limit) implements ClientNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                            "{} exceeds its quota: {} znodes ({}), {} bytes of data ({}). Writes are still accepted",
                            limit.path(),
                            limit.count(),
                            text(limit.mostCount()),
                            limit.bytes(),
                            text(limit.mostBytes()))
                    .limitedPer(limit.path());
        }

        private static String text(long maximum) {
            return maximum < 0 ? "no limit" : "limit " + maximum;
        }
    }

    /**
     * A connection that served a session is closed.
     *
     * @param reason why this server closed it; null if the client or the network did
     */
    record ConnectionEnded(long session, @Nullable CloseReason reason) implements ClientNote {
        @Override
        public LogLine logLine() {
            if (reason == null || reason == CloseReason.SESSION_CLOSED) {
                return LogLine.debug("{}", this);
            }
            return LogLine.info("disconnected the client of session 0x{}: {}", Long.toHexString(session), reason.text())
                    .limitedBy(new LogLine.Limit(reason.name(), 10, true));
        }
    }

    /** A client has sent bytes that are not of the protocol. */
    record ClientMalformed(long connection, String reason) implements ClientNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn("cannot read a request of a client: {}", reason).limited();
        }
    }

    /** This server has refused a {@code reconfig}. The client gets only the code. */
    record ReconfigRefused(ErrorCode code, String reason) implements ClientNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn("refused a reconfig with {}: {}", code, reason).limited();
        }
    }

    /**
     * A client was refused because it has seen a later state than this server has.
     *
     * @param address of the client, a literal without a port
     * @param seenZxid the last zxid that the client has seen
     * @param zxid the last zxid that this server has applied
     */
    record ClientAhead(Bytes address, long seenZxid, long zxid) implements ClientNote {
        @Override
        public LogLine logLine() {
            String client = new String(address.toArray(), StandardCharsets.UTF_8);
            // One line in ten minutes, because the client retries all the time.
            return LogLine.warn(
                            "refused a client from {}: it has seen zxid 0x{}, and this server has only applied 0x{}. This is normal"
                                    + " while the server catches up. If it lasts, the client was connected to another ensemble, or"
                                    + " this ensemble has lost or replaced its data: restart the client",
                            client,
                            Long.toHexString(seenZxid),
                            Long.toHexString(zxid))
                    .limitedBy(new LogLine.Limit(client, 600, false));
        }
    }

    /**
     * A write of a client of this server was applied or refused. Reported only if {@link ClientRules#isAudited}.
     *
     * @param session the session of the client
     * @param identities the identities of the client, with its address first
     * @param request valid during the call only
     */
    record Audited(long session, List<Identity> identities, Request request, Reply reply) implements ClientNote {
        @Override
        public LogLine logLine() {
            // The audit log has it.
            return LogLine.NONE;
        }
    }

    /**
     * A client of this server has asked for a change other than a write of znodes. Reported only if {@link ClientRules#isAudited}.
     *
     * @param identities the identities of the client, with its address first
     * @param details the subject and the change, by their keys in the audit log. They have neither data nor secrets
     */
    record AuditedCall(
            long session,
            List<Identity> identities,
            String operation,
            List<Map.Entry<String, String>> details,
            Result result)
            implements ClientNote {
        /** The results, named as in ZooKeeper's audit log. */
        public enum Result {
            SUCCESS,
            FAILURE,
            /** The server has accepted the call, and does not report its outcome. */
            INVOKED;

            public static Result of(boolean isSuccess) {
                return isSuccess ? SUCCESS : FAILURE;
            }
        }

        /** Returns the note for a {@code reconfig}. */
        public static AuditedCall of(
                long session, List<Identity> identities, ClientRequest.Reconfig request, Result result) {
            List<Map.Entry<String, String>> details = new ArrayList<>();
            details.add(Map.entry("znode", Paths.text(Paths.CONFIG)));
            addList(details, "joining", request.joiningServers());
            addList(details, "leaving", request.leavingServers());
            addList(details, "members", request.newMembers());
            return new AuditedCall(session, identities, "reconfig", details, result);
        }

        private static void addList(List<Map.Entry<String, String>> details, String key, @Nullable Bytes servers) {
            if (servers != null) {
                details.add(Map.entry(key, Paths.text(servers)));
            }
        }

        /** Returns the note for the same call, once its outcome is known. */
        public AuditedCall ended(boolean isSuccess) {
            return new AuditedCall(session, identities, operation, details, Result.of(isSuccess));
        }

        @Override
        public LogLine logLine() {
            // The audit log has it.
            return LogLine.NONE;
        }
    }

    /**
     * A session has ended and its ephemeral znodes were deleted. Every server reports this, if {@link
     * ClientRules#isAudited}.
     *
     * @param atMillis the time of the entry in the log, in milliseconds since 1970
     * @param paths the deleted znodes
     */
    record EphemeralsEnded(long session, long atMillis, List<Bytes> paths) implements ClientNote {
        @Override
        public LogLine logLine() {
            // The audit log has it.
            return LogLine.NONE;
        }
    }

    /** A client has named the ensemble that it looks for, with the scheme {@code ensemble}. */
    record EnsembleNamed(Outcome outcome) implements ClientNote {
        /** The result of the comparison with the names of this ensemble. */
        public enum Outcome {
            /** This ensemble has the name. */
            RIGHT,
            /** This ensemble has other names. */
            WRONG,
            /** The client gave no name, or this ensemble has none. */
            MISSING
        }

        @Override
        public LogLine logLine() {
            return LogLine.debug("{}", this);
        }
    }

    /** A request was refused, or a connection closed, at a limit with this value. The address is that of the client. */
    record LimitReached(ClientLimit limit, Bytes address, long value) implements ClientNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn("{}", limit.text(new String(address.toArray(), StandardCharsets.UTF_8), value))
                    .limitedBy(new LogLine.Limit(limit.name(), 10, true));
        }
    }

    /**
     * A client got a reply that ZooKeeper's Java client refuses by default, or almost. It then closes its connection.
     *
     * @param path the znode of the read, or of its first part; empty if it has none
     */
    record LongReply(long session, Bytes address, Class<? extends ClientRequest> read, Bytes path, int bytes)
            implements ClientNote {
        /** The default of {@code jute.maxbuffer} in the Java client. */
        public static final int JAVA_MAX_BYTES = 0xfffff;

        /** The length from which a reply has this note. */
        public static final int MIN_BYTES = JAVA_MAX_BYTES / 5 * 4;

        @Override
        public LogLine logLine() {
            // The host logs it if the client closes its connection.
            return LogLine.NONE;
        }
    }

    /** The replicated data has crossed a threshold of its limit. */
    record DataLevel(Level level, long usedBytes, long limitBytes) implements ClientNote {
        /** The ranges between the thresholds, in ascending order. */
        public enum Level {
            /** There is enough room. */
            NORMAL,
            /** The limit is near. */
            HIGH,
            /** Writes that add data are refused. */
            FULL
        }

        @Override
        public LogLine logLine() {
            long used = usedBytes >> 20;
            long limit = limitBytes >> 20;
            String advice = "Delete znodes, or raise -Xmx on all voters, and synod.memory.dataMiB too if it is set";
            return switch (level) {
                case NORMAL -> LogLine.info("the data has enough room again: it uses {} of {} MiB", used, limit);
                case HIGH ->
                    LogLine.warn(
                            "the data uses {} of {} MiB. Once it reaches that limit, writes that add data will be refused. {}",
                            used,
                            limit,
                            advice);
                case FULL ->
                    LogLine.error(
                            "the data has reached its limit of {} MiB: writes that add data are refused. {}",
                            limit,
                            advice);
            };
        }
    }
}
