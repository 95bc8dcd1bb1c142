package org.waggle.flow.image;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Base64;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.storage.ModelHost;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.vision.image.ImageCodecs;

/** Reads the image that a dataset's value holds or names. */
public final class ImageSources {
    private static final int SHOWN = 200;

    /**
     * Storage for local files. It skips Hadoop's default configuration, which takes longer to load than a small image
     * takes to decode.
     */
    private static final Storage LOCAL = new Storage(new Configuration(false));

    private ImageSources() {}

    /**
     * Reads an image.
     *
     * @param value Base64, as a binary column becomes; a data URI; a path or Hadoop URI; or a point as a JSON list
     * @throws RunException if it cannot be read
     */
    public static Image read(String value) {
        String text = value.strip();
        if (text.startsWith("[")) {
            return point(text);
        }
        // Base64 has neither a dot nor a colon.
        if (text.startsWith("data:") || (text.indexOf('.') < 0 && text.indexOf(':') < 0)) {
            return ImageFiles.decode(bytes(text.substring(text.indexOf(',') + 1)));
        }
        byte[] file;
        try {
            Storage storage =
                    text.startsWith("file:") ? LOCAL : ModelHost.find().storage();
            file = storage.read(storage.qualified(text), ImageCodecs.MAX_BYTES + 1);
        } catch (RunException e) {
            throw RunException.input("%s", Term.edited(e.marked(), "%.1000s"::formatted));
        }
        try {
            return ImageFiles.decode(file);
        } catch (RunException e) {
            throw RunException.input("%.1000s, in %." + SHOWN + "s", Term.plain(e.marked()), text);
        }
    }

    /**
     * Reads the image in a problem's completion column.
     *
     * @param user the component that needs the image, for the error message
     */
    public static Image of(Problem problem, String user) {
        String value = problem.extra().get(RowTask.COMPLETION);
        if (value == null) {
            throw RunException.input(
                    "Missing value: image%s (%s needs one; map its column to completion in task.columns)",
                    Term.OF_PROBLEM.of(problem.id()), user);
        }
        return read(value);
    }

    private static byte[] bytes(String base64) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw RunException.input("Invalid image: %.40s (must be binary, Base64 or the path of a file)", base64);
        }
    }

    private static Image point(String text) {
        JsonNode list = Json.tryParse(text).orElseThrow(() -> invalidPoint(text));
        float[] values = new float[list.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = list.get(i).isNumber() ? list.get(i).floatValue() : Float.NaN;
        }
        if (IntStream.range(0, values.length).allMatch(i -> Float.isFinite(values[i]))) {
            return Image.point(values);
        }
        throw invalidPoint(text);
    }

    private static RunException invalidPoint(String text) {
        return RunException.input("Invalid point: %.80s (must be a list of finite numbers)", text);
    }
}
