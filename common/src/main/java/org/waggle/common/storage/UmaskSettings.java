package org.waggle.common.storage;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Chooses the umasks from Hadoop's settings and the user's own. The driver chooses, and executors find its choice in
 * the settings that it sends.
 *
 * @param local for local disks and the shared folders that are mounted there
 * @param remote for HDFS and Hadoop's other file systems
 */
public record UmaskSettings(Umask local, Umask remote) {
    /** A session's setting for what its client withholds besides, as {@link Umask#ofReaders} gives it. */
    public static final String OF_CLIENT = "waggle.umask.client";

    /** The user's umask, for a driver that the cluster starts with another. */
    private static final String OF_USER = "waggle.umask";

    private static final String CHOSEN_LOCAL = "waggle.umask.local";
    private static final String CHOSEN_REMOTE = "waggle.umask.remote";

    /**
     * Returns the umasks. {@code fs.permissions.umask-mode} wins, except that a value from the cluster's XML files
     * gives way on local disks to a user who has a umask other than 022. A server's client can only narrow them.
     */
    public static UmaskSettings of(Configuration hadoop) {
        return ofDriver(hadoop).and(Umask.parse(hadoop.get(OF_CLIENT, "0")));
    }

    /** Returns the umasks that also withhold what another does. */
    public UmaskSettings and(Umask other) {
        return new UmaskSettings(local.and(other), remote.and(other));
    }

    private static UmaskSettings ofDriver(Configuration hadoop) {
        if (hadoop.get(CHOSEN_LOCAL) != null) {
            return new UmaskSettings(Umask.parse(hadoop.get(CHOSEN_LOCAL)), Umask.parse(hadoop.get(CHOSEN_REMOTE)));
        }
        Umask user = Umask.parse(
                hadoop.get(OF_USER, UserEnvironment.current().umask().toString()));
        List<String> sources = Stream.ofNullable(hadoop.getPropertySources(FsPermission.UMASK_LABEL))
                .flatMap(Stream::of)
                .toList();
        if (sources.isEmpty() || sources.contains("core-default.xml")) {
            // A file on HDFS gets its folder's group, which a umask such as 002 never meant to let in.
            return new UmaskSettings(user, user.and(Umask.USUAL));
        }
        Umask set = new Umask(FsPermission.getUMask(hadoop).toShort());
        boolean isOfCluster = sources.get(0).endsWith(".xml");
        return new UmaskSettings(isOfCluster && !user.equals(Umask.USUAL) ? user : set, set);
    }

    /**
     * Returns the settings with which Spark's writers shut readers out of local files as these umasks do, and from
     * which {@link #of} still gives these umasks. There are none if everybody may read.
     */
    public Map<String, String> forWriters() {
        if (local.ofReaders().bits() == 0) {
            return Map.of();
        }
        Map<String, String> settings = new HashMap<>(chosen());
        settings.put(FsPermission.UMASK_LABEL, local.and(remote).toString());
        // A cached file system keeps the umask that it was first opened with.
        settings.put("fs.file.impl.disable.cache", "true");
        return settings;
    }

    /** Returns the settings from which {@link #of} gives these umasks in any process. */
    Map<String, String> chosen() {
        return Map.of(CHOSEN_LOCAL, local.toString(), CHOSEN_REMOTE, remote.toString());
    }
}
