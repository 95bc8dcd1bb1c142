package org.waggle.explore.diversity;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** The behavior space of TAXONS and STAX. */
@Doc("The autoencoder that learns behavior descriptors from the final images of episodes.")
public record AutoencoderSettings(
        @Default("10") @Doc("Size of the descriptor.") int latent,

        @Default("64") @Doc("Hidden units of the encoder and the decoder.")
        int hidden,

        @Default("100") @Doc("Maximum epochs of each training, which stops early; 0 keeps the random weights.")
        int epochs,

        @Default("128") @Doc("Images per update.") int batchSize,
        @Default("1e-3") @Doc("Adam's learning rate.") double learningRate)
        implements Serializable {
    public AutoencoderSettings {
        Check.that(latent >= 1, "latent", latent, "must be >= 1");
        Check.that(hidden >= 1, "hidden", hidden, "must be >= 1");
        Check.that(epochs >= 0, "epochs", epochs, "must be >= 0");
        Check.that(batchSize >= 1, "batch-size", batchSize, "must be >= 1");
        Check.that(learningRate > 0, "learning-rate", learningRate, "must be > 0");
    }
}
