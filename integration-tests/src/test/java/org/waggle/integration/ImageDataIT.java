package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Image datasets through the commands. The differential suite compares their rows and pixels with datasets'. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class ImageDataIT {
    private static final String DIGITS = "../recipes/models/digits";

    @TempDir
    private Path folder;

    private String model = "src/test/resources/unconditional";

    private static byte[] png(int color) throws IOException {
        BufferedImage image = new BufferedImage(4, 4, BufferedImage.TYPE_INT_RGB);
        image.setRGB(1, 2, color);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        ImageIO.write(image, "png", file);
        return file.toByteArray();
    }

    private void write(String name, byte[] content) throws IOException {
        Path file = folder.resolve("data").resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }

    private void write(String name, String text) throws IOException {
        write(name, text.getBytes(StandardCharsets.UTF_8));
    }

    private void images(String... names) throws IOException {
        for (String name : names) {
            write(name, png(name.hashCode()));
        }
    }

    private String recipe(String keys) throws IOException {
        return Files.writeString(folder.resolve("recipe.yaml"), """
            models: {policy: {type: from-config, path: %s}}
            task: {path: '%s', %s}
            evaluators: {}
            engine: {lanes: 1, threads-per-lane: 1, shards: 1}
            checkpoints: {every: 1, keep-last: 2}
            phases: [{type: sft, steps: 2, batch-size: 1}]
            """.formatted(model, folder.resolve("data"), keys))
                .toString();
    }

    private Waggle.Outcome check(String keys) throws IOException {
        return Waggle.spark(SharedSpark.MASTER, "check", recipe(keys));
    }

    private String checked(String keys) throws IOException {
        Waggle.Outcome outcome = check(keys);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out() + outcome.err();
    }

    private List<String> trainedRows(String keys) throws IOException {
        RunFiles run = Waggle.trained(recipe(keys), folder.resolve("run"));
        return SharedSpark.session()
                .read()
                .parquet(run.root().resolve("data/train-00000.parquet").toString())
                .collectAsList()
                .stream()
                .map(row -> row.getAs("id") + ": " + row.getAs("prompt"))
                .toList();
    }

    @Test
    void promptsAreCaptionFilesElseClassesAndNeverASplitsName() throws IOException {
        images("train/10_ohwx dog/a.png", "train/cat/b.PNG", "train/c.png", "train/d.png", "test/e.png");
        write("train/10_ohwx dog/a.txt", "\uFEFFohwx dog\r\n");
        write("train/d.png.CAPTION", "d".getBytes(StandardCharsets.UTF_16));

        assertThat(trainedRows("type: image-folder"))
                .containsExactlyInAnyOrder(
                        "train/10_ohwx dog/a.png: ohwx dog", "train/cat/b.PNG: cat", "train/c.png: ", "train/d.png: d");
    }

    @Test
    void aFolderIsDetectedAndItsUnusedFilesAreReported() throws IOException {
        images("images/a.png", "images/b.png", "images/c.png");
        write("captions.csv", "image;caption\na.png;one\nb.png;two\n");
        write("images/a.txt", "other");
        write("images/d.psd", "");

        assertThat(checked(""))
                .contains(
                        "2 rows: 2 to train on, 0 held out",
                        "skipped files: images/c.png (not listed in captions.csv)",
                        "skipped files: images/a.txt (the prompts come from captions.csv)",
                        "skipped files: images/d.psd (not an image in a supported format)",
                        "caption (prompt), image (completion)");
    }

    @Test
    void imagesWithTheSamePromptAreDifferentExamples() throws IOException {
        String row = "{\"prompt\": \"cat\", \"completion\": \"%s\"}\n";
        Base64.Encoder base64 = Base64.getEncoder();
        write("train.jsonl", (row + row).formatted(base64.encodeToString(png(1)), base64.encodeToString(png(2))));
        write("test.jsonl", row.formatted(base64.encodeToString(png(3))));

        assertThat(checked("")).contains("3 rows: 2 to train on, 1 held out");
    }

    @Test
    void noCopyOfAValidationOrTestImageIsTrainedOn() throws IOException {
        images("train/cat/1.png", "train/cat/2.png", "train/cat/3.png", "validation/cat/b.png", "test/cat/c.png");
        write("train/cat/d.png", png("validation/cat/b.png".hashCode()));
        write("train/cat/e.png", png("test/cat/c.png".hashCode()));

        assertThat(checked("")).contains("3 to train on, 1 held out, 2 dropped as held out elsewhere");
    }

    @Test
    void anImageIsNotTrainedOnUnderAnotherCaptionIfItIsHeldOut() throws IOException {
        images("a.png", "b.png");
        write("train.jsonl", "{\"image\": \"a.png\", \"text\": \"a\"}\n{\"image\": \"b.png\", \"text\": \"b\"}\n");
        write("test.jsonl", "{\"image\": \"a.png\", \"text\": \"other\"}\n");

        assertThat(checked("")).contains("1 to train on, 1 held out, 1 dropped as held out elsewhere");
    }

    @Test
    void manyImagesOutsideTheTrainSplitStopTheRun() throws IOException {
        images("train/a.png", "new/1.png", "new/2.png", "new/3.png", "new/4.png", "new/5.png");

        Waggle.Outcome refused = check("");

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("5 images are not read, such as new/1.png");
    }

    @Test
    void anArchiveBesideImagesStopsTheRunUntilItIsUnpacked() throws IOException {
        images("cats/a.png", "cats/b.png");
        write("dogs.zip", "PK");

        Waggle.Outcome refused = check("");

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("archives that may hold images are not read:", "dogs.zip");

        images("dogs/c.png");
        assertThat(checked("")).contains("3 rows");
    }

    @Test
    void aMissingFirstImageIsOneInvalidRow() throws IOException {
        write("train.jsonl", "{\"image\": \"a.png\", \"text\": \"a\"}\n{\"image\": \"b.png\", \"text\": \"b\"}\n");
        assertThat(check("").err()).contains("do not exist, such as", "data/a.png");

        images("b.png");
        assertThat(checked("invalid: drop"))
                .contains("1 to train on, 0 held out, 1 dropped as invalid", "data/a.png", "image files: b.png");
    }

    @Test
    void onlyAModelThatReadsPromptsGetsHintsAboutThem() throws IOException {
        images("a.png", "b.png");
        write("metadata.json", "{\"a\": {\"caption\": \"1\"}, \"b\": {\"caption\": \"2\"}}");
        assertThat(checked("")).doesNotContain("trains on empty prompts", "is not read");

        model = DIGITS;
        Waggle.Outcome refused = check("");
        assertThat(refused.err()).contains("Cannot start the run", "trains on empty prompts", "; 2 rows");
        assertThat(refused.out() + refused.err()).contains("metadata.json is not read");
        assertThat(checked("columns: {prompt: '', completion: image}")).doesNotContain("trains on empty prompts");
    }

    @Test
    void everyRowIsValidatedBeforeTheFirstStep() throws IOException {
        model = DIGITS;
        images("good.png", "long.png");
        write("corrupt.png", "<html>Not found</html>");
        write("metadata.jsonl", """
            {"file_name": "good.png", "text": "1", "label": 0}
            {"file_name": "long.png", "text": "%s"}
            {"file_name": "missing.png", "text": "1"}
            {"file_name": "corrupt.png", "text": "1"}
            """.formatted("word ".repeat(100)));

        Waggle.Outcome refused = check("type: image-folder");

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("Invalid row: ", "metadata.jsonl line ", "task.invalid=drop");
        assertThat(checked("type: image-folder, invalid: drop"))
                .contains("4 rows: 1 to train on, 0 held out, 3 dropped as invalid")
                .contains("the text encoder's limit", "missing.png", "unknown format");
    }

    @Test
    void theFolderOfALaterPhaseIsValidatedBeforeTheFirstStep() throws IOException {
        images("first/a.png");
        write("later/b.png", "");
        String phases = "phases=[{type: sft, steps: 1}, {type: sft, name: later, steps: 1, task: '%s'}]"
                .formatted(folder.resolve("data/later"));
        String first = "task.path=" + folder.resolve("data/first");
        String run = folder.resolve("run").toString();

        Waggle.Outcome outcome =
                Waggle.spark(SharedSpark.MASTER, "train", recipe(""), "--set", first, "--set", phases, "--run", run);

        assertThat(outcome.code()).isEqualTo(2);
        assertThat(outcome.err()).contains("Invalid row: ", "later/b.png");
        assertThat(outcome.out()).doesNotContain("step 1");
    }

    @Test
    void aValidationSplitGivesTheDenoisingLoss() throws IOException {
        model = DIGITS;
        images("train/1/a.png", "validation/2/b.png");

        RunFiles run = Waggle.trained(recipe(""), folder.resolve("run"));

        assertThat(run.metrics().get(1).numbers())
                .containsKey("eval/loss")
                .doesNotContainKeys("eval/skipped", "eval/mean_token_accuracy");
    }

    @Test
    void aStoredRunWithoutASnapshotResumesOnItsOwnListing() throws IOException {
        model = DIGITS;
        images("1/a.png");
        RunFiles run = Waggle.trained(recipe("type: image-folder"), folder.resolve("run"));
        byte[] expected = run.denoiser(2);
        run.deleteCheckpoint(2);
        Path recipe = run.root().resolve("recipe.yaml");
        String task = "task: {type: image-folder, path: '%s', prompt-key: text, held-out: 0.05}\n"
                .formatted(folder.resolve("data"));
        Files.writeString(recipe, Files.readString(recipe).replaceFirst("(?m)^task:.*\n( .*\n)*", task));
        Files.delete(run.root().resolve("data/manifest.json"));

        Waggle.Outcome outcome =
                Waggle.spark(SharedSpark.MASTER, "train", "--resume", run.root().toString());

        assertThat(outcome.out()).as(outcome.err()).contains("resuming after step 1");
        assertThat(run.denoiser(2)).isEqualTo(expected);
        assertThat(run.root().resolve("data/manifest.json")).doesNotExist();
    }

    @Test
    void aColumnThatSeemsToMarkTestImagesStopsTheRun() throws IOException {
        images("a.png", "b.png", "c.png");
        write("metadata.csv", "file_name,text,stage\na.png,one,train\nb.png,two,train\nc.png,three,test\n");

        assertThat(refused()).contains("column stage seems to mark splits");

        write("metadata.csv", "file_name,text,split\na.png,one,train\nb.png,two,train\nc.png,three,test\n");
        assertThat(checked("")).contains("3 rows: 2 to train on, 1 held out");
    }

    @Test
    void unreadConfigurationsAndShardsOfImagesStopTheRun() throws IOException {
        String row = "{\"prompt\": \"cat\", \"completion\": \"%s\"}\n";
        write("cats/train.jsonl", row.formatted(Base64.getEncoder().encodeToString(png(1))));
        write("dogs/train.jsonl", row.formatted(Base64.getEncoder().encodeToString(png(2))));
        write(
                "README.md",
                "---\nconfigs: [{config_name: cats, data_dir: cats}, {config_name: dogs, data_dir: dogs}]\n---\n");
        assertThat(refused()).contains("configurations that are not read: dogs");

        Files.delete(folder.resolve("data/README.md"));
        Files.move(folder.resolve("data/dogs/train.jsonl"), folder.resolve("data/cats/more.jsonl"));
        assertThat(refused()).contains("are not read: cats/more.jsonl");
    }

    private String refused() throws IOException {
        Waggle.Outcome outcome = check("");
        assertThat(outcome.code()).as(outcome.out() + outcome.err()).isNotZero();
        return outcome.out() + outcome.err();
    }
}
