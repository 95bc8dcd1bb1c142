/** Installs PyTorch's CUDA libraries and the CUDA graph extension into the user's cache. */
@NullMarked
package org.waggle.driver.cli.install;

import org.jspecify.annotations.NullMarked;
