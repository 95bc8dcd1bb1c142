package org.waggle.driver.spark.access;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.spark.SparkEnv;
import org.apache.spark.package$;

/**
 * Admits to a UI on loopback only the user who started it, and root. Linux knows who owns the other end of such a
 * connection, so nobody has to sign in, and an SSH tunnel or a notebook's proxy works as it is.
 */
public final class OwnerOnly {
    static final String REFUSAL = "This Spark UI answers only the user who started it";

    private static final List<Path> SOCKET_TABLES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[?(::|(0:){7})1]?");
    private static final String PROMETHEUS = "spark.ui.prometheus.enabled";
    private static final String ESTABLISHED = "01";
    private static final String ROOT = "0";

    private OwnerOnly() {}

    /** Returns whether a host's name or address means loopback, without looking it up. */
    public static boolean isLoopback(String host) {
        return LOOPBACK.matcher(host).matches();
    }

    /** Returns the name of the filter's class for this Spark, whose servlet API changed its package in version 4. */
    static String filter() {
        boolean isSpark3 = package$.MODULE$.SPARK_VERSION().startsWith("3.");
        return OwnerOnly.class.getPackageName() + (isSpark3 ? ".JavaxOwnerFilter" : ".OwnerFilter");
    }

    /**
     * Returns whether to answer a request. Metrics are open if the user has asked for Prometheus, which has an account
     * of its own. So is everything on a system other than Linux, which does not name the owner.
     *
     * @param section the request's context path, such as {@code /SQL}
     */
    static boolean admits(String section, int clientPort, int serverPort) throws IOException {
        boolean isScraped =
                section.startsWith("/metrics") && SparkEnv.get().conf().getBoolean(PROMETHEUS, false);
        return isScraped || !Files.exists(SOCKET_TABLES.get(0)) || isOwner(clientPort, serverPort);
    }

    /** Returns whether this process's user or root has made a connection on loopback; false except on Linux. */
    public static boolean isOwner(int clientPort, int serverPort) throws IOException {
        if (!Files.exists(SOCKET_TABLES.get(0))) {
            return false;
        }
        List<String> rows = new ArrayList<>();
        for (Path table : SOCKET_TABLES) {
            if (Files.exists(table)) {
                rows.addAll(Files.readAllLines(table));
            }
        }
        String user = Files.getAttribute(Path.of("/proc/self"), "unix:uid").toString();
        return isOwnedBy(user, rows, clientPort, serverPort);
    }

    /**
     * Returns whether the client's socket belongs to a user or to root. It must still be open, because Linux lists a
     * closed one as root's.
     *
     * @param rows as in {@code /proc/net/tcp}: a number, both addresses, the state, three counters and the user's id
     */
    static boolean isOwnedBy(String user, List<String> rows, int clientPort, int serverPort) {
        String from = ":%04X".formatted(clientPort);
        String to = ":%04X".formatted(serverPort);
        List<String[]> sockets = rows.stream()
                .filter(row -> row.contains(from))
                .map(row -> row.strip().split(" +"))
                .filter(fields -> fields[1].endsWith(from) && fields[2].endsWith(to))
                .toList();
        return !sockets.isEmpty()
                && sockets.stream()
                        .allMatch(fields ->
                                fields[3].equals(ESTABLISHED) && (fields[7].equals(user) || fields[7].equals(ROOT)));
    }
}
