package org.waggle.curation.preference;

import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.executor.prompt.Transcript;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** A preference pair as a judge reads it, whatever the layout of its row. */
record PairText(String prompt, String chosen, String rejected) {
    static PairText of(Problem problem, Preference pair) {
        return new PairText(
                Transcript.of(problem).strip(),
                Transcript.completion(ReservedExtra.side(problem, ReservedExtra.CHOSEN), pair.chosen())
                        .strip(),
                Transcript.completion(ReservedExtra.side(problem, ReservedExtra.REJECTED), pair.rejected())
                        .strip());
    }

    PairText flipped() {
        return new PairText(prompt, /* chosen= */ rejected, /* rejected= */ chosen);
    }
}
