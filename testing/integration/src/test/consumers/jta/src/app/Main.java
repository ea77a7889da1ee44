package app;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import synod.jta.SynodTransactions;
import synod.jta.TransactionSettings;

/** Commits one transaction in two databases, and rolls another one back. */
public final class Main {
    public static void main(String[] args) throws Exception {
        TransactionSettings settings = TransactionSettings.builder(args[0], "plain").build();
        try (SynodTransactions transactions = SynodTransactions.start(settings)) {
            List<DataSource> databases = new ArrayList<>();
            for (String name : List.of("left", "right")) {
                JdbcDataSource source = new JdbcDataSource();
                source.setURL("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1");
                databases.add(transactions.dataSource(name, source));
            }
            execute(databases, "CREATE TABLE account (amount int)");
            transactions.begin();
            execute(databases, "INSERT INTO account VALUES (42)");
            transactions.commit();
            transactions.begin();
            execute(databases, "INSERT INTO account VALUES (1)");
            transactions.rollback();
            System.out.println("sums " + sum(databases.get(0)) + " and " + sum(databases.get(1)));
        }
    }

    private static void execute(List<DataSource> databases, String sql) throws SQLException {
        for (DataSource database : databases) {
            try (Connection connection = database.getConnection()) {
                connection.createStatement().execute(sql);
            }
        }
    }

    private static int sum(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection()) {
            ResultSet row = connection.createStatement().executeQuery("SELECT sum(amount) FROM account");
            row.next();
            return row.getInt(1);
        }
    }
}
