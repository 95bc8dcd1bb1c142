package org.waggle.driver.dataset.validation;

import java.io.Serializable;
import org.waggle.driver.dataset.unread.ColumnSurvey;
import org.waggle.driver.dataset.unread.Findings;

/** What one partition's training rows hold that is not read. */
public record PartitionSurvey(int partition, ColumnSurvey columns, Findings findings) implements Serializable {}
