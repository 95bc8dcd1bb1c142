package org.waggle.executor.rollout.episode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.NativeDependency;
import org.waggle.common.storage.Storage;
import org.waggle.executor.call.guard.UserClasses;

/** An environment given by the name of a Java class that implements {@link Environment}. */
@Doc("A custom class (add its jar with --jars) that implements Environment.")
public record JavaEnvironment(
        @Doc("Fully qualified name of a public class with a public no-argument constructor; instantiated once per JVM.")
        String className)
        implements Environment {
    /** Instantiates the class, to reject a wrong one early. */
    public JavaEnvironment {
        instance(className);
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        return instance(className).open(problem, group, sample);
    }

    @Override
    public void prepare() {
        instance(className).prepare();
    }

    @Override
    public boolean actsOnServer() {
        return instance(className).actsOnServer();
    }

    @Override
    public boolean hasTimeLimit() {
        return instance(className).hasTimeLimit();
    }

    @Override
    public boolean takesSourceColumns() {
        return instance(className).takesSourceColumns();
    }

    @Override
    public boolean buildsProblems() {
        return instance(className).buildsProblems();
    }

    @Override
    public Optional<List<String>> rewardNames() {
        return instance(className).rewardNames();
    }

    @Override
    public Optional<String> contradiction(int maxTurns) {
        return instance(className).contradiction(maxTurns);
    }

    @Override
    public List<Map<String, String>> annotate(Group group, List<Episode> episodes) {
        return instance(className).annotate(group, episodes);
    }

    @Override
    public boolean supports(String mediaType) {
        return instance(className).supports(mediaType);
    }

    @Override
    public void checkSetup() {
        instance(className).checkSetup();
    }

    @Override
    public List<NativeDependency> nativeDependencies(Storage storage) {
        return instance(className).nativeDependencies(storage);
    }

    @Override
    public Optional<Activity> watchedActivity() {
        return instance(className).watchedActivity();
    }

    private static Environment instance(String className) {
        return UserClasses.instance(className, Environment.class, Environment.class.getName());
    }
}
