package org.waggle.executor.engine.loaded;

import java.util.List;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/** How the script of the tuned or the general path names its weights in the extras of operands.py. */
public interface WeightKeys {
    /** Returns the key of one of the {@link ParameterLayout#groups}, which has the given index. */
    String of(int index, List<Parameter> group);
}
