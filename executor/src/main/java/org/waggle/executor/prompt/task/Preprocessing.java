package org.waggle.executor.prompt.task;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** How the rows of a dataset become tokens and loss masks. */
public sealed interface Preprocessing extends Component {

    /** Whether each pass over the training rows has a new random order. */
    default boolean shuffle() {
        return true;
    }

    /** Returns how the rows of a split are packed. */
    default Packing packingOf(Split split) {
        return Packing.NONE;
    }

    /** Tokenizes rows and builds their loss masks by Waggle's own rules, rather than TRL's. */
    @Doc("Gives text prompts the chat template, and trains on the tokens that the model would generate.")
    record Standard() implements Preprocessing {}

    /** Tokenizes rows and builds their loss masks as TRL's trainers do. */
    @Doc(
            "Reads rows as TRL's trainers do: keeps rows that are also held out, gives strings no chat template, and tokenizes prompt and completion together.")
    record Trl(
            @Default("true") @Doc("Whether SFT masks the prompt of a row that has a completion column.")
            boolean completionOnlyLoss,

            @Default("false") @Doc("Whether SFT masks all but the assistant's turns.")
            boolean assistantOnlyLoss,

            @Default("true")
            @Doc("Whether each pass has a new random order. If false, rows follow the column with the role row_order.")
            boolean shuffle,

            @Default("none")
            @Doc(
                    "Packs SFT rows into examples of max-tokens: bfd (best fit; truncates long rows), bfd-split (splits them) or wrapped (concatenates all rows).")
            Packing packing,

            @Default("none") @Doc("Packing of the held-out rows.")
            Packing heldOutPacking,

            @Default("0") @Doc("Keeps only the last tokens of a pair's prompt, before max-tokens applies; 0 keeps all.")
            int maxPromptTokens,

            @Default("0")
            @Doc("Keeps only the first tokens of a pair's completions, before max-tokens applies; 0 keeps all.")
            int maxCompletionTokens)
            implements Preprocessing {

        public Trl {
            Check.that(maxPromptTokens >= 0, "max-prompt-tokens", maxPromptTokens, "must be >= 0");
            Check.that(maxCompletionTokens >= 0, "max-completion-tokens", maxCompletionTokens, "must be >= 0");
        }

        @Override
        public Packing packingOf(Split split) {
            return split == Split.TRAIN ? packing : heldOutPacking;
        }
    }
}
