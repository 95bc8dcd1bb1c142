package org.waggle.executor.model;

import java.util.List;
import java.util.function.Supplier;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.LruCache;
import org.waggle.executor.engine.TextShape;

/**
 * Keeps the last opened model that has very many tensors. A command opens its models dozens of times to resolve, check
 * and plan a recipe, and checking the tensors of a mixture of experts takes seconds each time.
 */
final class RecentModel {
    private static final int MANY_TENSORS = 4096;
    private static final LruCache<List<?>, Model> LAST = new LruCache<>(1);

    private RecentModel() {}

    /** Returns what {@code open} returns, or returned while the folder's files were the same. */
    static Model of(ModelFolder folder, TextShape shape, String name, PromptRecipe prompts, Supplier<Model> open) {
        if (shape.network().weights().size() < MANY_TENSORS) {
            return open.get();
        }
        List<String> files = folder.storage().list(folder.folder()).stream()
                .map(file -> "%s %d %d".formatted(file.getPath(), file.getLen(), file.getModificationTime()))
                .toList();
        return LAST.of(List.of(folder, files, name, prompts), open);
    }
}
