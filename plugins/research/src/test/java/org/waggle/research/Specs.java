package org.waggle.research;

import java.util.Map;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Reward;
import org.waggle.executor.BuiltinPlugin;
import org.waggle.executor.OfflineContext;

/** Reads components from YAML, with their defaults. */
public final class Specs {
    public static final RecipeReader READER =
            new RecipeReader(ComponentRegistry.of(new BuiltinPlugin()), new Isolated());

    private Specs() {}

    public static Reward reward(String spec) {
        return READER.rewards("SPEC", spec).channels().values().iterator().next();
    }

    /** The specs of these tests need no cluster, model or data. */
    private record Isolated() implements OfflineContext {
        @Override
        public Cluster cluster() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Checkpoint checkpoint(String folder) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String format(String path) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Map<String, String> columns(String path, String format) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Map<String, String> columnsOfTable(String name, String sql) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Map<String, String> columnsOfSamples(String sql) {
            throw new UnsupportedOperationException();
        }
    }
}
