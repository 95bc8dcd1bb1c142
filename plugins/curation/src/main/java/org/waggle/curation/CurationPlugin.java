package org.waggle.curation;

import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;

/** Registers the papers that this plugin's commands implement. */
public final class CurationPlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.addMethods(CurationPlugin.class);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
