package org.waggle.driver.dataset.layout;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.GlobExpander;
import org.apache.hadoop.fs.GlobFilter;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.security.AccessControlException;

/** Expands glob patterns. It replaces {@link FileSystem#globStatus}, which fails on names that contain a colon. */
public record FilePattern(FileSystem files) {
    /** Returns the files and folders that match the pattern, if any. */
    public List<FileStatus> fitting(Path pattern) throws IOException {
        List<FileStatus> fitting = new ArrayList<>();
        for (String each : GlobExpander.expand(pattern.toUri().getPath())) {
            List<FileStatus> found = List.of(
                    folder(new Path(files.getUri().getScheme(), files.getUri().getAuthority(), "/")));
            String[] names = each.replaceFirst("^/+", "").split("/+");
            for (int i = 0; i < names.length; i++) {
                found = inside(found, names[i], i == names.length - 1);
            }
            fitting.addAll(found);
        }
        return fitting;
    }

    /** Returns the status of a literal path, or an empty list if it is missing or inaccessible. */
    public List<FileStatus> existing(Path path) throws IOException {
        try {
            return List.of(files.getFileStatus(path));
        } catch (FileNotFoundException | AccessControlException e) {
            return List.of();
        }
    }

    /**
     * Returns a folder status without any I/O, because some stores grant access to a folder's contents but not its
     * parents.
     */
    private static FileStatus folder(Path path) {
        return new FileStatus(0, true, 0, 0, 0, path);
    }

    private List<FileStatus> inside(List<FileStatus> folders, String name, boolean isLast) throws IOException {
        GlobFilter filter = new GlobFilter(name);
        List<FileStatus> found = new ArrayList<>();
        for (FileStatus folder : folders) {
            if (!folder.isDirectory()) {
                continue;
            }
            if (filter.hasPattern()) {
                listed(folder).stream()
                        .filter(child -> filter.accept(child.getPath()))
                        .forEach(found::add);
            } else {
                String plain = name.replaceAll("\\\\(.)", "$1");
                Path path = new Path(folder.getPath(), new Path(null, null, plain));
                found.addAll(isLast ? existing(path) : List.of(folder(path)));
            }
        }
        return found;
    }

    private List<FileStatus> listed(FileStatus folder) throws IOException {
        try {
            FileStatus[] listed = files.listStatus(folder.getPath());
            boolean isFile = listed.length == 1
                    && listed[0].isFile()
                    && listed[0]
                            .getPath()
                            .toUri()
                            .getPath()
                            .equals(folder.getPath().toUri().getPath());
            return isFile ? List.of() : List.of(listed);
        } catch (FileNotFoundException | AccessControlException e) {
            return List.of();
        }
    }
}
