package org.waggle.driver.observe.progress;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.driver.observe.metrics.MetricsLine;

class LineDisplayTest {
    private Instant now = Instant.EPOCH;

    @Test
    void aLongRunOfFastStepsPrintsEveryTenSecondsAndAtEachEvent() {
        assertThat(printedSteps(330, Duration.ofMillis(100))).containsExactly(1, 101, 150, 250, 260, 301, 330);
    }

    @Test
    void aShortRunOrOneOfSlowStepsPrintsEveryStep() {
        assertThat(printedSteps(100, Duration.ofMillis(1))).hasSize(100);
        assertThat(printedSteps(330, Duration.ofSeconds(10))).hasSize(330);
    }

    /** Step 150 evaluates, step 260 has a warning, and step 301 begins a phase. */
    private List<Integer> printedSteps(int steps, Duration each) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        try (LineDisplay display = new LineDisplay(out, new ProgressDisplay.Progress(0, steps), () -> now)) {
            for (int step = 1; step <= steps; step++) {
                now = now.plus(each);
                Map<String, Double> numbers = Map.of(step == 150 ? "eval/held-out/pass@1" : "loss", 0.5);
                display.show(new MetricsLine(step, step > 300 ? "grpo" : "sft", "policy", step, numbers, List.of()));
                if (step == 260) {
                    display.printLine("warning: the loss is flat");
                }
            }
        }
        return bytes.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("step "))
                .map(line -> Integer.valueOf(line.split("[ /]")[1]))
                .toList();
    }
}
