package org.waggle.service.store;

import java.io.File;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileUtil;
import org.apache.spark.SparkConf;
import org.waggle.common.failure.RunException;

/** Keeps the {@link Uploads} within a limit, by deleting the oldest that are not in use. */
public record UploadRoom(File root, long limitBytes) {
    /** The setting for the size of all uploads together. */
    public static final String LIMIT = "spark.waggle.uploadLimit";

    private static final int KEPT_FOLDERS = 1000;

    /** The time that a client has to finish an upload, and to start the run that uses it. */
    private static final Duration GRACE = Duration.ofMinutes(10);

    /** Returns the room that a server's settings give, or throws a {@link RunException} if they are invalid. */
    public static UploadRoom of(SparkConf conf) {
        try {
            return new UploadRoom(Uploads.root(), conf.getSizeAsBytes(LIMIT, "4g"));
        } catch (IllegalArgumentException e) {
            throw RunException.input("Invalid %s: %s (must be a size such as 4g)", LIMIT, conf.get(LIMIT));
        }
    }

    /**
     * Makes room for an upload, and returns the absolute path of its new folder.
     *
     * @param inUse the names of the uploads to keep
     * @throws RunException if it does not fit
     */
    public String reserve(long bytes, Set<String> inUse) {
        if (bytes > limitBytes) {
            throw refusal(bytes, "that is more than the server's limit");
        }
        synchronized (Uploads.LOCK) {
            List<File> oldestFirst = Stream.ofNullable(root.listFiles())
                    .flatMap(Stream::of)
                    .sorted(Comparator.comparingLong(File::lastModified))
                    .toList();
            long excess = oldestFirst.stream().mapToLong(FileUtil::getDU).sum() + bytes - limitBytes;
            int count = oldestFirst.size();
            for (File upload : oldestFirst) {
                boolean isOld = System.currentTimeMillis() - upload.lastModified() > GRACE.toMillis();
                if ((excess > 0 || count >= KEPT_FOLDERS) && isOld && !inUse.contains(upload.getName())) {
                    excess -= FileUtil.getDU(upload);
                    count--;
                    FileUtil.fullyDelete(upload);
                }
            }
            if (excess > 0) {
                throw refusal(bytes, "recent uploads and those of active runs leave too little of the server's limit");
            }
        }
        return new File(root, UUID.randomUUID().toString()).getPath();
    }

    /** Counts the upload that has a file as new. Returns false if it has been deleted. */
    public boolean renew(String file) {
        synchronized (Uploads.LOCK) {
            return Uploads.namedIn(List.of(file))
                    .allMatch(name -> new File(root, name).setLastModified(System.currentTimeMillis()));
        }
    }

    private RunException refusal(long bytes, String reason) {
        return RunException.input(
                "Cannot upload %,d MiB: %s of %,d MiB (put the data on the server's storage and pass their path, or start the server with a larger %s)",
                (long) Math.ceil(bytes / 0x1p20), reason, limitBytes >> 20, LIMIT);
    }
}
