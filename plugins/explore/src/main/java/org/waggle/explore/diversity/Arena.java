package org.waggle.explore.diversity;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Job;
import org.waggle.explore.environment.Playout;
import org.waggle.explore.environment.Simulator;
import org.waggle.explore.environment.Simulator.Spaces;

/**
 * Evaluates genomes by running an episode with each.
 *
 * @param seed shared by all episodes, so that a genome always has the same behavior
 */
record Arena(Simulator environment, Spaces spaces, int hidden, Seed seed, boolean keepsImages)
        implements Job.Work<double[], Individual> {
    @Override
    public List<Individual> apply(List<double[]> genomes) {
        List<Playout> playouts = environment.run(genomes.stream()
                .map(genome -> new Controller(genome, spaces, hidden, seed))
                .toList());
        return IntStream.range(0, genomes.size())
                .mapToObj(i -> individual(genomes.get(i), playouts.get(i)))
                .toList();
    }

    private Individual individual(double[] genome, Playout playout) {
        float[] image = new float[keepsImages ? playout.image().length : 0];
        for (int i = 0; i < image.length; i++) {
            image[i] = (float) playout.image()[i];
        }
        return new Individual(genome, playout.totalReward(), playout.behavior(), image);
    }
}
