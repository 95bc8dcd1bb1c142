package org.waggle.sql.database;

import java.sql.Connection;
import java.sql.SQLException;

/** Work on a connection. */
@FunctionalInterface
interface ConnectionWork<C extends Connection, T> {
    T on(C connection) throws SQLException, QueryException;
}
