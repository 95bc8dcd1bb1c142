package org.waggle.service.page;

import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.ui.SQLTab;
import org.apache.spark.ui.SparkUI;
import scala.Option;

/**
 * Spark's UI, started apart from its context. YARN puts a filter before the context's own UI that sends every visitor
 * to its proxy, and that proxy drops the header with the token.
 */
final class YarnUi {
    private YarnUi() {}

    static SparkUI start(SparkContext context) throws ReflectiveOperationException {
        // A copy, to which a later application master cannot add its filter.
        SparkConf conf = context.getConf();
        conf.set(ServerPage.FILTERS, conf.get(ServerPage.FILTERS).replaceAll("[\\w.]*\\.AmIpFilter,", ""));
        SparkUI ui = SparkUI.create(
                Option.apply(context),
                context.statusStore(),
                conf,
                context.env().securityManager(),
                context.appName(),
                "",
                context.startTime(),
                context.version());
        ui.setAppId(context.applicationId());
        ui.bind();
        ui.attachAllHandlers();
        // The tab attaches itself.
        SQLTab unused = new SQLTab(SparkSession.active().sharedState().statusStore(), ui);
        // The class of these handlers depends on Spark's version of Jetty.
        Object metrics = context.env().metricsSystem();
        Object[] handlers =
                (Object[]) metrics.getClass().getMethod("getServletHandlers").invoke(metrics);
        for (Object handler : handlers) {
            SparkUI.class
                    .getMethod("attachHandler", handlers.getClass().getComponentType())
                    .invoke(ui, handler);
        }
        return ui;
    }
}
