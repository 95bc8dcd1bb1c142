package org.waggle.executor.prompt.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.arrow.TrainingItemCodec;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Pick;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.FloatBytes;
import org.waggle.common.weights.SafetensorsWriter;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.Examples;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.learn.gradient.BehaviourPolicy;
import org.waggle.executor.learn.gradient.DemonstrationWorker;
import org.waggle.executor.learn.gradient.GradientNorms;
import org.waggle.executor.learn.gradient.GradientWorker;
import org.waggle.executor.learn.gradient.ItemMaker;
import org.waggle.executor.learn.gradient.ItemWorker;
import org.waggle.executor.learn.gradient.PreferenceWorker;
import org.waggle.executor.learn.gradient.ReferenceLogRatios;
import org.waggle.executor.learn.gradient.UnpairedWorker;
import org.waggle.executor.learn.objective.CrossEntropy;
import org.waggle.executor.learn.objective.Dpo;
import org.waggle.executor.learn.objective.Kto;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.policy.ImageTower;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.model.storage.StoredWeights;
import org.waggle.executor.rollout.RolloutRequest;
import org.waggle.executor.rollout.RolloutWorker;
import org.waggle.executor.rollout.SingleTurns;
import org.waggle.executor.rollout.sampler.PlainSampler;

@ExtendWith(TinyVision.Installed.class)
class ShownImagesTest {
    private static final TextShape SHAPE = new LlamaConfig(100, 8, 8, 1, 2, 2, 4, 256, 10_000, 1e-5, false).shape();
    private static final Guarded<Task> TASK = Guarded.of(new Pictures(), 600);
    private static final Seed SEED = new Seed(0);

    @TempDir
    private Path folder;

    private final ImageReader reader = new ImageReader(SHAPE);
    private final ImageReader other = new ImageReader(SHAPE);

    /** One question about three images. */
    private record Pictures() implements Task {
        @Override
        public long size(Split split) {
            return 3;
        }

        @Override
        public Problem problem(Seed seed, Split split, long index) {
            return TinyVision.problem("What?", List.of("ab", "cd", "ef").get((int) index));
        }

        @Override
        public Preference preference(Problem problem, Seed seed) {
            return new Preference("yes", "no", 1);
        }

        @Override
        public LabelledReply labelledReply(Problem problem, Seed seed) {
            return new LabelledReply("yes", new double[] {1});
        }
    }

    @BeforeEach
    void forgetTheEncodedImages() {
        TinyVision.ENCODED.set(0);
    }

    /** Stores a tower that multiplies by a factor, and opens a policy on it. */
    private OpenPolicy opened(ImageReader policy, String tensor, float factor, Map<String, String> files) {
        org.apache.hadoop.fs.Path own =
                new org.apache.hadoop.fs.Path(folder.resolve("times-" + factor).toUri());
        Configuration hadoop = new Configuration(false);
        List<TensorSpec> tensors = List.of(new TensorSpec(tensor, Dtype.F32, TinyVision.HIDDEN));
        try (SafetensorsWriter writer =
                SafetensorsWriter.create(new Storage(hadoop), own, WeightFiles.MODEL, tensors)) {
            writer.write(FloatBytes.of(new float[] {factor, 0}));
            writer.finish();
        }
        ModelSpec spec =
                new ModelSpec("m", SHAPE, files, new PromptRecipe.Chat("", Map.of()), new AdapterRecipe.None());
        StoredWeights base =
                new StoredWeights(new SerializableStorage(hadoop), own + "/" + WeightFiles.MODEL, List.of());
        return new OpenPolicy(spec, policy, TokenizerCache.prompts(spec), Optional.empty())
                .with(new ImageTower(spec, base, ComputeSettings.cpu(1, 8)));
    }

    private OpenPolicy policy() {
        return opened(reader, TinyVision.STORED, 1, TinyVision.files());
    }

    private static List<Group> sampled(OpenPolicy policy, int samples) {
        SingleTurns sampler = new SingleTurns(new Guarded<>("sampler", new PlainSampler(Examples.SAMPLING), 600));
        return new RolloutWorker(
                        TASK, Split.TRAIN, sampler, SEED, SEED, SlotPlanner.fixed(2), RolloutWorker.ALL_TOKENS, null)
                .run(
                        policy,
                        0,
                        IntStream.range(0, 3)
                                .mapToObj(i -> new RolloutRequest(new GroupId(1, 0, i), i, 0, samples, 0))
                                .toList());
    }

