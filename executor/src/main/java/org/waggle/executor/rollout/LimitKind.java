package org.waggle.executor.rollout;

import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.model.policy.ModelSpec;

/** Whether a limit on tokens yields to a long prompt. All inference takes that rule from here. */
public enum LimitKind {
    /** The limit holds, and a prompt that leaves no room for it is refused. */
    STATED,
    /** The limit is only a default, so a longer prompt gets the rest of the context. */
    DEFAULT;

    /** Returns the tokens of the context that a prompt must leave to a completion with this limit. */
    public int needed(int maxTokens) {
        return this == STATED ? maxTokens : 1;
    }

    /** As {@link #needed(int)}, for a sampler that is already fitted to the request, and may force further tokens. */
    public int needed(Sampler sampler) {
        return sampler.settings().maxTokens() + (this == STATED ? 0 : sampler.reservedTokens());
    }

    /** Returns the settings for a request. */
    public SamplingSettings fitted(SamplingSettings settings, ModelSpec model, Sampler.Request request) {
        return within(settings, model.text().maxPositions() - request.prompt().length);
    }

    /** Returns the sampler for a request. One whose settings are not among its keys stays as it is. */
    public Sampler fitted(Sampler sampler, ModelSpec model, Sampler.Request request) {
        SamplingSettings own = sampler.settings();
        SamplingSettings fitted =
                within(own, model.text().maxPositions() - request.prompt().length - sampler.reservedTokens());
        return fitted.equals(own)
                ? sampler
                : (Sampler) Components.replace(sampler, SamplingSettings.class, it -> it.equals(own) ? fitted : it);
    }

    private SamplingSettings within(SamplingSettings settings, int room) {
        return this == STATED ? settings : settings.within(Math.max(1, room));
    }
}
