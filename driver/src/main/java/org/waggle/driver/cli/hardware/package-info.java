/** Commands that check, measure or size a machine or a cluster. */
@NullMarked
package org.waggle.driver.cli.hardware;

import org.jspecify.annotations.NullMarked;
