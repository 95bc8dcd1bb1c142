package org.waggle.executor.host.hub;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.recipe.ModelRecipe;

/**
 * A model on the Hugging Face Hub, written {@code org/name} or {@code org/name@revision}.
 *
 * @param repository {@code org/name}
 * @param revision a branch, tag or commit hash; empty for the default branch
 */
public record HubId(String repository, String revision) {
    private static final String NAME = "\\w[\\w.-]{0,95}";
    private static final Pattern ID = Pattern.compile("(%s/%s)(?:@(\\w[\\w./+-]{0,199}))?".formatted(NAME, NAME));
    private static final Pattern SNAPSHOT =
            Pattern.compile(".*/models--(%s)--(%s)/snapshots/(%s)".formatted(NAME, NAME, ModelRecipe.COMMIT));

    /** Parses an id; empty for any other text, such as an absolute path or a URI. */
    public static Optional<HubId> parse(String text) {
        Matcher id = ID.matcher(text);
        return id.matches() && !text.contains("..") && !id.group(1).contains("--")
                ? Optional.of(new HubId(id.group(1), Objects.requireNonNullElse(id.group(2), "")))
                : Optional.empty();
    }

    /** Returns the id of a snapshot folder in a Hugging Face cache; empty for any other folder. */
    public static Optional<HubId> ofSnapshot(String folder) {
        Matcher snapshot = SNAPSHOT.matcher(folder);
        return snapshot.matches()
                ? Optional.of(new HubId(snapshot.group(1) + "/" + snapshot.group(2), snapshot.group(3)))
                : Optional.empty();
    }

    /** Returns whether the revision is a full commit hash. */
    public boolean isPinned() {
        return isCommit(revision);
    }

    static boolean isCommit(String revision) {
        return revision.matches(ModelRecipe.COMMIT);
    }

    HubId at(String other) {
        return new HubId(repository, other);
    }

    String revisionOrMain() {
        return revision.isEmpty() ? "main" : revision;
    }

    String folderName() {
        return "models--" + repository.replace("/", "--");
    }

    @Override
    public String toString() {
        return revision.isEmpty() ? repository : repository + "@" + revision;
    }
}
