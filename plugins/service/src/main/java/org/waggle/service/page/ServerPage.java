package org.waggle.service.page;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.ui.SparkUI;
import org.waggle.driver.report.RunsPage;
import org.waggle.driver.spark.access.UiAddress;

/**
 * Adds the page of runs to Spark's UI. It names the servlet classes as text, because the build for Spark 3.5, which has
 * another servlet API, leaves them out.
 */
public final class ServerPage {
    /** The path of a run's report, below the list. */
    public static final String REPORT = "report";

    static final String TAB = "runs";
    static final String HEALTH = "/" + TAB + "/health";

    private static final String FILTERS = "spark.ui.filters";

    private ServerPage() {}

    /** Returns the settings that bind the UI to an address, and guard all of its pages. */
    public static Map<String, String> settings(SparkConf conf, String address) {
        String guard = ServerPage.class.getPackageName() + ".AccessFilter";
        return Map.of(
                UiAddress.SETTING, address, FILTERS, conf.contains(FILTERS) ? conf.get(FILTERS) + "," + guard : guard);
    }

    /** Serves the page, unless the UI is turned off. */
    public static void attach(SparkContext context) throws ReflectiveOperationException {
        if (context.ui().isDefined()) {
            Class.forName(ServerPage.class.getPackageName() + ".RunsServlet")
                    .getDeclaredMethod("attach", SparkContext.class)
                    .invoke(null, context);
        }
    }

    /** Returns the URL of the list under a host name, if the context serves it. */
    public static Optional<String> url(SparkContext context, String host) {
        if (context.ui().isEmpty() || !context.conf().contains(UiAddress.SETTING)) {
            return Optional.empty();
        }
        SparkUI ui = context.ui().get();
        return Optional.of("%s%s:%d/%s/"
                .formatted(ui.scheme(), host.matches("[^\\[]*:.*") ? "[" + host + "]" : host, ui.boundPort(), TAB));
    }

    /** Returns the URL of one of a run's pages, relative to the list. */
    public static String link(String page, String id) {
        return "%s?%s=%s".formatted(page, RunsPage.RUN, URLEncoder.encode(id, StandardCharsets.UTF_8));
    }
}
