/** Novelty search, with learned behavior spaces (TAXONS), reward emitters (SERENE) or both (STAX). */
@NullMarked
package org.waggle.explore.diversity;

import org.jspecify.annotations.NullMarked;
