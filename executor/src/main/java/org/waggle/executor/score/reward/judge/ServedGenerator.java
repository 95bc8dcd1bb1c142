package org.waggle.executor.score.reward.judge;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.call.http.Service;

/**
 * A model served by OpenAI's chat completions API, which vLLM, SGLang, llama.cpp and Ollama also implement. Each
 * response takes one request; a failed request yields a response marked as unusable.
 *
 * @param service the server
 * @param requests builds the request bodies
 * @param concurrency maximum requests in flight from this JVM, over all lanes and rewards with this URL and limit
 */
record ServedGenerator(Service service, ChatRequests requests, int concurrency) implements TextGenerator {
    /** Users configure this logger by the name that the manual gives. */
    private static final Logger LOG = LoggerFactory.getLogger("org.waggle.executor.reward.judge");

    private static final Map<Limit, ExecutorService> POOLS = new ConcurrentHashMap<>();

    /**
     * The request fields that each server has rejected. Later requests avoid them from the start, which saves a failed
     * attempt and results in the same final request.
     */
    private static final Map<ServedGenerator, Set<RejectedField>> REJECTED = new ConcurrentHashMap<>();

    private record Limit(String url, int concurrency) {}

    @Override
    public List<List<GenerationResponse>> responses(List<GenerationRequest> questions, SamplingSettings settings) {
        ExecutorService pool = POOLS.computeIfAbsent(
                new Limit(service.url(), concurrency), any -> Background.pool("waggle-judge", concurrency));
        List<List<Future<GenerationResponse>>> pending = questions.stream()
                .map(request -> IntStream.range(0, request.replies())
                        // A body is built when its turn comes, because it holds a copy of each image.
                        .mapToObj(vote -> pool.submit(() ->
                                reply(requests.body(request, request.seed().at(vote), settings), settings.maxTokens())))
                        .toList())
                .toList();
        try {
            return pending.stream()
                    .map(votes -> votes.stream().map(Background::await).toList())
                    .toList();
        } finally {
            pending.forEach(votes -> votes.forEach(vote -> vote.cancel(true)));
        }
    }

    @Override
    public String redacted(String text) {
        return Secrets.mask(service.redact(text), requests.secrets());
    }

    private GenerationResponse reply(ObjectNode body, int maxTokens) {
        try {
            ChatResponse response = ChatResponse.parse(post(body));
            LOG.debug(
                    "Token usage of {} at {}: {}",
                    requests.model(),
                    service.name(),
                    response.json().path("usage"));
            return response.reply(service, maxTokens);
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return new GenerationResponse("", String.valueOf(e.getMessage()));
        }
    }

    /**
     * Posts a request body and returns the response body. If the server rejects a field that the recipe did not set,
     * retries with that field renamed or removed.
     */
    private String post(ObjectNode body) {
        Set<RejectedField> known = REJECTED.computeIfAbsent(this, any -> ConcurrentHashMap.newKeySet());
        known.forEach(field -> field.avoidIn(body));
        HttpResponse<String> response = service.post(body.toString());
        for (RejectedField field : RejectedField.values()) {
            if (body.has(field.field()) && !requests.extraBody().has(field.field()) && field.isRejectedBy(response)) {
                field.avoidIn(body);
                String accepted = post(body);
                if (known.add(field)) {
                    LOG.warn(
                            "{} at {} rejects {}; {}", requests.model(), service.name(), field.field(), field.remedy());
                }
                return accepted;
            }
        }
        return service.body(response);
    }
}
