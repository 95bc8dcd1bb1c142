package org.waggle.executor.model.lora;

import java.util.List;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.PhaseRecipe;

/** A mix-in for a component of a phase that restricts training to the input embeddings of some tokens. */
public interface SoftPrompts {
    /** Returns the texts whose tokens are trained. If there are none, the phase trains as usual. */
    List<String> softPrompts();

    /** Returns the soft prompts of all components of a phase. */
    static List<String> of(PhaseRecipe phase) {
        return Components.find(phase, SoftPrompts.class).stream()
                .flatMap(component -> component.softPrompts().stream())
                .toList();
    }
}
