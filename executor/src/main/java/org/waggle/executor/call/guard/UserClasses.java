package org.waggle.executor.call.guard;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.InvalidValueException;
import org.waggle.common.message.Term;

/** Instantiates the classes that recipes name with {@code class-name}, each once per JVM. */
public final class UserClasses {
    private static final String KEY = "class-name";
    private static final Map<Class<?>, Object> INSTANCES = new ConcurrentHashMap<>();

    private UserClasses() {}

    /**
     * Returns this JVM's instance of a class that the thread's context class loader finds.
     *
     * @param interfaceName how messages name the required type
     * @throws IllegalArgumentException if the class is missing, has another type or cannot be instantiated
     */
    public static <T> T instance(String className, Class<T> required, String interfaceName) {
        Class<?> type = load(className);
        Check.that(required.isAssignableFrom(type), KEY, className, "must implement " + interfaceName);
        return required.cast(INSTANCES.computeIfAbsent(type, UserClasses::construct));
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, true, Thread.currentThread().getContextClassLoader());
        } catch (ClassNotFoundException e) {
            throw invalid(name, "class not found: add its jar with " + Term.JARS.of(), e);
        } catch (LinkageError e) {
            throw invalid(name, "it can't be loaded: " + e, e);
        }
    }

    private static Object construct(Class<?> type) {
        Check.that(
                Modifier.isPublic(type.getModifiers()) && hasConstructor(type),
                KEY,
                type.getName(),
                "must be public, with a public constructor without arguments");
        try {
            return type.getConstructor().newInstance();
        } catch (InvocationTargetException e) {
            throw invalid(type.getName(), "its constructor threw " + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot construct " + type.getName(), e);
        }
    }

    private static RuntimeException invalid(String name, String reason, Throwable cause) {
        return (RuntimeException) new InvalidValueException(KEY, "%s (%s)".formatted(name, reason)).initCause(cause);
    }

    private static boolean hasConstructor(Class<?> type) {
        return !Modifier.isAbstract(type.getModifiers())
                && Arrays.stream(type.getConstructors()).anyMatch(constructor -> constructor.getParameterCount() == 0);
    }
}
