package org.waggle.testbeds.grounding;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.executor.prompt.image.ImageGrid;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.task.PromptTemplate;
import org.waggle.testbeds.SampledTask;

/**
 * Questions about one labelled button on a drawn screenshot, whose file is the same on every machine. The text gives no
 * hint of the answer, so a model that does not see the image can only guess.
 *
 * <p>A box's ground truth is in the screenshot's pixels, while SFT writes it in the model's {@link ImageGrid}. The
 * column {@code difficulty} holds the {@linkplain Box#difficulty problem weight} of GUI-G1.
 */
@Doc("Drawn screenshots with labelled buttons, for vision-language models. Asks for a button's bounding box (the"
        + " grounding reward) or its color (exact-match). The difficulty column is higher for smaller buttons.")
public record Screenshots(
        @Default("box")
        @Doc("What to ask for: box, or color, which also has labelled completions and preference pairs.")
        Question asks,

        @Default("512") @Doc("Width in pixels, from 128 to 4096.")
        int width,

        @Default("384") @Doc("Height in pixels, from 128 to 4096.")
        int height,

        @Default("4") @Doc("Number of buttons, from 2 to 8.")
        int buttons,

        @Default("''") @Doc("Prompt template with the placeholder {label}; empty for the built-in one.")
        String prompt,

        @Default("0") @Doc("Label noise for SFT: probability that a completion answers another question, in [0, 1].")
        double demonstrationNoise,

        long heldOut,

        @Default("0.1") @Doc("Fraction of screenshots to hold out, in (0, 0.5].")
        double heldOutShare)
        implements SampledTask {
    private static final int MAX_SIDE = 4096;

    /** The column with the color of another button on the screenshot. */
    private static final String DISTRACTOR = "distractor";

    /** What a problem asks about its button. */
    public enum Question {
        /** Its bounding box. */
        BOX("Where is the {label} button? Answer with its bounding box as left,top,right,bottom."),
        /** Its color. */
        COLOR("What color is the {label} button? Answer with one word.");

        private final String prompt;

        Question(String prompt) {
            this.prompt = prompt;
        }
    }

    public Screenshots {
        checkSide("width", width);
        checkSide("height", height);
        Check.that(buttons >= 2 && buttons <= Ink.BUTTONS.size(), "buttons", buttons, "must be from 2 to 8");
        if (!prompt.isEmpty()) {
            PromptTemplate.check(prompt, "label");
        }
        SampledTask.check(heldOut, heldOutShare, demonstrationNoise);
    }

    private static void checkSide(String key, int pixels) {
        Check.that(pixels >= Window.MIN_SIDE && pixels <= MAX_SIDE, key, pixels, "must be from 128 to 4096");
    }

    @Override
    public String draws() {
        return "screenshots";
    }

    @Override
    public Problem sample(Seed seed, Split split) {
        Window window = new Window(width, height);
        List<Button> all = question(seed, split, draw -> Optional.of(window.buttons(buttons, draw)));
        Button asked = all.get(0);
        Problem text = new Problem(
                asked.label() + " on "
                        + Long.toHexString(new Seed(0).at(all.toString()).bits()),
                new PromptTemplate(prompt.isEmpty() ? asks.prompt : prompt).filled(Map.of("label", asked.label())),
                asks == Question.BOX ? asked.box().text() : asked.color().word(),
                Map.of(
                        "width",
                        Integer.toString(width),
                        "height",
                        Integer.toString(height),
                        "difficulty",
                        Double.toString(window.difficulty(asked)),
                        DISTRACTOR,
                        all.get(1).color().word()));
        return ProblemImages.with(text, List.of(window.draw(all)));
    }

    @Override
    public String demonstration(Problem problem, Seed seed) {
        String answer = SampledTask.super.demonstration(problem, seed);
        return ImageGrid.of(problem)
                .flatMap(grid -> Box.last(answer)
                        .map(box -> box.scaled((double) grid.columns() / width, (double) grid.rows() / height)))
                .map(Box::text)
                .orElse(answer);
    }

    @Override
    public boolean hasLabels() {
        return asks == Question.COLOR;
    }

    @Override
    public LabelledReply labelledReply(Problem problem, Seed seed) {
        Preference pair = preference(problem, seed);
        return seed.uniform() < 0.5
                ? new LabelledReply(pair.chosen(), new double[] {1})
                : new LabelledReply(pair.rejected(), new double[] {0});
    }

    @Override
    public boolean hasPreferences() {
        return asks == Question.COLOR;
    }

    /** Both colors are on the screenshot, so a judge has to read the labels. */
    @Override
    public Preference preference(Problem problem, Seed seed) {
        return new Preference(problem.answer(), problem.extra().getOrDefault(DISTRACTOR, ""));
    }
}
