/** Runs many searches in one continuous batch. A search forks, inspects and steers sequences in decoding slots. */
@NullMarked
package org.waggle.search.branch;

import org.jspecify.annotations.NullMarked;
