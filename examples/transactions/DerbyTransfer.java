import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.apache.derby.jdbc.EmbeddedXADataSource;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;

/** Moves money between two Derby databases in the folder {@code bank}. The argument is init, run or check. */
public class DerbyTransfer {
    public static void main(String[] arguments) throws Exception {
        String servers = System.getenv().getOrDefault("SYNOD_SERVER", "127.0.0.1:2181");
        // The name is optional. With it, the next start does not wait for the session of a killed process to end.
        TransactionSettings settings =
                TransactionSettings.builder(servers, "bank").instance("example").build();
        try (SynodTransactions transactions = SynodTransactions.start(settings)) {
            DataSource left = transactions.dataSource("left", derby("bank/left"));
            DataSource right = transactions.dataSource("right", derby("bank/right"));
            switch (arguments.length == 1 ? arguments[0] : "") {
                case "init" -> {
                    for (DataSource database : new DataSource[] {left, right}) {
                        execute(database, "CREATE TABLE account (balance int)");
                        execute(database, "INSERT INTO account VALUES (0)");
                    }
                }
                case "run" -> {
                    for (int count = 1; ; count++) {
                        transactions.begin();
                        try {
                            execute(left, "UPDATE account SET balance = balance - 1");
                            execute(right, "UPDATE account SET balance = balance + 1");
                        } catch (SQLException e) {
                            transactions.rollback();
                            throw e;
                        }
                        transactions.commit();
                        System.out.println("transfer " + count);
                    }
                }
                case "check" -> {
                    // Recovery also runs by itself. This call only waits for it.
                    transactions.recover();
                    int first = balance(left);
                    int second = balance(right);
                    System.out.println("left " + first + ", right " + second + ", total " + (first + second));
                }
                default -> System.err.println("usage: java DerbyTransfer.java init|run|check");
            }
        }
    }

    private static EmbeddedXADataSource derby(String folder) {
        EmbeddedXADataSource source = new EmbeddedXADataSource();
        source.setDatabaseName(folder);
        source.setCreateDatabase("create");
        return source;
    }

    private static void execute(DataSource database, String sql) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int balance(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                ResultSet row = connection.createStatement().executeQuery("SELECT balance FROM account")) {
            row.next();
            return row.getInt(1);
        }
    }
}
