package org.waggle.integration.component;

import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Doc;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;

/** Records the sequences that reach another objective; for local masters, whose tasks run in the test's JVM. */
@Doc("Another objective, whose inputs tests read.")
public record RecordingObjective(
        @Doc("The other objective.") Objective objective) implements Objective {
    private static final Queue<Input> RECORDED = new ConcurrentLinkedQueue<>();

    /** A sequence as it was stored, and the arrays that the objective got for it. */
    public record Input(TrainingSequence sequence, TokenArrays arrays) {}

    /** Returns the sequences recorded since the last call. */
    public static List<TrainingSequence> drain() {
        return drainInputs().stream().map(Input::sequence).toList();
    }

    /** Like {@link #drain}, with the objective's arrays. */
    public static List<Input> drainInputs() {
        return Stream.generate(RECORDED::poll).takeWhile(Objects::nonNull).toList();
    }

    @Override
    public ItemLoss loss(TrainingItem item, List<TokenArrays> sequences, BatchTotals totals) {
        for (int i = 0; i < item.sequences().size(); i++) {
            RECORDED.add(new Input(item.sequences().get(i), sequences.get(i)));
        }
        return objective.loss(item, sequences, totals);
    }

    @Override
    public int values() {
        return objective.values();
    }

    @Override
    public List<String> attributes() {
        return objective.attributes();
    }

    @Override
    public boolean trainsWriter() {
        return objective.trainsWriter();
    }

    @Override
    public boolean usesReference() {
        return objective.usesReference();
    }

    @Override
    public boolean comparesPairs() {
        return objective.comparesPairs();
    }

    @Override
    public boolean comparesTypical() {
        return objective.comparesTypical();
    }
}
