package org.waggle.driver.cli.hardware;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.concurrent.Callable;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.driver.evaluation.JsonLine;
import org.waggle.driver.memory.GpuWorkload;
import picocli.CommandLine.Command;

/** {@code waggle gpu-plan}: the Java half of integration-tests/gpu/memory.py. Its format is not a stable interface. */
@Command(
        name = "gpu-plan",
        hidden = true,
        description = "Prints the GPU memory plan and micro-batches of each JSON line.",
        footer = {"", "Example:", "  waggle gpu-plan < workloads.jsonl"})
public final class GpuPlanCommand implements Callable<Integer> {
    @Override
    public Integer call() {
        ObjectMapper json = JsonMapper.builder()
                .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .build();
        JsonLine.each(System.in, line -> {
            try {
                JsonNode plan = json.valueToTree(
                        json.convertValue(line.fields(), GpuWorkload.class).plan());
                System.out.println(plan);
            } catch (IllegalArgumentException e) {
                throw RunException.input("Invalid line %d: %s", line.number(), OneLine.ofRoot(e));
            }
        });
        return 0;
    }
}
