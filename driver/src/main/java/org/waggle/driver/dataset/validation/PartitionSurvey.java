package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.unread.ColumnSurvey;
import org.waggle.driver.dataset.unread.Findings;
import org.waggle.executor.prompt.task.RowTask;

/** What one partition's training rows hold that is not read, and what only shows when they are counted. */
public record PartitionSurvey(
        int partition,
        ColumnSurvey columns,
        Findings findings,
        RepeatedPrompts prompts,
        RewardCoverage rewards,
        LabelBalance labels,
        LabelClasses classes,
        LongestParts longest,
        LongTexts texts,
        HintCounts hints)
        implements Serializable {
    /** Creates a survey of no rows. */
    PartitionSurvey(int partition, RowTask settings) {
        this(
                partition,
                new ColumnSurvey(settings.columns().values()),
                new Findings(),
                new RepeatedPrompts(),
                new RewardCoverage(),
                new LabelBalance(),
                new LabelClasses(),
                new LongestParts(),
                new LongTexts(),
                new HintCounts());
    }

    void count(Problem problem, RowStatus status, RequiredColumns required) {
        Consumers consumers = required.consumers();
        rewards.add(problem, consumers.train().rewards());
        // An environment builds the prompt of an episode.
        if (!consumers.openEpisodes()) {
            prompts.add(problem, !consumers.train().rewards().isEmpty());
        }
        if (status != RowStatus.HELD_OUT && required.label()) {
            labels.add(problem);
        }
    }

    boolean isEmpty() {
        return rewards.rows() == 0 && columns.rows() == 0 && hints.isEmpty() && texts.isEmpty();
    }

    /** Adds the survey of later rows. */
    void addAll(PartitionSurvey later) {
        columns.addAll(later.columns);
        findings.addAll(later.findings);
        prompts.addAll(later.prompts);
        rewards.addAll(later.rewards);
        labels.addAll(later.labels);
        classes.addAll(later.classes);
        longest.addAll(later.longest);
        texts.addAll(later.texts);
        hints.addAll(later.hints);
    }
}
