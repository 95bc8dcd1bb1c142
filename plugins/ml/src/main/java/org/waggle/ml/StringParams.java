package org.waggle.ml;

import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.util.Identifiable;
import scala.reflect.ClassTag;

/** Creates string parameters on every supported Spark version. */
final class StringParams {
    private StringParams() {}

    static Param<String> of(Identifiable parent, String name, String doc) {
        try {
            return new Param<>(parent, name, doc);
        } catch (NoSuchMethodError e) {
            return withClassTag(parent, name, doc);
        }
    }

    /** Creates a param by reflection for Spark 4.0.0, where every constructor takes a class tag. */
    @SuppressWarnings("unchecked")
    private static Param<String> withClassTag(Identifiable parent, String name, String doc) {
        try {
            return Param.class
                    .getConstructor(Identifiable.class, String.class, String.class, ClassTag.class)
                    .newInstance(parent, name, doc, ClassTag.apply(String.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot create the parameter " + name, e);
        }
    }
}
