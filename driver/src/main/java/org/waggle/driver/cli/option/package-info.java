/** Options and arguments that several groups of commands share. */
@NullMarked
package org.waggle.driver.cli.option;

import org.jspecify.annotations.NullMarked;
