package org.waggle.driver.spark.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.SparkEnv;
import org.waggle.driver.spark.DriverEndpoint;
import scala.Tuple2;
import scala.runtime.BoxedUnit;

/** Serves the {@link FileService} to executors, which can access only granted paths and their descendants. */
final class FileEndpoint implements UnaryOperator<Object> {
    private static final int THREADS = 4;
    private static final DriverEndpoint<FileEndpoint> ENDPOINT =
            new DriverEndpoint<>("waggle-files", THREADS, FileEndpoint::new);
    private static final Set<String> READING = Set.of("status", "list", "read");
    private static final Map<String, Method> METHODS =
            Stream.of(FileService.class.getMethods()).collect(Collectors.toMap(Method::getName, method -> method));

    private final Set<Path> readable = ConcurrentHashMap.newKeySet();
    private final Set<Path> writable = ConcurrentHashMap.newKeySet();

    private FileEndpoint() {}

    /** Returns the driver's endpoint, which starts on first use and stops with the session. */
    static FileEndpoint of(SparkEnv driver) {
        return ENDPOINT.service(driver);
    }

    /** Returns a client of the driver's endpoint. */
    static FileService connect(SparkEnv env) {
        UnaryOperator<Object> driver = ENDPOINT.connect(env);
        InvocationHandler call = (proxy, method, arguments) -> {
            Object reply = driver.apply(new Tuple2<>(method.getName(), arguments));
            if (reply instanceof Throwable failure) {
                throw failure;
            }
            return reply;
        };
        return (FileService)
                Proxy.newProxyInstance(FileService.class.getClassLoader(), new Class<?>[] {FileService.class}, call);
    }

    void grantReading(String path) {
        readable.add(Path.of(path));
    }

    /** Grants read and write access to a path, and returns an action that revokes the access. */
    Runnable grantWriting(String path) {
        writable.add(Path.of(path));
        return () -> writable.remove(Path.of(path));
    }

    @Override
    public Object apply(Object request) {
        Tuple2<?, ?> call = (Tuple2<?, ?>) request;
        return reply((String) call._1(), (Object[]) call._2());
    }

    /** Calls a file service method if its paths are granted, and returns its result or its exception. */
    private Object reply(String method, Object[] arguments) {
        for (Object argument : arguments) {
            if (argument instanceof String path && !isGranted(path, method)) {
                return new FileNotFoundException("the driver grants no %s of %s".formatted(method, path));
            }
        }
        try {
            Object result = Objects.requireNonNull(METHODS.get(method)).invoke(new LocalFileService(), arguments);
            return Objects.requireNonNullElse(result, BoxedUnit.UNIT);
        } catch (InvocationTargetException e) {
            return e.getTargetException();
        } catch (IllegalAccessException e) {
            return new IOException(e);
        }
    }

    private boolean isGranted(String path, String method) {
        return Stream.iterate(Path.of(path).normalize(), Objects::nonNull, Path::getParent)
                .anyMatch(above -> writable.contains(above) || (READING.contains(method) && readable.contains(above)));
    }
}
