/** Reads a folder of images, with its captions or metadata, as rows. */
@NullMarked
package org.waggle.driver.dataset.imagefolder;

import org.jspecify.annotations.NullMarked;
