package org.waggle.service.page;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.apache.spark.SparkContext;
import org.apache.spark.ui.SparkUI;
import org.apache.spark.ui.WebUITab;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.RunColumn;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.driver.report.RunsPage;
import org.waggle.driver.report.chart.Markup;
import org.waggle.driver.report.chart.Page;
import org.waggle.driver.run.journal.Reports;
import org.waggle.service.run.RunService;
import org.waggle.service.store.RunLog;

/** Serves the list of runs, and each run's report and log. It changes nothing. */
final class RunsServlet extends HttpServlet implements RunsPage.Links {
    private static final String LOG = "log";
    private static final String REFRESH_SECONDS = "15";

    private final RunService service;
    private final Storage storage;

    private RunsServlet(SparkContext context) {
        this.service = RunService.of(context);
        this.storage = new Storage(context.hadoopConfiguration());
    }

    static SparkUI attach(SparkContext context) throws ReflectiveOperationException {
        SparkUI ui = context.ui().isDefined() ? context.ui().get() : YarnUi.start(context);
        ui.attachHandler("/" + ServerPage.TAB, new RunsServlet(context), "/*");
        ui.attachTab(new WebUITab(ui, ServerPage.TAB) {});
        return ui;
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        response.setContentType("text/html;charset=utf-8");
        String body;
        try {
            body = request.getRequestURI().equals(ServerPage.HEALTH)
                    ? "ok"
                    : page(request.getPathInfo(), ids(request), response);
        } catch (RunException | IllegalArgumentException e) {
            response.setStatus(HttpServletResponse.SC_NOT_FOUND);
            body = notice("Cannot show this page", String.valueOf(e.getMessage()));
        }
        response.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    }

    /** Spark's own parameters are escaped for HTML, and lack quotes. */
    private static List<String> ids(HttpServletRequest request) {
        return Stream.of(Objects.toString(request.getQueryString(), "").split("&"))
                .filter(parameter -> parameter.startsWith(RunsPage.RUN + "="))
                .map(parameter -> URLDecoder.decode(parameter.split("=", 2)[1], StandardCharsets.UTF_8))
                .toList();
    }

    private String page(String path, List<String> ids, HttpServletResponse response) {
        // An id is looked up in the list, and never as a path: a link must not make the server open one.
        List<RunStatus> runs = service.queries(storage).list();
        if (!List.of("/" + ServerPage.REPORT, "/" + LOG).contains(path)) {
            return new RunsPage(runs, this).html(Reports.comparison(storage, runs, ids));
        }
        RunStatus run = runs.stream()
                .filter(each -> ids.contains(each.id()))
                .findFirst()
                .orElseThrow(
                        () -> RunException.input("Unknown run: %s (it may have been deleted)", String.join(", ", ids)));
        RunFolder folder = new RunFolder(storage.qualified(run.folder()));
        if (run.goesOn()) {
            response.setHeader("Refresh", REFRESH_SECONDS);
        }
        if (path.endsWith(LOG)) {
            return Page.of(
                    run.id() + " · Waggle",
                    navigation(run)
                            + "<pre class=\"text\">%s</pre>"
                                    .formatted(Markup.escape(RunLog.read(storage, folder.root()))));
        }
        String report = storage.exists(folder.recipe())
                ? Reports.page(storage, folder, Reports.lines(storage, folder))
                : Page.of(run.id() + " · Waggle", "");
        return report.replaceFirst("<body>", "$0" + Matcher.quoteReplacement(navigation(run)));
    }

    private static String navigation(RunStatus run) {
        return """
                <nav><p><a href=".">Runs</a> / %s · <b class="%s">%s</b> · step %s · <a href="%s">report</a> · <a href="%s">log</a></p>
                <p class="text">%s</p></nav>
                """.formatted(
                        Markup.escape(run.id()),
                        run.state(),
                        RunColumn.STATE.of(run),
                        RunColumn.PROGRESS.of(run),
                        ServerPage.link(ServerPage.REPORT, run.id()),
                        ServerPage.link(LOG, run.id()),
                        Markup.escape(run.message()));
    }

    private static String notice(String title, String text) {
        return Page.of(
                title, "<h1>%s</h1><p>%s</p><p><a href=\".\">All runs</a></p>".formatted(title, Markup.escape(text)));
    }

    @Override
    public Optional<String> report(RunStatus run) {
        return Optional.of(ServerPage.link(ServerPage.REPORT, run.id()));
    }

    @Override
    public Optional<String> log(RunStatus run) {
        return Optional.of(ServerPage.link(LOG, run.id()));
    }

    @Override
    public Optional<String> choosingCommand() {
        return Optional.empty();
    }
}
