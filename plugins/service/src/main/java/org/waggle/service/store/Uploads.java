package org.waggle.service.store;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.PrivateFolder;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.UserEnvironment;

/**
 * The folders on the driver's disk that clients send code and data to. A run keeps a copy of its own, since that disk
 * may not last, and since {@link UploadRoom} deletes old uploads.
 */
public final class Uploads {
    /** Held while uploads are deleted or put back. */
    static final Object LOCK = new Object();

    private static final String FOLDER = PrivateFolder.UPLOADS.prefix();
    private static final String ORIGIN = ".origin";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(FOLDER) + "/([0-9a-f-]{36})/");

    private Uploads() {}

    /** Returns the folder that has all uploads. */
    public static File root() {
        return UserEnvironment.current().file(FOLDER);
    }

    /** Returns the names of the uploads whose files are mentioned in some texts. */
    public static Stream<String> namedIn(List<String> texts) {
        return NAME.matcher(String.join("\n", texts))
                .results()
                .map(match -> match.group(1))
                .distinct();
    }

    /** Returns the names of the uploads that a run has a copy of. */
    public static Stream<String> ofRun(Storage storage, Path run) {
        return storage.list(new Path(run, FOLDER)).stream()
                .map(copy -> copy.getPath().getName());
    }

    /** Copies the uploads that a recipe's overrides name into the run's folder, unless it has them. */
    public static void store(Storage storage, Path run, List<String> overrides) {
        namedIn(overrides).forEach(name -> {
            Path copy = new Path(run, FOLDER + "/" + name);
            String origin = "file:" + new File(root(), name);
            if (!storage.exists(new Path(copy, ORIGIN))) {
                storage.delete(copy);
                storage.copy(new Path(origin), copy);
                storage.replace(new Path(copy, ORIGIN), origin.getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    /** Puts a run's uploads back where its recipe names them, if they are gone. Several runs may share one. */
    public static void restore(Storage storage, Path run) {
        for (FileStatus copy : storage.list(new Path(run, FOLDER))) {
            Path note = new Path(copy.getPath(), ORIGIN);
            if (storage.exists(note)) {
                putBack(storage, copy.getPath(), new Path(new String(storage.read(note), StandardCharsets.UTF_8)));
            }
        }
    }

    /** It copies to a draft, since a full disk must not leave half an upload under its name. */
    private static void putBack(Storage storage, Path copy, Path origin) {
        synchronized (LOCK) {
            if (!storage.exists(origin)) {
                Path draft = origin.suffix(".draft");
                storage.delete(draft);
                storage.copy(copy, draft);
                storage.delete(new Path(draft, ORIGIN));
                Storage.writing(origin, () -> storage.fileSystem(origin).rename(draft, origin));
            }
        }
    }
}
