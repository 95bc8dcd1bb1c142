/** The entry point of the command line, and its error reporting. Each subpackage holds a group of commands. */
@NullMarked
package org.waggle.driver.cli;

import org.jspecify.annotations.NullMarked;
