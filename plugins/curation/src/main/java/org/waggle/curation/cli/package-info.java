/** The command {@code curate}, and the options {@code --fool} and {@code --filters} of {@code evaluate}. */
@NullMarked
package org.waggle.curation.cli;

import org.jspecify.annotations.NullMarked;
