package org.waggle.code.sandbox;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.NativeDependency;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.call.http.Service;

@Doc("Where generated Python runs, and its limits. A program that exceeds a limit fails.")
public record Sandbox(
        @Default("10")
        @Doc(
                "CPU seconds for all of a problem's assertions, one standard input, one function call or one tool call, in [1, 3600]. A program may also sleep for that long.")
        int seconds,

        @Default("512") @Doc("Address space that a program may allocate in MiB, >= 16.")
        int memoryMib,

        @Default("16")
        @Doc("Limit in MiB on what a program prints, and on the files in its scratch folder, in [1, 1024].")
        int outputMib,

        @Default("[]")
        @Doc(
                "Installed packages that programs and tests may import besides the standard library, by import name, such as numpy.")
        List<String> packages,

        @Default("0") @Doc("Programs that an executor runs at once; 0 for one per core, up to 8.")
        int concurrency,

        @Default("''") @Doc("The Python interpreter; if empty, spark.pyspark.python, PYSPARK_PYTHON or python3.")
        String executable,

        @Default("''")
        @Doc(
                "A SandboxFusion server that runs the programs instead of the executors; ${NAME} expands to an environment variable.")
        String url,

        @Default("{}")
        @Doc("Request headers for url. ${NAME} expands to an environment variable of the executor; use it for secrets.")
        Map<String, String> headers)
        implements NativeDependency {
    private static final int MAX_DEFAULT_CONCURRENCY = 8;
    private static final Map<Sandbox, ExecutorService> POOLS = new ConcurrentHashMap<>();

    public Sandbox {
        packages = List.copyOf(packages);
        headers = new Service(url, headers, 1, 0).headers();
        Check.that(seconds >= 1 && seconds <= 3600, "seconds", seconds, "must be in [1, 3600]");
        Check.that(memoryMib >= 16, "memory-mib", memoryMib, "must be >= 16");
        Check.that(outputMib >= 1 && outputMib <= 1024, "output-mib", outputMib, "must be in [1, 1024]");
        Check.that(concurrency >= 0, "concurrency", concurrency, "must be >= 0");
        packages.forEach(name ->
                Check.that(name.matches("[\\w.]+"), "packages", name, "must be a name to import, such as sklearn"));
        if (url.isEmpty()) {
            Check.that(headers.isEmpty(), "headers", headers.keySet(), "must be empty without url");
        } else {
            Service.checkAddress("url", url);
            Check.that(
                    executable.isEmpty(), "executable", executable, "must be empty with url, whose server chooses it");
        }
    }

    /** Returns the number of programs that this JVM runs at once. */
    public int slots() {
        return concurrency > 0
                ? concurrency
                : Math.min(Runtime.getRuntime().availableProcessors(), MAX_DEFAULT_CONCURRENCY);
    }

    /** Queues work for one of the {@link #slots}. It runs its requests one after another, with the given runner. */
    public <R> Future<R> submit(Function<Runner, R> work) {
        Runner runner = url.isEmpty() ? new LocalRunner(this) : new RemoteRunner(this);
        return POOLS.computeIfAbsent(this, any -> Background.pool("waggle-sandbox", slots()))
                .submit(() -> work.apply(runner));
    }

    /** Runs one request; see {@link Runner#run}. */
    public Result run(Request request) {
        return Background.await(submit(runner -> runner.run(request)));
    }

    /** Returns the elapsed seconds after which the sandbox itself counts as broken, even on a very busy machine. */
    int deadlineSeconds() {
        return 120 + 30 * seconds;
    }

    @Override
    public String name() {
        return "sandbox";
    }

    @Override
    public void load() {
        Result trial = run(Request.forOutput("", 1));
        if (!trial.hasPassed()) {
            throw cannotStart(trial.fault() + trial.failure());
        }
    }

    static RunException cannotStart(String reason) {
        return new RunException(FailureKind.RESOURCE, "Cannot start the sandbox: " + reason);
    }
}
