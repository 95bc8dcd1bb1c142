package org.waggle.curation.preference;

import java.io.Serializable;

/** Decides whether to keep, soften, flip or drop a pair. */
interface Rule extends Serializable {
    Decision decide(Evidence pair);
}