    /** Returns the items of all problems, as they arrive from a shuffle. */
    private static List<TrainingItem> items(ItemMaker maker, OpenPolicy policy) {
        return TrainingItemCodec.decode(TrainingItemCodec.encode(maker.joined(IntStream.range(0, 3)
                .mapToObj(i -> maker.item(policy.prompts(), new GroupId(1, 0, i), i))
                .toList())));
    }

    private static GradientWorker worker(Objective objective, int microBatchTokens) {
        return new GradientWorker(
                Guarded.of("objective", objective, "phase", 600),
                new BatchTotals(3, 3, 12, 1),
                1,
                microBatchTokens,
                GradientWorker.Ratios.SUPERVISED,
                null);
    }

    @Test
    void aGroupsImageIsEncodedOnceForSamplingAndScoring() {
        OpenPolicy policy = policy();

        List<Group> groups = sampled(policy, 4);
        assertThat(reader.passes).containsExactly("ab", "ab", "cd", "cd", "ef", "ef");
        assertThat(reader.mostShown).isEqualTo(1);

        reader.passes.clear();
        new ReferenceLogRatios(1000).noted(policy, groups);
        new GradientNorms(1000).noted(policy, groups);
        assertThat(reader.passes).containsExactly("abcdef", "abcdef");
        assertThat(reader.shown).isEmpty();
        assertThat(TinyVision.ENCODED).hasValue(3);
    }

    @Test
    void selectedCompletionsCarryOneCopyOfTheirImage() {
        Group group = sampled(policy(), 2).get(1);
        ScoredGroup scored = new ScoredGroup(group, Map.of(), new double[2]);
        AdvantageEstimator zero = any -> new float[2][1];
        List<Pick> picks = IntStream.range(0, 2)
                .mapToObj(sample -> new Pick(group.id(), new int[] {sample}, 1, 1))
                .toList();

        List<TrainingItem> items = new ItemWorker(
                        List.of(new Guarded<>("zero", zero, 600)), new BehaviourPolicy.Recorded())
                .items(scored, picks, new float[2][1]);

        for (List<TrainingItem> own : List.of(items, TrainingItemCodec.decode(TrainingItemCodec.encode(items)))) {
            List<TrainingSequence> sequences =
                    own.stream().map(item -> item.sequences().get(0)).toList();
            assertThat(sequences).allMatch(sequence -> sequence.attachments().size() == 1);
            assertThat(SequenceImages.of(sequences)).containsExactly("cd".getBytes(ISO_8859_1));
        }
    }

    @Test
    void aMicroBatchIsShownOnlyItsOwnImages() {
        OpenPolicy policy = policy();

        worker(new CrossEntropy(), 40)
                .evaluate(items(new DemonstrationWorker(TASK, SEED, SHAPE), policy), policy, null);

        assertThat(reader.passes).containsExactly("abcd", "ef");
        assertThat(reader.mostShown).isEqualTo(2);
    }

    @Test
    void aReferenceEmbedsThePolicysImagesWithItsOwnTower() {
        OpenPolicy policy = policy();
        Map<String, String> files = new TreeMap<>(TinyVision.files());
        files.put(ImageProcessor.IMAGE_FILE, "{\"size\": 7}");
        OpenPolicy reference = opened(other, TinyVision.STORED, 0.5f, files).readingTokensOf(policy.spec());

        worker(new Dpo(0.1), 1000).evaluate(items(new PreferenceWorker(TASK, SEED, 256), policy), policy, reference);

        assertThat(reader.passes).containsExactly("abcdef");
        // Half the codes of these letters, rounded down, are those of these digits.
        assertThat(other.passes).containsExactly("011223");
    }

    @Test
    void aMismatchedCompletionKeepsTheImageOfItsPrompt() {
        OpenPolicy policy = policy();
        Kto kto = new Kto(0.1, 1, 1, false, true, 3);

        TrainingItem item =
                items(new UnpairedWorker(TASK, SEED, 256, kto), policy).get(0);

        assertThat(item.sequences())
                .extracting(sequence ->
                        new String(SequenceImages.of(List.of(sequence)).get(0), ISO_8859_1))
                .containsExactly("ab", "ab", "cd", "cd", "ef", "ef");
    }

    @Test
    void aFolderWithoutTheTowerIsReportedAtTheFirstImage() {
        OpenPolicy policy = opened(reader, "other.weight", 1, TinyVision.files());

        assertThatThrownBy(() -> sampled(policy, 1))
                .hasMessageContaining("Cannot load the vision tower: ")
                .hasMessageContaining("has no model.visual.weight");
    }
}
