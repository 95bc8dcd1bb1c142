/** The model folders of diffusers pipelines and of image reward models. */
@NullMarked
package org.waggle.flow.folder;

import org.jspecify.annotations.NullMarked;
