package org.waggle.common.recipe;

/** The category of a training method. Method listings show the categories in this order. */
public enum Purpose {
    SUPERVISED_FINE_TUNING("Supervised fine-tuning"),
    POLICY_OPTIMIZATION("Policy optimization"),
    SAMPLE_SELECTION("Sample allocation and selection"),
    PREFERENCE_OPTIMIZATION("Preference optimization"),
    REWARD_MODELING("Reward modeling"),
    LLM_JUDGES("LLM judges"),
    REWARD_HACKING("Reward hacking"),
    SELF_IMPROVEMENT("Self-improvement"),
    AGENTS("Agents"),
    SEARCH("Search at inference time"),
    DIFFUSION("Diffusion and flow models"),
    EXPLORATION("Exploration without a language model"),
    EVALUATION("Evaluation"),
    SWARMS("Swarms"),
    OTHER("Other methods");

    private final String heading;

    Purpose(String heading) {
        this.heading = heading;
    }

    /** Returns the heading under which methods with this purpose are listed. */
    public String heading() {
        return heading;
    }
}
