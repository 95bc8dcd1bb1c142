/**
 * Diagnoses a cluster's setup for {@code waggle doctor}: what its machines have, what is missing, and what to do. To
 * try out a recipe and its data, see {@code cli.dryrun}.
 */
@NullMarked
package org.waggle.driver.cli.doctor;

import org.jspecify.annotations.NullMarked;
