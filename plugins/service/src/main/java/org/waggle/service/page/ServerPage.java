package org.waggle.service.page;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.ui.SparkUI;
import org.jspecify.annotations.Nullable;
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

    static final String FILTERS = "spark.ui.filters";

    private static final String ENABLED = "spark.ui.enabled";

    private static volatile @Nullable SparkUI served;

    private ServerPage() {}

    /** Returns the settings that bind the UI to an address, and guard all of its pages. */
    public static Map<String, String> settings(SparkConf conf, String address) {
        String guard = ServerPage.class.getPackageName() + ".AccessFilter";
        return Map.of(
                UiAddress.SETTING,
                address,
                FILTERS,
                conf.contains(FILTERS) ? conf.get(FILTERS) + "," + guard : guard,
                ENABLED,
                Boolean.toString(isEnabled(conf) && !isOnYarn(conf)));
    }

    private static boolean isEnabled(SparkConf conf) {
        return conf.getBoolean(ENABLED, true);
    }

    static boolean isOnYarn(SparkConf conf) {
        return conf.get("spark.master").equals("yarn");
    }

    /**
     * Serves the page, unless the user has turned the UI off.
     *
     * @param given the user's settings, without those of {@link #settings}
     * @return the port; empty without a page
     */
    public static Optional<Integer> attach(SparkContext context, SparkConf given) throws ReflectiveOperationException {
        if (!isEnabled(given)) {
            return Optional.empty();
        }
        SparkUI ui = (SparkUI) Class.forName(ServerPage.class.getPackageName() + ".RunsServlet")
                .getDeclaredMethod("attach", SparkContext.class)
                .invoke(null, context);
        served = ui;
        return Optional.of(ui.boundPort());
    }

    /** Returns the URL of the list under a host name, if this process serves it. */
    public static Optional<String> url(String host) {
        return Optional.ofNullable(served)
                .map(ui -> "%s%s:%d/%s/"
                        .formatted(
                                ui.scheme(),
                                host.matches("[^\\[]*:.*") ? "[" + host + "]" : host,
                                ui.boundPort(),
                                TAB));
    }

    /** Returns the URL of one of a run's pages, relative to the list. */
    public static String link(String page, String id) {
        return "%s?%s=%s".formatted(page, RunsPage.RUN, URLEncoder.encode(id, StandardCharsets.UTF_8));
    }
}
