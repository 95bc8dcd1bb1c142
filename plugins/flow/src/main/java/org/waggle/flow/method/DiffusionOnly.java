package org.waggle.flow.method;

import org.waggle.common.data.Attachment;
import org.waggle.common.spi.Component;

/** A component that needs denoising steps, and so does not apply to text. */
interface DiffusionOnly extends Component {
    @Override
    default boolean supports(String mediaType) {
        return !mediaType.equals(Attachment.TEXT);
    }
}
