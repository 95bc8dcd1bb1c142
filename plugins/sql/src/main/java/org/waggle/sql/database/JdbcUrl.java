package org.waggle.sql.database;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.message.Term;
import org.waggle.common.storage.UserEnvironment;

/** A JDBC URL with its {@code ${NAME}} references resolved. Messages show only its scheme. */
final class JdbcUrl {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([A-Za-z_]\\w*)}");

    private final List<String> secrets = new ArrayList<>();
    private final String url;
    private final String scheme;

    JdbcUrl(String template) {
        scheme = template.replaceFirst("(?s)(jdbc:\\w*).*", "$1");
        url = VARIABLE.matcher(template).replaceAll(variable -> Matcher.quoteReplacement(value(variable.group(1))));
        secrets.add(url);
    }

    private String value(String variable) {
        String value = UserEnvironment.current().variables().get(variable);
        if (value == null) {
            throw RunException.input(
                    "Missing value: environment variable %s of the JDBC url (set it on the driver and the executors)",
                    variable);
        }
        secrets.add(value);
        return value;
    }

    /**
     * Opens a connection. Unlike {@code DriverManager}, this finds the drivers of {@code --jars}. Thrown exceptions may
     * quote secrets.
     */
    Connection connect() throws SQLException {
        for (Driver driver : ServiceLoader.load(Driver.class)) {
            if (driver.acceptsURL(url)) {
                return driver.connect(url, new Properties());
            }
        }
        throw RunException.input(
                "Cannot connect to %s: there is no such JDBC driver (add its jar with %s)", scheme, Term.JARS.of());
    }

    /** Returns a driver's message without the URL and its secrets. */
    String redact(String message) {
        return Secrets.redact(Secrets.mask(message, secrets));
    }

    @Override
    public String toString() {
        return scheme;
    }
}
