package org.waggle.ml;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.spark.ml.Estimator;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.param.StringArrayParam;
import org.apache.spark.ml.util.DefaultParamsWritable;
import org.apache.spark.ml.util.Identifiable$;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.ml.util.MLWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.storage.Json;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.Versions;
import org.waggle.driver.table.ResultSchemas;
import org.waggle.driver.table.RowSampling;
import org.waggle.driver.table.TableModel;
import org.waggle.driver.table.TableTraining;
import org.waggle.driver.table.TrainedColumns;
import org.waggle.driver.table.TypedPredictions;
import org.waggle.executor.model.RunFolders;

/**
 * Trains a language model on a DataFrame, using a named method or a recipe.
 *
 * <pre>{@code
 * PolicyModel model = new PolicyTrainer()
 *         .setModel("SmolLM2-135M-Instruct").setReward("math").setMethod("grpo")
 *         .setSettings("phases.grpo.steps=20")
 *         .fit(spark.table("questions"));
 * }</pre>
 */
public final class PolicyTrainer extends Estimator<PolicyModel> implements DefaultParamsWritable {
    private static final long serialVersionUID = 1;

    private final String uid;
    private final Param<String> recipe;
    private final Param<String> model;
    private final Param<String> reward;
    private final Param<String> method;
    private final StringArrayParam settings;
    private final Param<String> run;
    private final Param<String> inputCol;
    private final Param<String> labelCol;
    private final Param<String> instruction;
    private final Param<String> outputCol;

    /**
     * Shared with copies, so that the fits of a parallel CrossValidator take turns. They would otherwise choose the
     * same free folder, and each run plans with all of the cluster's memory.
     */
    private Lock turn = new ReentrantLock();

    /** Creates a trainer with a random uid and default params. */
    public PolicyTrainer() {
        this(Identifiable$.MODULE$.randomUID("policyTrainer"));
    }

    /** Creates a trainer with the given Spark ML uid. */
    public PolicyTrainer(String uid) {
        Versions.requireSupported();
        this.uid = uid;
        recipe = text("recipe", "a recipe in YAML, without a task; {} for none");
        model = text("model", "a run, or the folder of a model in Hugging Face layout; empty if the recipe names one");
        reward = text("reward", "a reward, such as math; empty if the recipe has some");
        method = text("method", "what waggle methods lists, such as grpo; empty if the recipe has phases");
        settings = new StringArrayParam(this, "settings", "values of the recipe, such as phases.grpo.steps=20");
        run = text("run", "folder of the run, which executors see; a number is added if it holds one");
        inputCol = text("inputCol", "column of prompts, for training and for the fitted model; empty to infer it");
        labelCol = text("labelCol", "column of labels, whose type the fitted model's predictions have");
        instruction = text("instruction", "system message for every prompt, which the fitted model keeps");
        outputCol = text("outputCol", "name of the column that the fitted model adds");
        setDefault(inputCol, "");
        setDefault(labelCol, "");
        setDefault(instruction, "");
        setDefault(outputCol, PolicyModel.DEFAULT_OUTPUT);
        setDefault(recipe, "{}");
        setDefault(model, "");
        setDefault(reward, "");
        setDefault(method, "");
        setDefault(settings, new String[0]);
        setDefault(run, "runs/" + uid);
    }

    private Param<String> text(String name, String doc) {
        return StringParams.of(this, name, doc);
    }

    /** Returns a reader for trainers saved by {@link #write}. */
    public static MLReader<PolicyTrainer> read() {
        return new ParamsReader<>();
    }

    @Override
    public MLWriter write() {
        return new ParamsWriter(this);
    }

    /** Loads a trainer saved by {@code save}. */
    public static PolicyTrainer load(String path) {
        return read().load(path);
    }

    @Override
    public String uid() {
        return uid;
    }

    /** A recipe in YAML, without a task. */
    public Param<String> recipe() {
        return recipe;
    }

    /** The initial model, such as a run or a folder in Hugging Face layout. */
    public Param<String> model() {
        return model;
    }

    /** Name of the reward, such as {@code math}. */
    public Param<String> reward() {
        return reward;
    }

    /** Name of the training method, such as {@code grpo}. */
    public Param<String> method() {
        return method;
    }

    /** Recipe overrides, such as {@code phases.grpo.steps=20}. */
    public StringArrayParam settings() {
        return settings;
    }

    /** The run's output folder. */
    public Param<String> run() {
        return run;
    }

    /** Column of prompts, for training and for the fitted model; empty to infer it. */
    public Param<String> inputCol() {
        return inputCol;
    }

    /**
     * Column of labels, which the model learns to write and whose type its predictions have. If it is empty, SFT with
     * an {@link #inputCol} takes a column named {@code label} where the table has no other reply.
     */
    public Param<String> labelCol() {
        return labelCol;
    }

    /** A system message for every prompt, which the fitted model keeps. */
    public Param<String> instruction() {
        return instruction;
    }

