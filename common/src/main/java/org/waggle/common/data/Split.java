package org.waggle.common.data;

/** The two disjoint parts of a task's problems. */
public enum Split {
    /** Problems that a policy is trained on. */
    TRAIN,
    /** Problems used only for evaluation. */
    HELD_OUT;

    /** The fraction of a dataset that is held out, unless the data or the recipe says otherwise. */
    public static final double HELD_OUT_SHARE = 0.05;
}
