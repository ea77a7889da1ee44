package synod.jta;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;

/** Recognizes the plain forms of SQL commands that end a transaction. It guards against mistakes, and is no parser. */
final class SqlCommands {
    private static final Pattern END = Pattern.compile(
            "\\s*+(COMMIT|ROLLBACK|END|ABORT)(\\s++(WORK|TRANSACTION))?\\s*+(;|$)", Pattern.CASE_INSENSITIVE);

    private static final Pattern DEFINITION = Pattern.compile(
            "\\s*+(CREATE|ALTER|DROP|RENAME|TRUNCATE|GRANT|REVOKE)\\s++(?!(OR REPLACE |LOCAL |GLOBAL )?TEMP)",
            Pattern.CASE_INSENSITIVE);

    private SqlCommands() {}

    static boolean endsTransaction(String sql, Connection connection) throws SQLException {
        return END.matcher(sql).lookingAt()
                || (DEFINITION.matcher(sql).lookingAt()
                        && connection.getMetaData().dataDefinitionCausesTransactionCommit());
    }
}
