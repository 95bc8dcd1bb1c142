package org.waggle.common.recipe;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.Secrets;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Sampler;

/**
 * Where RL phases sample their completions. {@link AuxiliaryGeneration} decides whether evaluators sample there too.
 */
public sealed interface RolloutsRecipe extends Component {
    /** Returns the number of steps by which sampling runs ahead of training. */
    default int staleness() {
        return 0;
    }

    /** Returns conflicts with the rest of the recipe, one sentence each. */
    default List<String> contradictions(Recipe recipe) {
        return List.of();
    }

    /**
     * Returns these settings with the connection keys of {@code other}. Those keys do not affect results and may change
     * on resume.
     */
    default RolloutsRecipe connectedLike(RolloutsRecipe other) {
        return this;
    }

    @Doc("Samples on the executors, with Waggle's own engine.")
    record Local() implements RolloutsRecipe {}

    /** vLLM servers that the user runs. */
    @Doc("Samples from vLLM servers, to which each policy version is published as a LoRA adapter or as full weights.")
    record Vllm(
            @Doc("Base URL of each server, such as http://gpu-1:8000. Not a load balancer.")
            List<String> urls,

            @Default("\"\"")
            @Doc("Environment variable that holds the servers' API key, written as ${NAME}; empty for none.")
            String apiKey,

            @Default("\"\"")
            @Resource(Resource.Kind.SHARED)
            @Doc(
                    "Folder for published weights, mounted at the same path on the driver, executors and servers; empty uses published/ in the run folder.")
            String folder,

            @Default("256") @Doc("Concurrent requests per server, divided among the rollout lanes.")
            int concurrency,

            @Default("600") @Doc("Time limit of one request, after which its server counts as failed.")
            int timeoutSeconds,

            @Default("0")
            @Doc(
                    "Largest mean difference between a server's and the trainer's log-probabilities of the probe sequence, in nats; 0 derives it from the precision and the first probe.")
            double probeTolerance,

            @Default("false")
            @Doc(
                    "Always computes token entropies, in an extra forward pass. Otherwise they are NaN in the rollouts table unless the method needs that pass.")
            boolean entropies,

            @Default("0") @Doc("0 samples from the current policy; 1 samples the next step during the current update.")
            int staleness)
            implements RolloutsRecipe {
        /** The lowest positive temperature that vLLM supports; it raises lower ones to this value. */
        private static final double LOWEST_TEMPERATURE = 0.01;

        /** The highest temperature that vLLM accepts. */
        private static final double HIGHEST_TEMPERATURE = 2;

        /** Validates every key, and removes a trailing {@code /v1} from the URLs. */
        public Vllm {
            urls = urls.stream()
                    .map(url -> url.replaceFirst("(?<!/)(/v1)?/*$", ""))
                    .toList();
            Check.that(!urls.isEmpty(), "urls", urls, "must list at least one server");
            urls.forEach(url -> Check.that(
                    isBaseUrl(url),
                    "urls",
                    Secrets.redactUrl(url),
                    "must be like http://host:8000, without credentials or a query"));
            Check.that(Set.copyOf(urls).size() == urls.size(), "urls", urls, "must list each server once");
            Check.that(
                    apiKey.matches("(\\$\\{[A-Za-z_]\\w*})?"),
                    "api-key",
                    Secrets.MASK,
                    "must name an environment variable, as in \"${VLLM_API_KEY}\", because the run folder stores the recipe");
            Check.that(
                    folder.isEmpty() || folder.startsWith("/"),
                    "folder",
                    folder,
                    "must be an absolute path that the servers mount too");
            Check.that(concurrency >= 1, "concurrency", concurrency, "must be >= 1");
            Check.that(timeoutSeconds >= 1, "timeout-seconds", timeoutSeconds, "must be >= 1");
            Check.that(probeTolerance >= 0, "probe-tolerance", probeTolerance, "must be >= 0");
            Check.that(staleness == 0 || staleness == 1, "staleness", staleness, "must be 0 or 1");
        }

        private static boolean isBaseUrl(String url) {
            try {
                URI parsed = URI.create(url);
                return url.matches("https?://[^@?#]+") && parsed.getHost() != null && parsed.getPort() <= 0xFFFF;
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        @Override
        public RolloutsRecipe connectedLike(RolloutsRecipe other) {
            return other instanceof Vllm to
                    ? new Vllm(
                            to.urls,
                            to.apiKey,
                            to.folder,
                            to.concurrency,
                            to.timeoutSeconds,
                            to.probeTolerance,
                            entropies,
                            staleness)
                    : this;
        }

        @Override
        public List<String> contradictions(Recipe recipe) {
            List<String> found = new ArrayList<>();
            AuxiliaryGeneration generation = new AuxiliaryGeneration(recipe);
            List<PhaseRecipe> sampling =
                    recipe.phases().stream().filter(generation::usesRollouts).toList();
            List<String> models =
                    sampling.stream().map(PhaseRecipe::model).distinct().toList();
            if (models.isEmpty()) {
                found.add(Conflict.invalid(
                        "rollouts", "vllm (must be local: no phase samples completions, and nothing is evaluated)"));
            }
            if (models.size() > 1) {
                found.add(Conflict.invalid(
                        "rollouts",
                        "vllm (must be local when phases or evaluators sample from several models, %s: a server holds one)",
                        models));
            }
            if (recipe.nodes().size() > 1 || !(recipe.exchange() instanceof ExchangeRecipe.None)) {
                found.add(Conflict.invalid("rollouts", "vllm (must be local in a swarm: a server holds one policy)"));
            }
            sampling.forEach(phase -> phase.sampling()
                    .flatMap(Vllm::unsupported)
                    .ifPresent(why -> found.add(phase.invalid("sampler", "%s", why))));
            if (generation.evaluatesOnServers()) {
                recipe.evaluators()
                        .forEach((name, evaluator) -> unsupported(evaluator)
                                .ifPresent(why -> found.add(Conflict.invalid("evaluators." + name, "%s", why))));
            }
            return found;
        }

        private static Optional<String> unsupported(Evaluator evaluator) {
            return evaluator.search().filter(Sampler::needsDecodingSession).isPresent()
                    ? Optional.of(
                            "its sampler controls decoding token by token, but this run evaluates on its vLLM servers (use another sampler or evaluator)")
                    : unsupported(evaluator.sampling());
        }

        private static Optional<String> unsupported(SamplingSettings settings) {
            if (settings.minP() > 0 && settings.topP() < 1) {
                return Optional.of(
                        "both top-p and min-p (must set at most one with vLLM, which applies them in the opposite order)");
            }
            if (settings.temperature() > HIGHEST_TEMPERATURE) {
                return Optional.of("temperature %s (must be <= %s with vLLM)"
                        .formatted(settings.temperature(), HIGHEST_TEMPERATURE));
            }
            return settings.temperature() > 0 && settings.temperature() < LOWEST_TEMPERATURE
                    ? Optional.of("temperature %s (must be 0 or >= %s with vLLM)"
                            .formatted(settings.temperature(), LOWEST_TEMPERATURE))
                    : Optional.empty();
        }
    }
}
