package org.waggle.testbeds.grounding;

import java.util.Map;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.executor.prompt.task.PromptTemplate;
import org.waggle.testbeds.SampledTask;

/**
 * The task of locating a labelled box on a character grid. The answer {@code 3,4,9,6} spans columns 3 to 9 and rows 4
 * to 6, ends excluded. The grid shows no coordinates, so the model has to work them out.
 *
 * <p>The column {@code difficulty} holds the {@linkplain Box#difficulty problem weight} of GUI-G1, which is larger for
 * smaller boxes.
 */
@Doc("Locate a labelled box on a character grid, for the grounding reward. The difficulty column is higher"
        + " for smaller boxes.")
public record ScreenBoxes(
        @Default("16") @Doc("Rows and columns of the screen, from 2 to 99.")
        int size,

        @Default("3") @Doc("Number of boxes, from 1 to 26.") int boxes,

        @Default("1") @Doc("Minimum side length of a box, >= 1.")
        int minSide,

        @Default("6")
        @Doc("Maximum side length. At this size, all boxes together must cover at most half of the screen.")
        int maxSide,

        @Default(
                "\"{screen}\\nWhere is the box of {label}? Answer with left,top,right,bottom, counted in characters from the left upper corner, such as 0,0,2,1 for a box of two characters there.\"")
        @Doc("Prompt template with the placeholders {screen} and {label}.")
        String prompt,

        @Default("0") @Doc("Label noise for SFT: probability that a completion answers another question, in [0, 1].")
        double demonstrationNoise,

        long heldOut,

        @Default("0.1") @Doc("Fraction of screens to hold out, in (0, 0.5].")
        double heldOutShare)
        implements SampledTask {
    public ScreenBoxes {
        Check.that(size >= 2 && size <= 99, "size", size, "must be from 2 to 99");
        Check.that(boxes >= 1 && boxes <= 26, "boxes", boxes, "must be from 1 to 26");
        Check.that(minSide >= 1, "min-side", minSide, "must be >= 1");
        Check.that(
                maxSide >= minSide && 2L * boxes * maxSide * maxSide <= (long) size * size,
                "max-side",
                maxSide,
                "must be >= min-side, and %d such boxes cover at most half of the screen".formatted(boxes));
        PromptTemplate.check(prompt, "screen", "label");
        SampledTask.check(heldOut, heldOutShare, demonstrationNoise);
    }

    @Override
    public String draws() {
        return "grounding";
    }

    @Override
    public Problem sample(Seed seed, Split split) {
        Screen screen = question(seed, split, draw -> Screen.sample(this, draw));
        Box wanted = screen.target();
        double difficulty = wanted.difficulty(1.0 / maxSide / maxSide, 1.0 / minSide / minSide);
        String side = Integer.toString(size);
        return new Problem(
                screen.label() + " in " + screen.text().replace('\n', '/'),
                new PromptTemplate(prompt).filled(Map.of("screen", screen.text(), "label", screen.label())),
                wanted.text(),
                Map.of("width", side, "height", side, "difficulty", Double.toString(difficulty)));
    }
}
