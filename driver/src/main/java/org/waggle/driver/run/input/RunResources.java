package org.waggle.driver.run.input;

import java.util.List;
import java.util.Map;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.ClusterLibraries;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.spark.files.SharedPaths;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.rollout.vllm.Publications;

/** Prepares the executors for a run: its folders, and the files and models that its recipe declares. */
public record RunResources(JavaSparkContext spark, RunFolder folder) {
    /**
     * Makes the files and models of the remaining steps available to the executors, and returns the recipe with its
     * paths resolved for them.
     *
     * @param finished number of completed steps
     * @throws org.waggle.common.failure.RunException if an executor cannot read something that the remaining steps
     *     need, or one of their models has been replaced
     */
    public Recipe prepare(Recipe stored, Lengths lengths, int finished) {
        return prepare(stored, new StoredCode(HadoopSettings.storage(spark), folder).read(stored), lengths, finished);
    }

    /** As {@link #prepare(Recipe, Lengths, int)}, with code that the run has not stored yet. */
    public Recipe prepare(Recipe stored, Map<String, PythonCode> code, Lengths lengths, int finished) {
        Recipe recipe = new StoredPaths(HadoopSettings.storage(spark), folder).resolve(stored);
        requireFolders(recipe);
        List<PhaseRecipe> remaining = remaining(recipe.phases(), lengths, finished);
        new FrozenModels(HadoopSettings.storage(spark), folder)
                .require(stored, remaining(stored.phases(), lengths, finished), finished);
        if (finished > 0 && !remaining.isEmpty()) {
            // The run may be resuming on other machines than those that it began on.
            new ClusterLibraries(spark).require(List.of(recipe.rewards(), recipe.environment(), remaining));
        }
        return new ClusterResources(spark, code).prepare(recipe, declared -> {
            if (declared.owner() instanceof ModelRecipe) {
                // A resumed run reads its trained weights from a checkpoint.
                return finished == 0;
            }
            // A finished phase's file may be gone. If not, it is sent, as a corrupt checkpoint can bring the phase
            // back.
            boolean mayBeGone = declared.kind() == Resource.Kind.FILE
                    || (declared.kind() == Resource.Kind.PYTHON && !code.containsKey(declared.value()));
            return !mayBeGone || declared.isLocalFile() || isUsedBy(remaining, declared);
        });
    }

    /** Returns the phases that have steps after {@code finished}. */
    public static List<PhaseRecipe> remaining(List<PhaseRecipe> phases, Lengths lengths, int finished) {
        long end = 0;
        for (int i = 0; i < phases.size(); i++) {
            long steps = lengths.steps(phases.get(i));
            end += steps;
            if (steps == PhaseRecipe.BY_PASSES || end > finished) {
                return phases.subList(i, phases.size());
            }
        }
        return List.of();
    }

    static boolean isUsedBy(List<PhaseRecipe> phases, Declared declared) {
        return !phases.isEmpty()
                && declared.owners().stream()
                        .allMatch(owner -> !(owner.getValue() instanceof PhaseRecipe phase) || phases.contains(phase));
    }

    /**
     * Checks that the executors see the same run folder as the driver and, with vLLM servers, the same
     * {@code rollouts.folder}.
     */
    public void requireFolders(Recipe recipe) {
        SharedPaths shared = new SharedPaths(spark);
        shared.requireSameFolder(folder.root(), "the run folder (%s)".formatted(Term.RUN_OPTION.of()));
        if (recipe.rollouts() instanceof RolloutsRecipe.Vllm vllm) {
            shared.requireSameFolder(
                    Publications.folderOf(vllm, HadoopSettings.storage(spark), folder), "rollouts.folder");
        }
    }
}
