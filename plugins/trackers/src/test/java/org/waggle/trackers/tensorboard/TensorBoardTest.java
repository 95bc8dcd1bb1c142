package org.waggle.trackers.tensorboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.spi.RunEnd;
import org.waggle.common.spi.TrackedSample;
import org.waggle.common.spi.TrackedStep;
import org.waggle.common.spi.TrackingSession;
import org.waggle.trackers.KeptFiles;

/** What is written is read by protobuf's own parser, by the numbers of the fields in TensorBoard's definitions. */
class TensorBoardTest {
    private static final Instant NINE = Instant.parse("2026-01-01T09:00:00.500Z");

    private final KeptFiles files = new KeptFiles();

    @Test
    void recordsAreFramedAsTensorBoardsOwnWriterDoes() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new TfRecords(out).write(new byte[] {'w', 'a', 'g', 'g', 'l', 'e'});

        assertThat(HexFormat.of().formatHex(out.toByteArray()))
                .isEqualTo("06000000000000007369d537776167676c65f966ece4");
    }

    @Test
    void numbersHaveTheirNamesStepsAndTimes() throws IOException {
        try (TrackingSession session = new TensorBoard(true).open(files.run(0))) {
            session.steps(List.of(
                    new TrackedStep(1, NINE, Map.of("reward/mean", 0.25)),
                    new TrackedStep(300, NINE, Map.of("loss", Double.NaN))));
            session.end(RunEnd.FINISHED);
        }

        List<UnknownFieldSet> events = events(0);
        assertThat(text(events.get(0), 3)).isEqualTo("brain.Event:2");
        UnknownFieldSet first = events.get(events.size() - 2);
        assertThat(Double.longBitsToDouble(first.getField(1).getFixed64List().get(0)))
                .isEqualTo(1767258000.5);
        assertThat(step(first)).isEqualTo(1);
        assertThat(text(value(first), 1)).isEqualTo("reward/mean");
        assertThat(number(value(first))).isEqualTo(0.25f);
        UnknownFieldSet second = events.get(events.size() - 1);
        assertThat(step(second)).isEqualTo(300);
        assertThat(number(value(second))).isNaN();
    }

    @Test
    void samplesAreATableOfTextThatIsShownAsItIs() throws IOException {
        TrackedSample sample =
                new TrackedSample("1+1=", "# 2\n\n*3*", "2", 0.5, new TreeMap<>(Map.of("exact", 1.0, "short", 0.0)));
        try (TrackingSession session = new TensorBoard(true).open(files.run(0))) {
            session.samples(4, List.of(sample));
        }

        List<UnknownFieldSet> events = events(0);
        UnknownFieldSet value = value(events.get(events.size() - 1));
        assertThat(text(value, 1)).isEqualTo("samples");
        assertThat(text(inner(inner(value, 9), 1), 1)).isEqualTo("text");
        UnknownFieldSet tensor = inner(value, 8);
        assertThat(inner(tensor, 2).getField(2).getLengthDelimitedList())
                .extracting(size -> parsed(size).getField(1).getVarintList().get(0))
                .containsExactly(2L, 4L);
        assertThat(tensor.getField(8).getLengthDelimitedList())
                .extracting(ByteString::toStringUtf8)
                .containsExactly(
                        "**prompt**",
                        "**completion**",
                        "**answer**",
                        "**reward**",
                        "    1+1=",
                        "    # 2\n    \n    *3*",
                        "    2",
                        "0.5 (exact 1.0, short 0.0)");
    }

    @Test
    void aResumedRunHasAFileOfItsOwnThatMakesLaterStepsVoid() throws IOException {
        new TensorBoard(true).open(files.run(0)).close();
        try (TrackingSession session = new TensorBoard(true).open(files.run(20))) {
            session.steps(List.of(
                    new TrackedStep(20, NINE, Map.of("loss", 1.0)), new TrackedStep(21, NINE, Map.of("loss", 0.5))));
            session.samples(20, List.of(new TrackedSample("", "", "", 0, new TreeMap<>())));
        }

        assertThat(files.names()).hasSize(2).allMatch(name -> name.startsWith("tensorboard/events.out.tfevents."));
        assertThat(events(1)).extracting(TensorBoardTest::step).containsExactly(0L, 21L, 21L);
        int started = 1;
        assertThat(inner(events(1).get(1), 7).getField(1).getVarintList()).containsExactly((long) started);
    }

    @Test
    void aLongRunContinuesInFurtherFilesThatMakeNoStepVoid() throws IOException {
        Map<String, Double> kilobyte = Map.of("m".repeat(1_000), 1.0);
        try (TrackingSession session = new TensorBoard(true).open(files.run(0))) {
            IntStream.rangeClosed(1, 600)
                    .forEach(step -> session.steps(List.of(new TrackedStep(step, NINE, kilobyte))));
        }

        assertThat(files.names()).hasSize(3).isSorted();
        List<UnknownFieldSet> numbers = new ArrayList<>();
        for (int file = 0; file < 3; file++) {
            List<UnknownFieldSet> events = events(file);
            assertThat(text(events.get(0), 3)).isEqualTo("brain.Event:2");
            // The first file also holds the restart and the recipe.
            numbers.addAll(events.subList(file == 0 ? 3 : 1, events.size()));
        }
        assertThat(numbers)
                .extracting(TensorBoardTest::step)
                .isEqualTo(LongStream.rangeClosed(1, 600).boxed().toList());
    }

    @Test
    void theRecipeIsThereOnce() throws IOException {
        new TensorBoard(true).open(files.run(0)).close();

        UnknownFieldSet recipe = value(events(0).get(2));
        assertThat(text(recipe, 1)).isEqualTo("recipe");
        assertThat(inner(recipe, 8).getField(8).getLengthDelimitedList())
                .extracting(ByteString::toStringUtf8)
                .containsExactly("seed", "    1");
    }

    private List<UnknownFieldSet> events(int file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(files.bytes(files.names().get(file))).order(ByteOrder.LITTLE_ENDIAN);
        List<UnknownFieldSet> events = new ArrayList<>();
        while (bytes.hasRemaining()) {
            byte[] record = new byte[(int) bytes.getLong()];
            bytes.getInt();
            bytes.get(record);
            bytes.getInt();
            events.add(UnknownFieldSet.parseFrom(record));
        }
        return events;
    }

    private static long step(UnknownFieldSet event) {
        return event.getField(2).getVarintList().get(0);
    }

    private static UnknownFieldSet value(UnknownFieldSet event) {
        return inner(inner(event, 5), 1);
    }

    private static float number(UnknownFieldSet value) {
        return Float.intBitsToFloat(value.getField(2).getFixed32List().get(0));
    }

    private static String text(UnknownFieldSet message, int field) {
        return message.getField(field).getLengthDelimitedList().get(0).toStringUtf8();
    }

    private static UnknownFieldSet inner(UnknownFieldSet message, int field) {
        return parsed(message.getField(field).getLengthDelimitedList().get(0));
    }

    private static UnknownFieldSet parsed(ByteString bytes) {
        try {
            return UnknownFieldSet.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }
}
