package synod.server.process;

/** Exit codes of a server, for scripts and supervisors. Do not change the numbers. */
public enum ExitCode {
    /** The server was stopped on request. */
    CLEAN(0),
    /** An unexpected error occurred; the log has a stack trace. */
    UNEXPECTED(1),
    /** The configuration or the command line is wrong. A restart does not help. */
    CONFIGURATION(2),
    /** A write or an fsync failed, or a file is too damaged to be repaired by the server. */
    DISK(3),
    /** A protocol rule was broken. The events before it are in a file in the data folder. */
    INVARIANT(4),
    /** An address to listen on is in use or does not belong to this machine. */
    ADDRESS(5),
    /** The data folder is in use, or it belongs to another server, another format or another program. */
    DATA_FOLDER(6);

    private final int code;

    ExitCode(int code) {
        this.code = code;
    }

    /** Returns the exit code of the process. */
    public int code() {
        return code;
    }
}
