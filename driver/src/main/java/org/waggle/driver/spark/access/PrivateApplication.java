package org.waggle.driver.spark.access;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import javax.security.auth.Subject;
import org.apache.hadoop.security.Credentials;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.spark.SecurityManager;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;

/** The last step before Waggle starts a Spark context, in every interface. */
public final class PrivateApplication {
    /** The setting that marks an application which Waggle has started. */
    static final String MARK = "spark.waggle.startedByWaggle";

    private PrivateApplication() {}

    /**
     * Prepares this JVM for a new context, and returns the settings to start it with. They close the application to
     * others, as far as the given settings leave that open.
     *
     * @param settings must have a master; not modified
     */
    public static SparkConf prepare(SparkConf settings) {
        SparkConf conf = settings.clone().set(MARK, "true");
        boolean isLocal = conf.get("spark.master").startsWith("local");
        (isLocal ? LocalSecurity.defaults(conf) : ClusterSecurity.defaults(conf)).forEach(conf::setIfMissing);
        // A context that is still running keeps its secret and its address.
        if (SparkEnv.get() == null) {
            forgetEarlierSecret();
            LocalSecurity.bindWorkers(conf);
        }
        return conf.contains(UiAddress.SETTING) ? new UiAddress(conf) : conf;
    }

    /**
     * Spark leaves a secret that it has created in the user's credentials, where it would override the one that a later
     * context is given. Hadoop returns only copies of those, so this goes through their subject. Java 17 and 25 share
     * no way to ask for the current one.
     */
    private static void forgetEarlierSecret() {
        try {
            Method subject = UserGroupInformation.class.getDeclaredMethod("getSubject");
            subject.setAccessible(true);
            ((Subject) subject.invoke(UserGroupInformation.getCurrentUser()))
                    .getPrivateCredentials(Credentials.class)
                    .forEach(credentials -> credentials.removeSecretKey(SecurityManager.SECRET_LOOKUP_KEY()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Cannot read the subject of Hadoop's user", e);
        }
    }
}
