package org.waggle.executor.engine.loaded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.waggle.common.failure.RunException;

/**
 * A file's state when it was memory-mapped. A mapping survives the file's deletion or replacement, but reflects
 * in-place writes.
 *
 * @param inode distinguishes the file from a later file at the same path
 */
record MappedFileStamp(Path file, String inode, FileTime modified) {

    /** Returns a file's current state, or empty if the file is gone. */
    static Optional<MappedFileStamp> of(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return Optional.of(
                    new MappedFileStamp(file, String.valueOf(attributes.fileKey()), attributes.lastModifiedTime()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Fails if the file was modified in place since it was mapped, which would change the weights or crash the process.
     */
    void requireUnchanged() {
        if (of(file).filter(now -> now.inode.equals(inode) && !now.modified.equals(modified))
                .isPresent()) {
            throw RunException.input(
                    "Cannot use %s: it was modified while the model was loaded (restore it and resume, or load the model again; save new weights to another folder)",
                    file);
        }
    }
}
