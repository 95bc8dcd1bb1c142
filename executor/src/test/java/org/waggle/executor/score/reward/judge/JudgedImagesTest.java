package org.waggle.executor.score.reward.judge;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.Examples;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.rollout.inference.Prompting;
import org.waggle.executor.text.tokenizer.UntrustedJson;

class JudgedImagesTest {
    private static final Problem PICTURED = ProblemImages.with(Examples.PROBLEM, List.of("GIF89a".getBytes(US_ASCII)));

    /** Returns the content of each request of a judge that first writes a rubric. */
    private static List<JsonNode> requests(boolean showsImages) {
        try (ChatServer server = ChatServer.saying(text -> "Verdict: yes")) {
            JudgeReward judge = new JudgeReward(
                    "m",
                    "Right?",
                    server.url(),
                    Map.of(),
                    JsonNodeFactory.instance.objectNode(),
                    600,
                    0,
                    1,
                    new VerdictForm.YesNo(),
                    false,
                    true,
                    "",
                    1,
                    Examples.SAMPLING,
                    true,
                    "",
                    "",
                    Prompting.AUTO,
                    Map.of(),
                    Precision.FLOAT32,
                    1,
                    JudgeReasoning.BRIEF,
                    Quantization.AUTO,
                    SlotPlanner.AUTO,
                    true);
            Records.with(judge, "shows-images", showsImages).score(Examples.group(PICTURED, "2"), Examples.CONTEXT);
            return server.asked().stream()
                    .map(body -> UntrustedJson.tree(body, "request").at("/messages/0/content"))
                    .toList();
        }
    }

    @Test
    void aServerGetsTheImagesBeforeTheTextOfEveryRequest() {
        assertThat(requests(true)).hasSize(2).allSatisfy(content -> {
            assertThat(content.at("/0/type").asText()).isEqualTo("image_url");
            assertThat(content.at("/0/image_url/url").asText()).isEqualTo("data:image/gif;base64,R0lGODlh");
            assertThat(content.at("/1/text").asText()).contains("1+1=");
        });
    }

    @Test
    void hiddenImagesAreNotSent() {
        assertThat(requests(false)).hasSize(2).allMatch(JsonNode::isTextual);
    }
}
