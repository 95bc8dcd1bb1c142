package org.waggle.driver.spark;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import scala.collection.JavaConverters;
import scala.collection.immutable.Seq;
import scala.reflect.ClassTag;

/** Converts between Java and Scala collections, in a way that compiles with both Scala 2.12 and 2.13. */
@SuppressWarnings("deprecation") // Scala 2.12 lacks the successor of JavaConverters.
public final class SparkTypes {
    private SparkTypes() {}

    /** Returns the class tag that Spark's Java API uses for every type. */
    @SuppressWarnings("unchecked")
    public static <T> ClassTag<T> anyTag() {
        return (ClassTag<T>) (ClassTag<?>) scala.reflect.ClassTag$.MODULE$.AnyRef();
    }

    static <T> Seq<T> seq(List<? extends T> values) {
        return JavaConverters.asScalaBuffer(new ArrayList<T>(values)).toList();
    }

    /**
     * Applies {@code mapper} to each value and returns a Scala sequence. Doing both at once spares the caller from
     * naming an element type that depends on the Scala version.
     */
    static <T, R> Seq<R> seq(List<T> values, Function<T, R> mapper) {
        return seq(values.stream().map(mapper).toList());
    }

    static <T> scala.collection.Iterator<T> asScala(Iterator<T> items) {
        return JavaConverters.asScalaIterator(items);
    }

    static <T> Iterator<T> asJava(scala.collection.Iterator<T> items) {
        return JavaConverters.asJavaIterator(items);
    }

    /** Returns a view through which the map can be changed. */
    public static <K, V> Map<K, V> view(scala.collection.concurrent.Map<K, V> map) {
        return JavaConverters.mapAsJavaConcurrentMap(map);
    }

    /** Returns a mutable copy. */
    public static <T> List<T> list(scala.collection.Iterable<T> items) {
        return new ArrayList<>(JavaConverters.asJavaCollection(items));
    }
}
