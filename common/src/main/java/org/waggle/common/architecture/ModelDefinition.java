package org.waggle.common.architecture;

import java.io.Serializable;

/** A model without its weights' values: a {@link Network}. Plugins do not implement this interface. */
public interface ModelDefinition extends Serializable {}
