/** The rewards, objectives and evaluators that train and measure a search. */
@NullMarked
package org.waggle.search.training;

import org.jspecify.annotations.NullMarked;
