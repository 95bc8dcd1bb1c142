package org.waggle.service.call;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Umask;
import org.waggle.driver.spark.Release;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.table.TableModel;
import org.waggle.ml.PolicyModel;

/**
 * Answers the calls of the Python package. A request is a JSON object with the package's {@code version}, a
 * {@code call} such as {@code files.read}, its {@code arguments}, the program's {@code umask}, and the handles that it
 * has {@code released} since its last request. Values without a JSON form, such as tables, are attached to the request,
 * and their indices stand for them.
 */
public final class Gateway {
    static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .addModule(new SimpleModule()
                    .addDeserializer(Dataset.class, new Attached<>(Dataset.class))
                    .addDeserializer(PolicyModel.class, new Attached<>(PolicyModel.class)))
            .build();

    private static final Map<String, Function<Caller, Object>> GROUPS = Map.of(
            "code", CodeCalls::new,
            "commands", CommandCalls::new,
            "files", FileCalls::new,
            "jobs", JobCalls::new,
            "models", ModelCalls::new,
            "recipes", RecipeCalls::new,
            "runs", RunCalls::new,
            "tables", TableCalls::new);

    /** A classic program's models outlive its sessions. */
    private static final Handles CLASSIC = new Handles();

    private Gateway() {}

    /** Answers a classic session, with JSON text or with a value that has no JSON form. */
    public static Object call(SparkSession spark, String request, List<Object> attachments) throws Throwable {
        return answer(new Caller(spark, CLASSIC, false), JSON.readTree(request), attachments);
    }

    static Object answer(Caller caller, JsonNode request, List<?> attachments) throws Throwable {
        requireVersion(request.path("version").asText());
        request.path("released").forEach(handle -> caller.handles().release(handle.asText()));
        caller.follow(new Umask(request.path("umask").asInt()));
        String call = request.path("call").asText();
        Object group = Optional.ofNullable(GROUPS.get(call.replaceFirst("\\..*", "")))
                .orElseThrow(() -> unknown(call))
                .apply(caller);
        JsonNode given = request.path("arguments");
        Method method = Stream.of(group.getClass().getDeclaredMethods())
                .filter(each -> call.endsWith("." + each.getName()) && each.getParameterCount() == given.size())
                .findFirst()
                .orElseThrow(() -> unknown(call));
        Object[] arguments = arguments(method.getGenericParameterTypes(), given, attachments);
        try {
            return SparkSessions.within(caller.spark(), () -> invoke(method, group, arguments));
        } catch (CompletionException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    private static Object invoke(Method method, Object group, Object[] arguments) {
        try {
            Object result = method.invoke(group, arguments);
            boolean isAttached =
                    result instanceof Dataset || result instanceof PolicyModel || result instanceof TableModel;
            return isAttached ? result : JSON.writeValueAsString(result);
        } catch (InvocationTargetException e) {
            throw new CompletionException(e.getCause());
        } catch (IllegalAccessException | IOException e) {
            throw new CompletionException(e);
        }
    }

    private static Object[] arguments(Type[] types, JsonNode given, List<?> attachments) throws IOException {
        ObjectReader reader = JSON.reader().withAttribute(Attached.class, attachments);
        Object[] arguments = new Object[types.length];
        for (int i = 0; i < types.length; i++) {
            arguments[i] = reader.forType(JSON.constructType(types[i])).readValue(given.get(i));
        }
        return arguments;
    }

    private static void requireVersion(String version) {
        // A package that was copied without its metadata does not know its version.
        if (!version.isEmpty() && !version.equals(Release.CURRENT.version())) {
            throw RunException.input(
                    "Cannot use the Python package of Waggle %s: Spark has the jars of Waggle %s (install that version of the package)",
                    version, Release.CURRENT.version());
        }
    }

    private static RunException unknown(String call) {
        return RunException.input(
                "Unknown call: %s (install the Python package that was built with Waggle's jars)", call);
    }

    private static final class Attached<T> extends JsonDeserializer<T> {
        private final Class<T> type;

        Attached(Class<T> type) {
            this.type = type;
        }

        @Override
        public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return type.cast(((List<?>) context.getAttribute(Attached.class)).get(parser.getIntValue()));
        }
    }
}
