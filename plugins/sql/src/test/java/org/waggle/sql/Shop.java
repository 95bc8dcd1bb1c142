package org.waggle.sql;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.common.storage.SerializableStorage;

/** A table of four orders. */
final class Shop {
    private static final String ORDERS = "FROM (VALUES (3, 'pen', 0.1::DOUBLE, 1.50), (1, 'pen', 0.2, 2.25),"
            + " (4, NULL, 0.3, 3.00), (2, 'desk', 0.4, 90.00)) t(id, item, weight, \"net price\")";

    private Shop() {}

    /** Writes it as the driver would. */
    static List<Snapshot> snapshot(Path folder) throws SQLException {
        Path file = folder.resolve("orders.parquet");
        execute("jdbc:duckdb:", "COPY (%s) TO '%s'".formatted(ORDERS, file));
        return List.of(new Snapshot(
                file.toString(),
                List.of("lake", "shop", "orders"),
                List.of(file.toUri().toString()),
                new SerializableStorage(new Configuration(false)),
                Snapshot.Format.PARQUET));
    }

    /** Writes it into a writable database, and returns the URL. */
    static String jdbc(Path folder) throws SQLException {
        String url = "jdbc:duckdb:" + folder.resolve("shop.duckdb");
        execute(url, "CREATE TABLE orders AS " + ORDERS);
        return url;
    }

    static void execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
