package org.waggle.driver.dataset.validation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.spark.util.LongAccumulator;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.executor.text.tokenizer.ReservedExtra;

class RowSplitTest {
    private static double share(String question, String images) {
        Problem problem = new Problem("p", question, "", Map.of(ReservedExtra.IMAGES, images));
        return new RowSplit(0.05, RowSplit.Marks.IGNORED, new LongAccumulator(), 0, null, true)
                .share(Settings.of(Map.of("prompt", "prompt")), problem, ValidatedRows.question(problem));
    }

    @Test
    void theQuestionsAboutOneImageAreInOneSplit() {
        assertThat(share("Which shop?", "a")).isEqualTo(share("How much?", "a")).isNotEqualTo(share("How much?", "b"));
    }

    @Test
    void theRuleOfASeriesHashesAConversationAsItsEarlierRunsDid() {
        String json = "{\"messages\":[{\"role\":\"user\",\"content\":\"Why?\"}]}";
        Problem problem = new Problem("p", "Why?", new Chat(json), "", Map.of());

        assertThat(new RowSplit(0.05, RowSplit.Marks.COUNTED)
                        .share(Settings.of(Map.of("messages", "messages")), problem, ValidatedRows.question(problem)))
                .isEqualTo(Fingerprint.of(json).share());
    }
}
