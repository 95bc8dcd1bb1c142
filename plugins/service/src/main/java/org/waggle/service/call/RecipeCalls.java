package org.waggle.service.call;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.catalog.MethodKeywords;
import org.waggle.common.recipe.resolve.Setting;
import org.waggle.driver.observe.status.Submission;
import org.waggle.driver.table.ResumableRun;
import org.waggle.driver.table.TableTraining;
import org.waggle.executor.engine.config.ConfigCheck;
import org.waggle.executor.model.ModelSource;
import org.waggle.service.store.RunDirectory;

/** What Python needs to know to turn keywords into a recipe's overrides. */
record RecipeCalls(Caller caller) {
    Set<String> methods() {
        return TableTraining.keywords().methods();
    }

    /** Returns the keys whose values are maps with the user's own names, and those whose values are any JSON. */
    List<Set<String>> verbatimKeys() {
        MethodKeywords keywords = TableTraining.keywords();
        return List.of(keywords.namedMaps(), keywords.jsonObjects());
    }

    Map<String, String> defaults(String method) {
        Map<String, String> defaults = new TreeMap<>();
        TableTraining.keywords()
                .of(method)
                .forEach(keyword -> defaults.put(keyword.names().get(0), keyword.value()));
        return defaults;
    }

    /** Returns the override for a common setting, or null if there is none of that name. */
    @Nullable
    String setting(String name, String label, String value) {
        return Setting.named(name)
                .map(setting -> setting.override(label, value))
                .orElse(null);
    }

    /** Returns the run at a path, or else the one with an id. */
    ResumableRun resumable(String path, String id) {
        boolean isPath = caller.storage().exists(new RunFolder(caller.path(path)).recipe());
        Optional<Path> byId = isPath
                ? Optional.empty()
                : new RunDirectory(caller.spark().sparkContext()).search(caller.storage(), id);
        if (byId.filter(folder -> !caller.storage().exists(new RunFolder(folder).recipe()))
                .isPresent()) {
            throw RunException.input(
                    "Cannot resume %s: it has not begun to train (if it has ended, submit it again)", id);
        }
        return ResumableRun.of(
                caller.storage(),
                byId.map(folder -> RunDirectory.plain(caller.spark().sparkContext(), folder))
                        .orElse(path));
    }

    /** A recorded run stays as it is, since the job that names it waits for its final model. */
    String model(String source) {
        return Submission.isIn(caller.storage(), caller.path(source))
                ? source
                : TableTraining.model(caller.spark(), source);
    }

    String config(String source) {
        return ModelSource.resolve(caller.storage(), TableTraining.model(caller.spark(), source))
                .folder()
                .spec()
                .files()
                .getOrDefault("config.json", "{}");
    }

    String objection(String config, String where) {
        return ConfigCheck.objection(config, where);
    }
}
