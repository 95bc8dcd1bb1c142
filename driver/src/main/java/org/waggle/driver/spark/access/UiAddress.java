package org.waggle.driver.spark.access;

import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.jspecify.annotations.Nullable;

/**
 * Settings whose UI listens on an address of its own. Spark has only the variable {@code SPARK_LOCAL_IP} for this,
 * which would also move the driver's other ports. The UI alone reads it through the settings.
 */
public final class UiAddress extends SparkConf {
    /** The setting for the address. */
    public static final String SETTING = "spark.waggle.ui.host";

    UiAddress(SparkConf settings) {
        super(false);
        Stream.of(settings.getAll()).forEach(setting -> set(setting._1(), setting._2(), true));
    }

    @Override
    public @Nullable String getenv(String name) {
        return name.equals("SPARK_LOCAL_IP") ? get(SETTING) : super.getenv(name);
    }

    @Override
    public SparkConf clone() {
        return new UiAddress(this);
    }
}
