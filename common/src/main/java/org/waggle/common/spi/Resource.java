package org.waggle.common.spi;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares that a key of a component names a file or a model. It annotates a record component of type {@code String} or
 * {@code List<String>}; an empty string names nothing.
 *
 * <p>Before the first step, Waggle sends small files and Hub models to the executors, and checks that they can read the
 * rest. A resumed run resolves relative paths in the folder where it was started.
 *
 * @see Resources
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Resource {
    /** The kind of resource that the key names. */
    Kind value();

    /**
     * The name of another string key of the record, such as {@code server}. If that key is not empty, the annotated key
     * is not treated as a resource.
     */
    String unless() default "";

    /** What a key names, which decides how it reaches the executors. */
    enum Kind {
        /**
         * A model's folder, a run or a Hub id; in a reward, also a model of the recipe. It counts in the memory
         * estimate, and keeps scoring on the GPUs; see {@link ModelUse}.
         */
        MODEL,
        /**
         * A local file or folder, which the component opens at {@link ResourceFiles#locate}. It is sent to executors if
         * it is small. A Python file is sent with its modules and data files.
         */
        FILE,
        /** A program and its arguments. Each word that names a file on the driver is treated as a {@link #FILE}. */
        COMMAND,
        /**
         * Python code that is stored in the run folder. Only for Waggle's own Python components; other components use
         * {@link #FILE}.
         */
        PYTHON,
        /** A file, folder or glob of rows, which Waggle's dataset reader copies into a snapshot. */
        DATA,
        /** A table that a {@link TableReader} reads. The driver copies it into a snapshot. */
        TABLE,
        /** A local path or Hadoop URI that executors use in place. If it exists on the driver, they must see it too. */
        SHARED,
        /** A path that only the driver opens. */
        DRIVER
    }
}
