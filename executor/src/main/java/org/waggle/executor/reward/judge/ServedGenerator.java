package org.waggle.executor.reward.judge;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.executor.guard.TimeLeft;
import org.waggle.executor.reward.external.Service;

/**
 * A model behind OpenAI's chat interface, as vLLM, SGLang, llama.cpp and others have it too. A reply is one request;
 * several are under way at once. One that fails is a reply that doesn't count.
 *
 * @param service the server
 * @param model what it calls the model
 * @param variables further variables of the model's chat template, each as JSON
 */
record ServedGenerator(Service service, String model, Map<String, String> variables) implements TextGenerator {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int AT_ONCE = 16;
    private static final int SHOWN = 200;

    @Override
    public List<List<Reply>> replies(List<Question> questions, SamplingSettings settings) {
        List<Callable<Reply>> requests = new ArrayList<>();
        for (Question question : questions) {
            for (int reply = 0; reply < question.replies(); reply++) {
                String request = request(question.text(), question.seed().at(reply), settings);
                requests.add(TimeLeft.shared(() -> reply(request, settings)));
            }
        }
        List<Reply> all = all(requests);
        List<List<Reply>> replies = new ArrayList<>();
        int from = 0;
        for (Question question : questions) {
            replies.add(all.subList(from, from + question.replies()));
            from += question.replies();
        }
        return replies;
    }

    /** The body of a request; what not every server knows is left out where it says nothing. */
    private String request(String text, Seed seed, SamplingSettings settings) {
        ObjectNode request = JSON.createObjectNode().put("model", model);
        request.putArray("messages").addObject().put("role", "user").put("content", text);
        request.put("temperature", settings.temperature()).put("max_tokens", settings.maxTokens());
        // 31 bits, as some servers take no more.
        request.put("seed", (int) (seed.bits() >>> 33));
        if (settings.topP() < 1) {
            request.put("top_p", settings.topP());
        }
        if (settings.topK() > 0) {
            request.put("top_k", settings.topK());
        }
        if (settings.minP() > 0) {
            request.put("min_p", settings.minP());
        }
        if (settings.minTokens() > 0) {
            request.put("min_tokens", settings.minTokens());
        }
        if (!settings.stop().isEmpty()) {
            settings.stop().forEach(request.putArray("stop")::add);
        }
        if (!variables.isEmpty()) {
            ObjectNode template = request.putObject("chat_template_kwargs");
            variables.forEach((name, json) -> template.set(name, JudgeReward.json(name, json)));
        }
        return request.toString();
    }

    private Reply reply(String request, SamplingSettings settings) {
        try {
            return read(service.reply(request), settings);
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return new Reply("", String.valueOf(e.getMessage()));
        }
    }

    private Reply read(String body, SamplingSettings settings) {
        JsonNode choice;
        try {
            choice = JSON.readTree(body).path("choices").path(0);
        } catch (JsonProcessingException e) {
            choice = JSON.missingNode();
        }
        boolean isCut = choice.path("finish_reason").asText().equals("length");
        JsonNode text = choice.path("message").path("content");
        if (text.isTextual() || isCut) {
            return Reply.of(text.asText(""), isCut, settings.maxTokens());
        }
        String shown = OneLine.of(body.substring(0, Math.min(SHOWN, body.length())));
        return new Reply(
                "",
                "%s replied: %s (must be a chat completion with choices[0].message.content)"
                        .formatted(service.url(), shown));
    }

    private List<Reply> all(List<Callable<Reply>> requests) {
        ExecutorService threads = Executors.newFixedThreadPool(Math.min(AT_ONCE, requests.size()), work -> {
            Thread thread = new Thread(work, "waggle-judge");
            thread.setDaemon(true);
            return thread;
        });
        try {
            List<Reply> replies = new ArrayList<>();
            for (Future<Reply> reply : threads.invokeAll(requests)) {
                replies.add(reply.get());
            }
            return replies;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RunException(FailureKind.INTERNAL, "Cannot go on: interrupted (" + service.url() + ")", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RunException known ? known : new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }
}
