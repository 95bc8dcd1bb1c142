package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What a job shows its peers of a dataset's rows. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class PublishedColumnsIT {
    @Test
    void onlyTheColumnsThatARewardReadsArePublished(@TempDir Path own) throws IOException {
        Files.writeString(own.resolve("rows.jsonl"), """
                {"prompt": "1+1=", "hint": "read-by-the-reward", "customer_email": "ann@example.com"}
                """);
        Files.writeString(
                own.resolve("reward.py"), "def reward(completions, hint, **kwargs):\n    return [1.0] * len(hint)\n");
        Path recipe = Files.writeString(own.resolve("recipe.yaml"), """
                models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 32, intermediate-size: 64,
                  layers: 1, heads: 2, key-value-heads: 1, max-positions: 16}}
                task: {path: '%1$s/rows.jsonl', columns: {prompt: prompt}, held-out: 0}
                rewards: {own: {type: trl, file: '%1$s/reward.py', function: reward}}
                engine: {lanes: 1, rollout-lanes: 1, shards: 1}
                exchange: {type: meet, path: '%1$s/meeting', swarm: bees, identity: '%1$s/key.pem', trust: any}
                phases: [{type: grpo, steps: 1, problems: 1, selector: all, sampler: {settings: {max-tokens: 3}}}]
                """.formatted(own));

        Waggle.trained(recipe.toString(), own.resolve("run"));

        try (Stream<Path> files = Files.walk(own.resolve("meeting"))) {
            Path batch = files.filter(file -> file.toString().endsWith(".waggle"))
                    .findFirst()
                    .orElseThrow();
            assertThat(Files.readString(batch, StandardCharsets.ISO_8859_1))
                    .contains("read-by-the-reward")
                    .doesNotContain("customer_email", "ann@example.com");
        }
    }
}
