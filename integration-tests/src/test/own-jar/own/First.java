package own;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Pick;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.spi.GroupSelector;

@Doc("The first completions of each problem.")
public record First(@Doc("How many.") int count) implements GroupSelector {
    @Override
    public List<Pick> select(GroupSummary group) {
        return group.samples().stream()
                .limit(count)
                .map(SampleSummary::sample)
                .map(sample -> Pick.of(group.id(), sample))
                .toList();
    }
}
