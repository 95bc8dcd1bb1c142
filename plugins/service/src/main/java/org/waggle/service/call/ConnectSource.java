package org.waggle.service.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SQLContext;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.sources.BaseRelation;
import org.apache.spark.sql.sources.RelationProvider;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.message.PythonWording;
import org.waggle.common.storage.Json;
import org.waggle.common.warning.Warning;
import org.waggle.driver.table.InferenceHints;
import org.waggle.driver.table.TableViews;
import org.waggle.service.run.FailureMessages;
import org.waggle.service.run.Order;

/**
 * Carries {@link Gateway}'s calls over Spark Connect, as a data source: the request is an option, and the reply is
 * metadata in the schema. So a call needs no task slot and no server setting. Tables pass as the session's temporary
 * views.
 */
public final class ConnectSource implements RelationProvider {
    private static final Map<SparkSession, Handles> CLIENTS = Collections.synchronizedMap(new WeakHashMap<>());

    @Override
    public BaseRelation createRelation(SQLContext context, scala.collection.immutable.Map<String, String> options) {
        SparkSession spark = context.sparkSession();
        Caller caller = new Caller(spark, CLIENTS.computeIfAbsent(spark, any -> new Handles()), true);
        UnaryOperator<String> words = options.contains("command") ? Order::inCommand : PythonWording.DEFAULT::of;
        // Spark's client repeats a request whose reply was lost, perhaps while the first is still being answered.
        Callable<String> answer = () -> reply(caller, options.apply("request"), options.apply("views"), words);
        FutureTask<?> once =
                caller.handles().open(options.apply("id"), FutureTask.class, () -> new FutureTask<>(answer));
        once.run();
        try {
            return new Reply(context, (String) once.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        }
    }

    /** Returns JSON with any {@code hints}, and one of {@code json}, {@code view} and {@code error}. */
    private static String reply(Caller caller, String text, String attached, UnaryOperator<String> words) {
        ObjectNode reply = Gateway.JSON.createObjectNode();
        ArrayNode hints = reply.putArray("hints");
        Consumer<Warning> receiver = hint -> hints.add(new Warning(hint.name(), words.apply(hint.message())).line());
        InferenceHints.sentTo(receiver, () -> {
            try {
                JsonNode request = Gateway.JSON.readTree(text);
                List<?> tables = Json.elements(Gateway.JSON.readTree(attached))
                        .map(view -> take(caller.spark(), view.asText()))
                        .toList();
                Object result = Gateway.answer(caller, request, tables);
                if (result instanceof Dataset<?> table) {
                    // It lasts as long as the session, because the client's DataFrames are plans that name it.
                    String view = TableViews.newName();
                    table.createOrReplaceTempView(view);
                    reply.put("view", view);
                } else {
                    reply.put("json", result instanceof String json ? json : "null");
                }
            } catch (Throwable e) {
                reply.put("error", FailureMessages.of(e, words));
            }
        });
        return reply.toString();
    }

    private static Dataset<Row> take(SparkSession spark, String view) {
        Dataset<Row> table = spark.table(view).select("*");
        spark.sessionState().catalog().dropTempView(view);
        return table;
    }

    private static final class Reply extends BaseRelation {
        private final SQLContext context;
        private final String json;

        Reply(SQLContext context, String json) {
            this.context = context;
            this.json = json;
        }

        @Override
        public SQLContext sqlContext() {
            return context;
        }

        @Override
        public StructType schema() {
            return new StructType()
                    .add(
                            "reply",
                            DataTypes.StringType,
                            true,
                            new MetadataBuilder().putString("json", json).build());
        }
    }
}
