package synod.jta;

import java.sql.SQLException;

/** The classes of SQL states that the manager acts on. */
final class SqlStates {
    private SqlStates() {}

    /** Returns true if the database has rolled back the whole transaction. The state 40003 means that the result is unknown. */
    static boolean isRollback(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        return state.startsWith("40") && !state.equals("40003");
    }

    /** Returns true if a commit that fails in this way has certainly not committed. */
    static boolean isRefusal(SQLException failure) {
        return isRollback(failure) || isViolation(failure);
    }

    /** Returns true for an error that is not about the connection, and does not say that the result is unknown. */
    static boolean isAnswer(SQLException failure) {
        String state = failure.getSQLState();
        return state != null && !state.startsWith("08") && !state.equals("40003");
    }

    /** Returns true if the database lacks a function, or the account the right to call it. */
    static boolean isNotOffered(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        return state.startsWith("42") || state.startsWith("0A");
    }

    /** Returns true if a constraint is violated. */
    static boolean isViolation(SQLException failure) {
        return String.valueOf(failure.getSQLState()).startsWith("23");
    }
}
