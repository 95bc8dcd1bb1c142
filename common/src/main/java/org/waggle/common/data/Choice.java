package org.waggle.common.data;

/**
 * How a key is decided that a recipe leaves to its other keys, to the cluster, the model or the data. Decided in this
 * order: later ones may look at what earlier ones chose.
 */
public enum Choice {
    /** The only one of {@code models}. */
    MODEL("the only model"),
    /** The only one of {@code rewards}. */
    REWARD("the only reward"),
    /** A weight for each of {@code rewards}. */
    WEIGHTS("1 for each reward"),
    /** The weights that training gives to {@code rewards}. */
    TRAINED_WEIGHTS("the weights of the last phase's composer, else 1 for each reward"),
    /** How files are written. */
    FORMAT("inferred from the file extensions"),
    /** What is in which column. */
    COLUMNS("inferred from the column names"),
    /** Which rows of a dataset are held out. */
    HELD_OUT("a folder's validation split, else its test split, else 0.05"),
    /** How a model is given prompts. */
    PROMPTS("chat if the model has a chat template, a diffusion checkpoint's own guidance, else plain"),
    /** Modules that LoRA adapts. */
    LORA_TARGETS("the model's linear layers except heads and routers, or those that the given rule selects"),
    /** Lanes of gradients and of rollouts. */
    LANES("one per GPU executor, or one per 8 cores of a CPU executor"),
    /** Threads of a lane. */
    THREADS("an executor's cores divided by its lanes"),
    /** Shards of weights. */
    SHARDS("one per 16 million parameters, or per 1.6 billion with an adapter"),
    /** Sequences that are decoded at once. */
    SLOTS("64 on CPUs; on GPUs, as many of a lane's sequences as fit, up to 256"),
    /** Tokens that are computed at once in training. */
    MICRO_BATCH("1024 on CPUs; on GPUs, up to 8192 as memory allows"),
    /** Form of the verdicts that an LLM judge is trained to give. */
    VERDICT("the verdict format of the judge in the phase's task, else of the same reward in an earlier phase or"
            + " the recipe, else FORM in 'auto FORM', else yes-no"),
    /** Smallest reward of a completion that is imitated. */
    MIN_REWARD("no minimum with a reward model or a grading LLM judge, else 1"),
    /** Whether a reward threshold is measured from the group's mean. */
    RELATIVE_THRESHOLD("true for a threshold of 0 with a reward model or a grading LLM judge"),
    /** Weight of a KL penalty. */
    KL_COEFFICIENT("0.05 with a reward model or an LLM judge, else 0"),
    /** Peak learning rate of a critic's value head. */
    VALUE_LEARNING_RATE("0.2 divided by the model's hidden size"),
    /** Policy that an objective compares with. */
    REFERENCE("none if the loss needs no reference model, base for an untrained adapter, else initial"),
    /** Importance sampling correction. */
    CORRECTION("truncated at 2 with stale rollouts and one update per step, else none"),
    /** Highest learning rate. */
    LEARNING_RATE("RATE in 'auto RATE', else 1e-5 up to 0.3B parameters, 3e-6 up to 1.5B, 1e-6 above, 1e-3 from random"
            + " weights; 10 times higher with LoRA"),
    /** What is measured on held-out problems. */
    EVALUATORS("greedy for each reward, if there is a held-out set"),
    /** Metric by which a checkpoint is the best. */
    BEST("the first evaluator's first metric");

    private final String meaning;

    Choice(String meaning) {
        this.meaning = meaning;
    }

    /** The rule, as documentation and messages say it. */
    public String meaning() {
        return meaning;
    }
}
