package org.waggle.driver.curation;

import java.io.Serializable;

/** Decides on each pair. */
interface Rule extends Serializable {
    Decision decide(Evidence pair);
}
