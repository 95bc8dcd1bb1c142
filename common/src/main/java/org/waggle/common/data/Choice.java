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
    /** How files are written. */
    FORMAT("by the names of the files"),
    /** What is in which column. */
    COLUMNS("by the names of the columns"),
    /** Which rows of a dataset are held out. */
    HELD_OUT("a folder's validation split, else its test split, else 0.05"),
    /** How a model is given prompts. */
    PROMPTS("chat if the model has a chat template, else plain"),
    /** Lanes of gradients and of rollouts. */
    LANES("one for each executor with a GPU, or for 8 cores of one without"),
    /** Threads of a lane. */
    THREADS("the cores of an executor, shared by its lanes"),
    /** Shards of weights. */
    SHARDS("one for 16 million parameters, with an adapter for 1.6 billion"),
    /** Sequences that are decoded at once. */
    SLOTS("256 where executors have GPUs, else 64"),
    /** Tokens that are computed at once in training. */
    MICRO_BATCH("8192 where executors have GPUs, else 1024"),
    /** Form of the verdicts that an LLM judge is trained to give. */
    VERDICT(
            "the form of the judge in the phase's task, else of the same reward in an earlier phase or the recipe, else the form after auto, else yes-no"),
    /** Smallest reward of a completion that is imitated. */
    MIN_REWARD("no minimum under a reward model or a grading LLM judge, else 1"),
    /** Weight of a KL penalty. */
    KL_COEFFICIENT("0.05 under a reward model or an LLM judge, else 0"),
    /** Peak learning rate of a critic's value head. */
    VALUE_LEARNING_RATE("0.2 divided by the model's hidden size"),
    /** Policy that an objective compares with. */
    REFERENCE("none if the objective uses none, base while the adapter is new, else initial"),
    /** Highest learning rate. */
    LEARNING_RATE(
            "the rate after auto if there is one, else 1e-5 up to 0.3 billion parameters, 3e-6 up to 1.5 billion, 1e-6 above, 1e-3 from random weights; ten times that with an adapter"),
    /** What is measured on held-out problems. */
    EVALUATORS("greedy for each reward, if problems are held out"),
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
