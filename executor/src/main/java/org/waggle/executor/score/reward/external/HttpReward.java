package org.waggle.executor.score.reward.external;

import java.util.Map;
import java.util.Set;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.call.http.Service;
import org.waggle.executor.call.python.WorkerMessages;

/**
 * A reward computed by an HTTP server. Each group is one POST of {@code {"prompts": […], "completions": […], "answer":
 * […], …}}. A conversation adds {@code "messages"}. The response is {@code {"scores": […]}}, with a number for each
 * completion.
 */
@Doc("A remote reward: POSTs each group as JSON to a server, which returns {\"scores\": […]}.")
public record HttpReward(
        @Shorthand("(?s)https?://.*")
        @Doc("The http or https URL; ${NAME} expands to an environment variable, as in headers.")
        String url,

        @Default("{}")
        @Doc("Request headers. ${NAME} expands to an environment variable of the executor; use it for secrets.")
        Map<String, String> headers,

        @Default("10") @Doc("Timeout per attempt in seconds.")
        int timeoutSeconds,

        @Default("2")
        @Doc("Retries after a transient failure, at least 0; all within engine.component-timeout-seconds.")
        int retries)
        implements Reward {
    public HttpReward {
        Service.checkAddress("url", url);
        headers = new Service(url, headers, timeoutSeconds, retries).headers();
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }

    @Override
    public Scores score(Group group, StepContext context) {
        Service service = new Service(url, headers, timeoutSeconds, retries);
        String body =
                service.body(service.post(RewardRequest.withMessages(group).toString()));
        try {
            return WorkerMessages.scores(service.name(), body);
        } catch (RunException e) {
            // Masking the body before it is parsed could change a score.
            throw new RunException(e.kind(), service.redact(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }
}
