package synod.jta;

import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains a failed recovery scan. It goes by the database's error, because one driver can serve both MySQL and MariaDB.
 *
 * @param forStatus has no text of the driver, which could contain credentials
 */
record ScanFailure(String forLog, String forStatus) {
    /** A chain of causes can have a cycle. */
    private static final int MAX_CAUSES = 10;

    private static final int MYSQL_XAER_RMERR = 1401;

    static ScanFailure of(Exception failure) {
        SQLException error = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(SQLException.class::isInstance)
                .map(SQLException.class::cast)
                .findFirst()
                .orElse(null);
        String fix = error == null ? null : missingPrivilege(error);
        if (fix != null) {
            return new ScanFailure(fix, fix);
        }
        // The XA exception of a driver often lacks the database's message.
        return new ScanFailure(
                String.valueOf(error == null ? failure : error),
                "recovery cannot list its prepared branches. Check that it is reachable, and that the account may run XA"
                        + " recovery. The logger synod.jta has the cause");
    }

    private static @Nullable String missingPrivilege(SQLException error) {
        String state = error.getSQLState();
        // MySQL names the privilege only in SHOW WARNINGS. Its error says "check your data for consistency".
        if ("XAE03".equals(state) && error.getErrorCode() == MYSQL_XAER_RMERR) {
            return "MySQL refuses XA RECOVER (error 1401), which needs a global privilege for the account that"
                    + " SELECT CURRENT_USER() shows. Run: GRANT XA_RECOVER_ADMIN ON *.* TO <account>";
        }
        if ("42501".equals(state) && String.valueOf(error.getMessage()).contains("pg_prepared_xact")) {
            return "PostgreSQL denies access to its prepared transactions. Run: GRANT SELECT ON pg_prepared_xacts TO <account>;"
                    + " GRANT EXECUTE ON FUNCTION pg_prepared_xact() TO <account>";
        }
        if ("90040".equals(state)) {
            return "H2 lets only an administrator list and finish prepared branches. Run: ALTER USER <account> ADMIN TRUE";
        }
        return null;
    }
}
