package org.waggle.testbeds.grounding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.awt.Rectangle;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.prompt.image.ImageFile;
import org.waggle.executor.prompt.image.ImageGrid;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.score.reward.Judged;
import org.waggle.testbeds.grounding.Screenshots.Question;

class ScreenshotsTest {
    private static final Seed SEED = new Seed(4);

    private static Screenshots task(Question asks, int width, int height, int buttons) {
        return new Screenshots(asks, width, height, buttons, "", 0, 1, 0.1);
    }

    private static BufferedImage decoded(byte[] file) throws IOException {
        return ImageIO.read(new ByteArrayInputStream(file));
    }

    /** Returns the box around all pixels of a color, or an empty text. */
    private static String extent(BufferedImage image, String color) {
        int rgb = Ink.BUTTONS.stream()
                .filter(ink -> ink.word().equals(color))
                .findFirst()
                .orElseThrow()
                .rgb();
        Rectangle box = new Rectangle(0, 0, -1, -1);
        for (int y = 0; y < image.getHeight(); y++) {
            for (int x = 0; x < image.getWidth(); x++) {
                if ((image.getRGB(x, y) & 0xffffff) == rgb) {
                    box.add(new Rectangle(x, y, 1, 1));
                }
            }
        }
        return box.isEmpty() ? "" : box.x + "," + box.y + "," + (box.x + box.width) + "," + (box.y + box.height);
    }

    @ParameterizedTest
    @CsvSource({"128, 128, 8", "255, 131, 8", "256, 400, 3"})
    void theAnswersAreTheBoxAndTheColorOfAButtonInTheImage(int width, int height, int buttons) throws IOException {
        for (int index = 0; index < 20; index++) {
            Problem box = task(Question.BOX, width, height, buttons).problem(SEED, Split.TRAIN, index);
            Problem color = task(Question.COLOR, width, height, buttons).problem(SEED, Split.TRAIN, index);
            BufferedImage image = decoded(ProblemImages.of(box).get(0));

            assertThat(List.of(image.getWidth(), image.getHeight())).containsExactly(width, height);
            // Letters can be black too.
            if (!color.answer().equals("black")) {
                assertThat(extent(image, color.answer())).isEqualTo(box.answer());
            }
            assertThat(Double.parseDouble(box.extra().getOrDefault("difficulty", "")))
                    .isBetween(0.5, 1.5);
        }
    }

    @Test
    void buttonsDifferInLabelAndColorAndDoNotOverlap() {
        for (int index = 0; index < 100; index++) {
            List<Button> buttons = new Window(128, 128).buttons(8, SEED.at(index));

            assertThat(buttons).extracting(Button::label).doesNotHaveDuplicates();
            assertThat(buttons).extracting(Button::color).doesNotHaveDuplicates();
            assertThat(buttons)
                    .allSatisfy(one -> assertThat(buttons)
                            .filteredOn(other -> other.box().overlap(one.box()) > 0)
                            .containsExactly(one));
        }
    }

    @Test
    void aLabelIsCenteredOnItsButton() throws IOException {
        Canvas canvas = new Canvas(15, 9);
        new Button("HI", Ink.BLUE, 1, new Box(1, 0, 14, 9)).draw(canvas);
        BufferedImage image = decoded(canvas.png());

        assertThat(Arrays.stream(image.getRGB(0, 4, 15, 1, null, 0, 15)).mapToObj(rgb -> rgb == -1 ? "#" : "."))
                .containsExactly("#.#####...#...#".split("", 15));
    }

    /** A run's image tokens are hashed from these bytes, so they must not change with the JVM or the version. */
    @Test
    void theFileIsTheSameEverywhere() {
        Problem problem = task(Question.BOX, 512, 384, 4).problem(SEED, Split.HELD_OUT, 0);

        assertThat(ImageFile.of(problem).get(0).name()).isEqualTo("a4222654cd7bff61ada58aded9e7ec1b.png");
    }

    @Test
    void theJdkDecodesRunsOfEveryLengthAndEveryByte() throws IOException {
        int[] indices = IntStream.range(1, 300)
                .flatMap(length -> IntStream.range(0, length).map(any -> length % 256))
                .toArray();
        byte[][] pixels = new byte[2][indices.length];
        IntStream.range(0, indices.length).forEach(x -> pixels[0][x] = (byte) indices[x]);

        BufferedImage image = decoded(
                Png.of(pixels, IntStream.range(0, 256).map(i -> i * 0x010100).toArray()));

        assertThat(image.getRaster().getPixels(0, 0, indices.length, 1, (int[]) null))
                .isEqualTo(indices);
        assertThat(image.getRaster().getPixels(0, 1, indices.length, 1, (int[]) null))
                .containsOnly(0);
    }

    @Test
    void sftWritesTheBoxInTheCoordinatesThatTheRewardReads() {
        Screenshots task = task(Question.BOX, 250, 200, 4);
        Problem problem = new ImageGrid(250, 200, 1000, 1000).notedIn(task.problem(SEED, Split.TRAIN, 0));

        String completion = task.demonstration(problem, SEED);

        assertThat(Box.last(completion)).isEqualTo(Box.last(problem.answer()).map(box -> box.scaled(4, 5)));
        assertThat(Judged.by(
                        new Grounding(0, 1, 0, UnfinishedReasoning.ZERO, Grounding.Coordinates.MODEL),
                        problem,
                        completion))
                .isGreaterThan(0.999);
    }

    @Test
    void anIncorrectCompletionNamesAnotherColorOfTheImage() throws IOException {
        Screenshots task = task(Question.COLOR, 128, 128, 2);
        for (int index = 0; index < 20; index++) {
            Problem problem = task.problem(SEED, Split.TRAIN, index);
            Preference pair = task.preference(problem, SEED);
            LabelledReply reply = task.labelledReply(problem, SEED.at(index));

            assertThat(pair.chosen()).isEqualTo(problem.answer()).isNotEqualTo(pair.rejected());
            assertThat(extent(decoded(ProblemImages.of(problem).get(0)), pair.rejected()))
                    .isNotEmpty();
            assertThat(reply.labels()).containsExactly(reply.text().equals(problem.answer()) ? 1 : 0);
        }
    }

    @Test
    void invalidSettingsAreRefused() {
        assertThatThrownBy(() -> task(Question.BOX, 127, 128, 2))
                .hasMessage("Invalid width: 127 (must be from 128 to 4096)");
        assertThatThrownBy(() -> task(Question.BOX, 128, 4097, 2))
                .hasMessage("Invalid height: 4097 (must be from 128 to 4096)");
        assertThatThrownBy(() -> task(Question.BOX, 128, 128, 9))
                .hasMessage("Invalid buttons: 9 (must be from 2 to 8)");
        assertThatThrownBy(() -> new Screenshots(Question.BOX, 128, 128, 2, "Where?", 0, 1, 0.1))
                .hasMessage("Invalid prompt: Where? (must contain {label})");
    }
}
