package org.waggle.curation.preference;

import java.io.Serializable;

/** Decides on each pair. */
interface Rule extends Serializable {
    Decision decide(Evidence pair);
}
