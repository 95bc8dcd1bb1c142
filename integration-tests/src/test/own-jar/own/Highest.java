package own;

import java.util.Arrays;
import java.util.SortedMap;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.StepContext;

@Doc("The highest of all channels.")
public record Highest() implements Composer {
    @Override
    public double[] compose(Group group, SortedMap<String, Scores> channels, StepContext context) {
        double[] highest = new double[group.size()];
        Arrays.fill(highest, Double.NEGATIVE_INFINITY);
        channels.values().forEach(scores -> {
            for (int i = 0; i < highest.length; i++) {
                highest[i] = Math.max(highest[i], scores.values()[i]);
            }
        });
        return highest;
    }
}
