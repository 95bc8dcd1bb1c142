package org.waggle.driver.cli.inference;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.ContextLengthCheck;
import org.waggle.executor.rollout.GroupSampling;
import org.waggle.executor.score.SamplerRunner;

/**
 * Generates outputs into a folder, one file each, and lists them in the layout of a Hugging Face image folder.
 *
 * @param index the file with a line of JSON for each output; the outputs go into the same folder
 */
record OutputFiles(Storage storage, Path index, SamplerRunner runner) {

    /**
     * Writes the files, and prints a line for each. The index is rewritten as it grows, so a stopped command keeps its
     * work.
     */
    void write(OpenPolicy policy, List<Problem> problems, int samples, Seed seed, SlotPlanner slots) {
        GroupSampling sampling = runner.sampling(slots);
        List<String> lines = new ArrayList<>();
        storage.makeFolder(index.getParent());
        for (int i = 0; i < problems.size(); i++) {
            Problem problem = problems.get(i);
            int[] prompt = new ContextLengthCheck(
                            policy.spec(), runner.sampler().settings())
                    .tokens(policy.prompts(), problem);
            Request request = new Request(problem, prompt, 0, samples, seed.at(i), 0);
            Group group = sampling.run(policy, 0, List.of(new GroupId(1, 0, i)), List.of(request))
                    .get(0);
            Optional<ScoredGroup> scored = runner.rewards().map(worker -> requireAnyReward(worker.score(group)));
            for (int position = 0; position < group.size(); position++) {
                ObjectNode line = written(group, position, lines.size());
                if (scored.isPresent()) {
                    double reward = scored.get().rewards()[position];
                    line.put("reward", Double.isNaN(reward) ? null : Double.valueOf(reward));
                }
                lines.add(line + "\n");
                System.out.println(line);
            }
            storage.replace(index, String.join("", lines).getBytes(StandardCharsets.UTF_8));
        }
    }

    private static ScoredGroup requireAnyReward(ScoredGroup scored) {
        if (DoubleStream.of(scored.rewards()).allMatch(Double::isNaN)) {
            throw RunException.input(
                    "Invalid --reward: it scored no sample of the prompt '%s' (%s)",
                    scored.group().problem().prompt(),
                    scored.group().completions().get(0).extra().getOrDefault(ScoredGroup.FAILURE, ""));
        }
        return scored;
    }

    private ObjectNode written(Group group, int position, int number) {
        Attachment output = group.completions().get(position).output().orElseThrow();
        String name = "%05d.%s".formatted(number, output.mediaType().replaceFirst(".*/", ""));
        storage.replace(new Path(index.getParent(), name), output.bytes());
        ObjectNode line = JsonNodeFactory.instance
                .objectNode()
                .put("file_name", name)
                .put("text", group.problem().prompt());
        LoggedMetrics.of(group).means().forEach(line::put);
        return line;
    }
}
