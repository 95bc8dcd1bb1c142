package org.waggle.common.data;

/**
 * A rule that resolves an {@code auto} key from other keys, the cluster, the model or the data. Rules run in
 * declaration order, so later ones can use the results of earlier ones.
 */
public enum Choice {
    /** The only entry in {@code models}. */
    MODEL("the only model"),
    /** The only entry in {@code rewards}. */
    REWARD("the only reward"),
    /** The weight of each reward channel in the composed reward. */
    WEIGHTS("1 for each reward"),
    /** The weights of the reward channels, copied from those used in training. */
    TRAINED_WEIGHTS("the weights of the last phase's composer, else 1 for each reward"),
    /** File format of a dataset. */
    FORMAT("inferred from the file extensions"),
    /** Column mapping of a dataset. */
    COLUMNS("inferred from the column names and the model's earlier training"),
    /** Spark type of a dataset's labels. */
    LABEL_TYPE("the type of the label's column, else that of the model's earlier training, if any"),
    /** The parts of a label whose keys are data. */
    LABEL_MAPS("the maps in the type of the task's label"),
    /** Which rows of a dataset are held out. */
    HELD_OUT("a folder's validation split, else its test split, else marked"),
    /** Length limit of a dataset's rows. */
    ROW_LIMIT("1024 if rows are truncated or packed, else 0"),
    /** Prompt format of a model. */
    PROMPTS("as in the model's earlier training, else chat if it has a chat template, else plain"),
    /** Modules that LoRA adapts. */
    LORA_TARGETS("the model's linear layers except heads and routers, or those that the given rule selects"),
    /** Number of gradient or rollout lanes. */
    LANES("one per GPU, or per gpus-per-lane for gradients, or one per 8 cores of a CPU executor"),
    /** Threads per lane. */
    THREADS("an executor's cores divided by its lanes"),
    /** GPUs among which a gradient lane divides the model. */
    GPUS_PER_LANE("the fewest with which the run fits, among the divisors of an executor's GPUs"),
    /** Gradient lanes per Spark task. */
    LANES_PER_TASK("the lanes of an executor's GPUs under static allocation, else 1"),
    /** Number of weight shards. */
    SHARDS(
            "one per 16 million parameters, or per 1.6 billion with an adapter, rounded up to a multiple of the executors"),
    /** Data type of shuffled gradients. */
    GRADIENT_TRANSPORT("bfloat16 between several GPU executors that compute in bfloat16, else float32"),
    /** Generation batch size in sequences. */
    SLOTS("64 on CPUs; on GPUs, as many of a lane's sequences as fit, up to 256"),
    /** Micro-batch size in tokens. */
    MICRO_BATCH("1024 on CPUs; on GPUs, up to 8192 as memory allows"),
    /** Form of the verdicts that an LLM judge is trained to give. */
    VERDICT("the verdict format of the judge in the phase's task, else of the same reward in an earlier phase or"
            + " the recipe, else FORM in 'auto FORM', else yes-no"),
    /** Minimum reward for a completion to be used for fine-tuning. */
    MIN_REWARD("no minimum"),
    /** The reward that a completion must exceed to be used for fine-tuning. */
    THRESHOLD("0 if it is relative, else no bound"),
    /** The reward channels that pass or fail a completion to imitate. */
    VERIFIERS("unless a bound on the reward is given, the rewards that check the ground truth, and yes-no judges"),
    /** The reward channels that compare the completions to imitate. */
    GRADERS("unless a bound on the reward is given, the other rules and functions, except those of format and length"),
    /** Whether a reward threshold is measured from the group's mean. */
    RELATIVE_THRESHOLD("true for a threshold of 0 with a reward model or a grading LLM judge"),
    /** Weight of a KL penalty. */
    KL_COEFFICIENT("0.05 with a reward model or an LLM judge, else 0"),
    /** Peak learning rate of a critic's value head. */
    VALUE_LEARNING_RATE("0.2 divided by the model's hidden size"),
    /** Reference policy. */
    REFERENCE("none if the loss needs no reference model, base for an untrained adapter, else initial"),
    /** Importance sampling correction. */
    CORRECTION("truncated at 2 with rollouts from vLLM and one update per step, else none"),
    /** Length of a phase. */
    STEPS("200, but on a table at least one pass, and at most 10 except in RL"),
    /** Peak learning rate. */
    LEARNING_RATE("for 'auto RATE at WIDTH', RATE × (WIDTH / a decoder's hidden size)^1.5, times 10 with LoRA, at most"
            + " 1e-3; RL has 1.5e-6 at 4096, 8e-7 if its length follows a table, or 1e-3 from random weights"),
    /** Evaluators for the held-out set. */
    EVALUATORS("greedy for each reward, and all-rewards if there are several, if there is a held-out set"),
    /** Metric that selects the best checkpoint. */
    BEST("the first evaluator's first metric");

    private final String meaning;

    Choice(String meaning) {
        this.meaning = meaning;
    }

    /** Returns the rule's description for documentation and messages. */
    public String meaning() {
        return meaning;
    }
}
