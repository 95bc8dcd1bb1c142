/** The networks of diffusers pipelines and image rewards: each maps a configuration to weights and a script. */
@NullMarked
package org.waggle.flow.network;

import org.jspecify.annotations.NullMarked;