    /** Name of the column that the fitted model adds. */
    public Param<String> outputCol() {
        return outputCol;
    }

    /** Sets {@link #inputCol}. */
    public PolicyTrainer setInputCol(String value) {
        set(inputCol, value);
        return this;
    }

    /** Sets {@link #labelCol}. */
    public PolicyTrainer setLabelCol(String value) {
        set(labelCol, value);
        return this;
    }

    /** Sets {@link #instruction}. */
    public PolicyTrainer setInstruction(String value) {
        set(instruction, value);
        return this;
    }

    /** Sets {@link #outputCol}. */
    public PolicyTrainer setOutputCol(String value) {
        set(outputCol, value);
        return this;
    }

    /** Sets {@link #recipe}. */
    public PolicyTrainer setRecipe(String value) {
        set(recipe, value);
        return this;
    }

    /** Sets {@link #model}. */
    public PolicyTrainer setModel(String value) {
        set(model, value);
        return this;
    }

    /** Sets {@link #reward}. */
    public PolicyTrainer setReward(String value) {
        set(reward, value);
        return this;
    }

    /** Sets {@link #method}. */
    public PolicyTrainer setMethod(String value) {
        set(method, value);
        return this;
    }

    /** Sets {@link #settings}. */
    public PolicyTrainer setSettings(String... values) {
        set(settings, values);
        return this;
    }

    /** Sets {@link #run}. */
    public PolicyTrainer setRun(String value) {
        set(run, value);
        return this;
    }

    /**
     * Runs training to completion, logging its progress. Fits of this trainer and its copies run one at a time.
     *
     * @param table training data; column roles are inferred as for a dataset file
     * @throws org.waggle.common.failure.RunException if the recipe can't be run on it
     */
    @Override
    public PolicyModel fit(Dataset<?> table) {
        transformSchema(table.schema());
        String folder = train(table.toDF());
        TableModel trained = TableModel.open(table.sparkSession(), folder);
        RunFolders runs = new RunFolders(HadoopSettings.storage(table.sparkSession()));
        return new PolicyModel()
                .setSource(folder)
                .setEnvironment(EnvironmentSpec.typeOfRun(runs, folder).isPresent() ? folder : "")
                .fittedOn(TrainedColumns.prompt(trained))
                .setOutputCol(getOrDefault(outputCol))
                .setParent(this);
    }

    /** Trains in a free folder, and returns it. */
    private String train(Dataset<Row> table) {
        turn.lock();
        try (PrintStream log = new PrintStream(new Log(), true, StandardCharsets.UTF_8)) {
            String folder = TableTraining.free(table.sparkSession(), getOrDefault(run));
            new TableTraining(getOrDefault(recipe), overrides(), folder).fit(table, log);
            return folder;
        } finally {
            turn.unlock();
        }
    }

    private List<String> overrides() {
        List<String> overrides = new ArrayList<>();
        String source = getOrDefault(model);
        add(overrides, "models.policy.path=\"%s\"", source);
        add(overrides, "rewards=%s", getOrDefault(reward));
        add(overrides, "phases=[{type: %s}]", getOrDefault(method));
        addText(overrides, "task.input-col", getOrDefault(inputCol));
        addText(overrides, "task.label-col", getOrDefault(labelCol));
        addText(overrides, "models.policy.prompts.system", getOrDefault(instruction));
        overrides.addAll(Arrays.asList(getOrDefault(settings)));
        return overrides;
    }

    private static void addText(List<String> overrides, String key, String value) {
        add(overrides, key + "=%s", value.isEmpty() ? "" : Json.tree(value).toString());
    }

    private static void add(List<String> overrides, String override, String value) {
        if (!value.isEmpty()) {
            overrides.add(override.formatted(value));
        }
    }

    /** Forwards a run's console output to the Spark ML logger, line by line. */
    private final class Log extends OutputStream {
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        @Override
        public void write(int octet) {
            if (octet != '\n') {
                line.write(octet);
                return;
            }
            log().info(line.toString(StandardCharsets.UTF_8));
            line.reset();
        }
    }

    @Override
    public StructType transformSchema(StructType schema) {
        String output = getOrDefault(outputCol);
        StructType texts = getOrDefault(inputCol).isEmpty()
                ? schema.add(output, DataTypes.StringType).add(output + TableModel.REASON, DataTypes.StringType)
                : ResultSchemas.answered(schema, getOrDefault(inputCol), output, RowSampling.one(0));
        return new TableTraining(getOrDefault(recipe), overrides(), getOrDefault(run))
                .labelType(SparkSession.active(), schema, getOrDefault(labelCol))
                .map(type -> new TypedPredictions(type).schema(texts, output))
                .orElse(texts);
    }

    @Override
    public PolicyTrainer copy(ParamMap extra) {
        PolicyTrainer copy = defaultCopy(extra);
        copy.turn = turn;
        return copy;
    }
}
