package org.waggle.driver.spark;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.spark.SparkEnv;
import org.apache.spark.rpc.IsolatedRpcEndpoint;
import org.apache.spark.rpc.RpcCallContext;
import org.apache.spark.rpc.RpcEndpointNotFoundException;
import org.apache.spark.rpc.RpcEndpointRef;
import org.apache.spark.rpc.RpcEnv;
import org.apache.spark.util.RpcUtils;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.runtime.AbstractPartialFunction;
import scala.runtime.BoxedUnit;

/**
 * A service on the driver that executors call over Spark's RPC, with the session's authentication and encryption.
 *
 * @param <S> maps a request to its reply; both must be serializable
 */
public final class DriverEndpoint<S extends UnaryOperator<Object>> {
    private final String name;
    private final int threads;
    private final Supplier<S> factory;
    private @Nullable Running<S> running;

    /**
     * Declares a service without starting it.
     *
     * @param threads the number of requests that it answers at a time
     * @param factory creates the service, once for each Spark context
     */
    public DriverEndpoint(String name, int threads, Supplier<S> factory) {
        this.name = name;
        this.threads = threads;
        this.factory = factory;
    }

    /** Returns the driver's service, which starts on first use and stops with the context. */
    public synchronized S service(SparkEnv driver) {
        if (running == null || !running.rpcEnv().equals(driver.rpcEnv())) {
            running = new Running<>(driver.rpcEnv(), threads, factory.get());
            driver.rpcEnv().setupEndpoint(name, running);
        }
        return running.service();
    }

    /** Returns a function that sends a request and waits for the reply. Throws if the service has not started. */
    public UnaryOperator<Object> connect(SparkEnv env) {
        RpcEndpointRef driver = RpcUtils.makeDriverRef(name, env.conf(), env.rpcEnv());
        return request -> driver.askSync(request, SparkTypes.anyTag());
    }

    /** Sends one request and returns the reply; empty if the service has not started. */
    public Optional<Object> ask(SparkEnv env, Object request) {
        try {
            return Optional.of(connect(env).apply(request));
        } catch (Exception e) {
            if (e.getCause() instanceof RpcEndpointNotFoundException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private record Running<S extends UnaryOperator<Object>>(RpcEnv rpcEnv, int threadCount, S service)
            implements IsolatedRpcEndpoint {
        @Override
        public PartialFunction<Object, BoxedUnit> receiveAndReply(RpcCallContext context) {
            return new AbstractPartialFunction<>() {
                @Override
                public boolean isDefinedAt(Object request) {
                    return true;
                }

                @Override
                public BoxedUnit apply(Object request) {
                    context.reply(service.apply(request));
                    return BoxedUnit.UNIT;
                }
            };
        }
    }
}
