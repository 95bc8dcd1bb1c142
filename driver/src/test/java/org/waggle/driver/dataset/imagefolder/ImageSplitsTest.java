package org.waggle.driver.dataset.imagefolder;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageSplitsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        train/a.png, test/b.png                        | TRAIN:, HELD_OUT:
        Train/cat/a.png, val/cat/b.png, test/cat/c.png | TRAIN:cat, HELD_OUT:cat, OTHER_SPLIT:cat
        train/test/a.png, test/train/b.png             | TRAIN:test, HELD_OUT:train
        cat/train/a.png, dog/test/b.png                | TRAIN:cat, HELD_OUT:dog
        data/train/a.png, data/test/b.png              | TRAIN:, HELD_OUT:
        cat/a.png, dog/b.png, test/c.png               | TRAIN:cat, TRAIN:dog, HELD_OUT:
        cat/a.png, dog/b.png, test tube/c.png          | TRAIN:cat, TRAIN:dog, TRAIN:test tube
        train_images/a.png, test_images/b.png, c.png   | TRAIN:, HELD_OUT:, OTHER_SPLIT:
        train_1.png, test_1.png                        | TRAIN:, HELD_OUT:
        train_1.png, test_1.png, preview.png           | TRAIN:, HELD_OUT:, OTHER_SPLIT:
        a_train.png, b_train.png, c_test.png, logo.png | TRAIN:, TRAIN:, HELD_OUT:, OTHER_SPLIT:
        img_1.png, test_1.png, test_2.png              | TRAIN:, HELD_OUT:, HELD_OUT:
        car_1.png, train_1.png, train_2.png            | TRAIN:, TRAIN:, TRAIN:
        test_1.png, test_2.png                         | TRAIN:, TRAIN:
        train_station.png, test.png, a.png             | TRAIN:, TRAIN:, TRAIN:
        images/a.png, 00000/b.png                      | TRAIN:, TRAIN:
        photos/a.png, paintings/b.png                  | TRAIN:photos, TRAIN:paintings
        test.png                                       | TRAIN:
        """)
    void pathsGiveSplitsAndLabels(String paths, String expected) {
        List<String> images = List.of(paths.split(", ", -1));

        ImageSplits splits = new ImageSplits(images);

        assertThat(images.stream().map(name -> splits.use(splits.of(name)) + ":" + splits.label(name)))
                .containsExactly(expected.split(", ", -1));
    }
}
