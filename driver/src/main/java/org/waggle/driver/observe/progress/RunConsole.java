package org.waggle.driver.observe.progress;

import java.io.PrintStream;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.Secrets;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.RunWarning;
import org.waggle.common.warning.Warning;
import org.waggle.driver.observe.progress.ProgressDisplay.Surface;

/**
 * A run's console, through which all its warnings pass. Those reported before the run has a folder are stored when it
 * {@linkplain #open opens} one.
 */
public final class RunConsole implements Log {
    private final PrintStream out;
    private final Surface surface;
    /** As in {@link RunWarnings}, the printed warnings by their plain form. */
    private final Map<RunWarning, RunWarning> reported = new LinkedHashMap<>();

    private volatile UnaryOperator<String> wording = Term::plain;
    private @Nullable RunWarnings stored;
    private Predicate<String> isPrinted = line -> true;

    /**
     * Creates a console.
     *
     * @param out receives progress and messages
     * @param surface whether the output supports a progress bar
     */
    public RunConsole(PrintStream out, Surface surface) {
        this.out = out;
        this.surface = surface;
    }

    /** Sets how the interface that was called prints marked text, and returns this console. */
    public synchronized RunConsole withWording(UnaryOperator<String> translation) {
        wording = translation;
        return this;
    }

    /**
     * Returns a console for a trial of this console's run, with warnings of its own.
     *
     * @param printed what other trials have printed, such as the description of their data, which is not repeated
     */
    public RunConsole forTrial(Set<String> printed) {
        RunConsole trial = new RunConsole(out, surface).withWording(wording);
        trial.isPrinted = printed::add;
        return trial;
    }

    /** Returns marked text in the words of the interface that was called. */
    public String worded(String marked) {
        return wording.apply(marked);
    }

    /** Returns the stream that receives progress and messages. */
    public PrintStream out() {
        return out;
    }

    /** Opens a progress display on this console, which the caller must close. */
    public ProgressDisplay display(ProgressDisplay.Progress progress) {
        return ProgressDisplay.on(surface, out, progress, InstantSource.system())
                .withWording(wording);
    }

    /** Prints a line. */
    public void info(String message) {
        if (isPrinted.test(message)) {
            out.println(worded(message));
        }
    }

    @Override
    public void accept(String line) {
        info(line);
    }

    /** Prints and records a warning about the run as a whole. */
    @Override
    public void warn(Warning warning) {
        info(record(warning, 0).line());
    }

    /** Returns a log that records warnings like this console, but prints around a progress display. */
    public Log on(ProgressDisplay display) {
        return new Log() {
            @Override
            public void accept(String line) {
                display.printLine(line);
            }

            @Override
            public void warn(Warning warning) {
                accept(record(warning, 0).line());
            }
        };
    }

    @Override
    public void note(String text) {
        Log.super.note(worded(text));
    }

    /**
     * Records a warning without printing it, for callers that print through a progress display.
     *
     * @param step the step that it is about, or 0
     * @return the warning as it should be printed
     */
    public synchronized Warning record(Warning warning, int step) {
        Warning redacted = new Warning(warning.name(), Secrets.redact(warning.message()));
        Warning worded = new Warning(warning.name(), worded(redacted.message()));
        Map<RunWarning, RunWarning> record = Map.of(RunWarning.at(step, redacted), RunWarning.at(step, worded));
        reported.putAll(record);
        if (stored != null) {
            stored.add(record);
        }
        return worded;
    }

    /** Stores the warnings so far, and all later ones, in a run's folder. The caller must hold the run's lease. */
    public synchronized void open(Storage storage, RunFolder folder) {
        if (stored != null) {
            // They belong to the run that this console showed before.
            reported.clear();
        }
        stored = new RunWarnings(storage, folder);
        stored.add(reported);
    }

    /** Discards the warnings about steps that the run is going to repeat. */
    public synchronized void deleteAfter(int step) {
        reported.keySet().removeIf(warning -> warning.step() > step);
        if (stored != null) {
            stored.deleteAfter(step);
        }
    }

    /** Returns the warnings so far, oldest first, including those that the run stored before it was resumed. */
    public synchronized List<RunWarning> warnings() {
        return stored == null ? List.copyOf(reported.values()) : stored.all();
    }

    /**
     * Applies {@link StrictWarnings} to this start's warnings, and to those about finished steps, so that a restart
     * does not get past them. An earlier start's other warnings do not count, since their cause may have been fixed.
     */
    public synchronized void enforce(WarningsRecipe rule) {
        StrictWarnings.require(
                rule,
                warnings().stream()
                        .filter(warning -> warning.step() > 0 || reported.containsValue(warning))
                        .toList());
    }
}
