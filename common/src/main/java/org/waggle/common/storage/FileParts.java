package org.waggle.common.storage;

import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;

/**
 * Appends to a file where files can only be replaced. The file itself is the first part of the content. Each later part
 * is a file {@code _NAME.parts/OFFSET}, so that a reader finds the next part from the bytes that it has read.
 *
 * <p>New bytes are merged with the last part until the part before them is over {@code ratio} times as long. So n
 * appends leave O(log n) parts and write O(n log n) bytes, and the file lacks less than 1 / ratio of the content. One
 * write makes an append visible. Parts that a kill leaves behind begin inside another one, where no reader looks.
 */
final class FileParts {
    /** A reader that the writer overtakes this often returns the beginning of the content. */
    private static final int READ_ATTEMPTS = 5;

    private final Storage storage;
    private final Path path;
    private final double ratio;
    private final Content content = new Content();
    private List<Part> parts;

    private record Part(int from, int length) {}

    private static final class Content extends ByteArrayOutputStream {
        byte[] from(int offset) {
            return Arrays.copyOfRange(buf, offset, count);
        }
    }

    /**
     * Continues a file.
     *
     * @param stored what the file holds; it has no further parts
     * @param ratio above 1; infinity rewrites the file at every append
     */
    FileParts(Storage storage, Path path, byte[] stored, double ratio) {
        this.storage = storage;
        this.path = path;
        this.ratio = ratio;
        content.writeBytes(stored);
        parts = List.of(new Part(0, stored.length));
    }

    /** Stores more bytes. If that fails, the next call stores them too. */
    void append(byte[] bytes) {
        content.writeBytes(bytes);
        if (content.size() == offset(parts.size())) {
            return;
        }
        int kept = parts.size();
        while (kept > 0 && parts.get(kept - 1).length() <= ratio * (content.size() - offset(kept))) {
            kept--;
        }
        // A driver that has been replaced writes on until it notices.
        storeAfter(parts.subList(0, kept).stream().allMatch(this::isIntact) ? kept : 0);
    }

    /** Leaves the whole content in the file itself, unless another driver has taken the file over. */
    void merge() {
        int end = offset(parts.size());
        if (!parts.stream().allMatch(this::isIntact) || (end > 0 && storage.exists(file(path, end)))) {
            return;
        }
        if (parts.size() > 1) {
            storeAfter(0);
        }
        storage.delete(folder(path));
    }

    private int offset(int part) {
        return parts.subList(0, part).stream().mapToInt(Part::length).sum();
    }

    private boolean isIntact(Part part) {
        return storage.length(file(path, part.from())) == part.length();
    }

    private void storeAfter(int kept) {
        int from = offset(kept);
        storage.replace(file(path, from), content.from(from));
        List<Part> before = parts;
        parts = new ArrayList<>(before.subList(0, kept));
        parts.add(new Part(from, content.size() - from));
        IntStream.range(kept + 1, before.size())
                .forEach(part -> storage.delete(file(path, before.get(part).from())));
    }

    /** Returns the content of a file that exists, with any further parts. It may be growing. */
    static byte[] read(Storage storage, Path path) {
        for (int attempt = 1; ; attempt++) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            List<Part> read = new ArrayList<>();
            for (byte[] next = storage.read(path); next.length > 0; next = part(storage, file(path, all.size()))) {
                read.add(new Part(all.size(), next.length));
                all.writeBytes(next);
            }
            // A part that has grown meanwhile has taken in later ones, which may have been missed.
            if (attempt == READ_ATTEMPTS
                    || read.stream().noneMatch(part -> storage.length(file(path, part.from())) > part.length())) {
                return all.toByteArray();
            }
        }
    }

    private static byte[] part(Storage storage, Path file) {
        return Storage.reading(file, () -> {
            try (InputStream in = storage.fileSystem(file).open(file)) {
                return in.readAllBytes();
            } catch (FileNotFoundException e) {
                return new byte[0];
            }
        });
    }

    /** Creates or replaces a file and its parts. A kill leaves either the old content or the new. */
    static void replace(Storage storage, Path path, byte[] bytes) {
        if (!storage.list(folder(path)).isEmpty()) {
            if (storage.exists(path)) {
                storage.replace(path, read(storage, path));
            }
            storage.delete(folder(path));
        }
        storage.replace(path, bytes);
    }

    /** Spark and Hadoop skip a name that starts with an underscore. */
    private static Path folder(Path path) {
        return new Path(path.getParent(), "_" + path.getName() + ".parts");
    }

    private static Path file(Path path, int offset) {
        return offset == 0 ? path : new Path(folder(path), Integer.toString(offset));
    }
}
