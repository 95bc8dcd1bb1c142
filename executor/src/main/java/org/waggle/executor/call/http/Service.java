package org.waggle.executor.call.http;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.message.Term;
import org.waggle.common.storage.UserEnvironment;

/**
 * An HTTP endpoint that takes JSON by POST. In the URL and in header values, {@code ${NAME}} stands for an environment
 * variable of this process.
 *
 * @param url where to post, http or https
 * @param headers headers of the request by name
 * @param timeoutSeconds seconds that one attempt may take, at least 1
 * @param retries further attempts after a transient failure, at least 0
 */
public record Service(String url, Map<String, String> headers, int timeoutSeconds, int retries) {
    /** Maximum size of a response body in bytes. */
    public static final int MAX_RESPONSE_SIZE = 1 << 24;

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)}");
    private static final int OK = 200;
    private static final Set<Integer> REJECTED_CREDENTIALS = Set.of(401, 403);
    private static final int SHOWN = 400;

    /** Sorts the headers, and validates everything except the URL. */
    public Service {
        headers = Collections.unmodifiableMap(new TreeMap<>(headers));
        headers.keySet().forEach(Service::checkHeader);
        Check.that(timeoutSeconds >= 1, "timeout-seconds", timeoutSeconds, "must be >= 1");
        Check.that(retries >= 0, "retries", retries, "must be >= 0");
    }

    /** Requires that the value of a recipe key is an HTTP URL. */
    public static void checkAddress(String key, String url) {
        String shown = Secrets.redactUrl(url);
        Check.that(url.matches("https?://[^\\s/]+.*"), key, shown, "must begin with http:// or https:// and a host");
        Check.that(
                parse(VARIABLE.matcher(url).replaceAll("0")).isPresent(),
                key,
                shown,
                "must be a valid URL: percent-encode spaces and other special characters");
    }

    private static Optional<URI> parse(String url) {
        try {
            return Optional.of(URI.create(url));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the URL without secrets, for messages. */
    public String name() {
        return Secrets.redactUrl(url);
    }

    /**
     * Posts JSON, retrying transient failures, and returns the last response, whatever its status.
     *
     * @throws RunException if there is no response; of kind RESOURCE if an environment variable is missing or invalid
     */
    public HttpResponse<String> post(String json) {
        return attempts()
                .send(withHeaders(target().header("Content-Type", "application/json"))
                        .POST(BodyPublishers.ofString(json))
                        .build());
    }

    /** As {@link #post}, for a GET request. */
    public HttpResponse<String> fetch() {
        return attempts().send(request().build());
    }

    /**
     * Returns this JVM's shared HTTP client, for callers that send their own requests instead of using {@link #post}.
     */
    public static HttpClient client() {
        return RetryingRequest.CLIENT;
    }

    /**
     * Returns a GET request with the expanded URL and headers.
     *
     * @throws RunException of kind RESOURCE if an environment variable is missing or invalid
     */
    public HttpRequest.Builder request() {
        return withHeaders(target());
    }

    private HttpRequest.Builder target() {
        URI target = parse(expandedUrl())
                .filter(uri -> uri.getHost() != null)
                .orElseThrow(() -> new RunException(
                        FailureKind.RESOURCE,
                        "Cannot call %s: the URL is invalid (check its host, and any environment variable that it names)"
                                .formatted(name())));
        return HttpRequest.newBuilder(target);
    }

    private HttpRequest.Builder withHeaders(HttpRequest.Builder request) {
        headers.forEach((name, value) -> add(request, name, value));
        return request;
    }

    /**
     * Returns the body of a successful response.
     *
     * @throws RunException if the status is not 200
     */
    public String body(HttpResponse<String> response) {
        if (response.statusCode() == OK) {
            return response.body();
        }
        // Servers quote parts of a rejected key, which no redaction would recognise.
        String detail = REJECTED_CREDENTIALS.contains(response.statusCode()) ? "" : excerpt(response.body());
        throw RunException.input(
                "Cannot call %s: the server returned %s%s",
                name(), attempts().status(response), detail.isEmpty() ? "" : ": " + detail);
    }

    /** Returns the start of a text from the server as one redacted line, for messages. */
    public String excerpt(String text) {
        String redacted = redact(text).strip();
        return OneLine.of(redacted.substring(0, Math.min(SHOWN, redacted.length())));
    }

    /** Masks the header values, query values and environment variables of the request in a text from the server. */
    public String redact(String text) {
        return Secrets.mask(text, values(name -> true));
    }

    /** As {@link #redact}, for a result whose data {@link Secrets#maskResult must stay}. */
    public String redactResult(String text) {
        return Secrets.maskResult(text, values(name -> true), values(Secrets::isSecretName));
    }

    /** Masks only the long keys, for a task, which is no error however it begins. */
    public String redactTask(String text) {
        return Secrets.maskResult(text, List.of(), values(Secrets::isSecretName));
    }

    /** Returns the values of the request's headers, query parameters and variables whose names pass a test. */
    private List<String> values(Predicate<String> isWanted) {
        List<Map.Entry<String, String>> named = new ArrayList<>();
        headers.forEach((name, value) -> named.add(Map.entry(
                name,
                VARIABLE.matcher(value)
                        .replaceAll(found -> Matcher.quoteReplacement(variable(found)))
                        .strip()
                        .replaceFirst("^[A-Za-z]+ +", ""))));
        parse(expandedUrl())
                .filter(uri -> uri.getQuery() != null)
                .ifPresent(uri -> Stream.of((uri.getRawQuery() + "&" + uri.getQuery()).split("&"))
                        .map(parameter -> parameter.split("=", 2))
                        .forEach(parts -> named.add(Map.entry(parts[0], parts[parts.length - 1]))));
        VARIABLE.matcher(url + headers.values())
                .results()
                .forEach(found -> named.add(Map.entry(found.group(1), variable(found))));
        return named.stream()
                .filter(value -> isWanted.test(value.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static String variable(MatchResult found) {
        return UserEnvironment.current().variables().getOrDefault(found.group(1), "");
    }

    private RetryingRequest attempts() {
        return new RetryingRequest(name(), timeoutSeconds, retries);
    }

    private String expandedUrl() {
        return VARIABLE.matcher(url).replaceAll(variable -> {
            String value = environment(variable.group(1), "the URL");
            boolean isInQuery = url.lastIndexOf('?', variable.start()) >= 0;
            return Matcher.quoteReplacement(isInQuery ? URLEncoder.encode(value, StandardCharsets.UTF_8) : value);
        });
    }

    /** Expands and sets a header. Error messages omit its value, which may be a secret. */
    private void add(HttpRequest.Builder request, String header, String value) {
        String filled = VARIABLE.matcher(value)
                .replaceAll(match -> Matcher.quoteReplacement(environment(match.group(1), "header " + header)));
        try {
            request.setHeader(header, filled);
        } catch (IllegalArgumentException e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot call %s: the value of header %s can't be sent (look for a line break in the environment variables that it names)"
                            .formatted(name(), header));
        }
    }

    private String environment(String variable, String usedIn) {
        String value = UserEnvironment.current().variables().get(variable);
        if (value == null) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Missing value: environment variable %s (%s of %s; on a cluster, set %s)"
                            .formatted(variable, usedIn, name(), Term.SECRET_CONF.of("spark.executorEnv." + variable)));
        }
        return value;
    }

    private static void checkHeader(String name) {
        boolean sendable = true;
        try {
            HttpRequest.newBuilder().setHeader(name, "");
        } catch (IllegalArgumentException e) {
            sendable = false;
        }
        Check.that(sendable, "headers", name, "must be a valid header name that the HTTP client does not set itself");
    }
}
