package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.util.stream.Collectors;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.junit.jupiter.api.Test;

class RpcLogIT {
    private static final String LOGGER = "org.apache.spark.rpc.netty.Inbox";

    @Test
    void anIgnoredErrorIsOneLineWithItsCause() throws URISyntaxException {
        assertThat(logged(new IOException("No space left on device", new IOException("deeper"))))
                .hasLineCount(1)
                .endsWith("Inbox: Ignoring error java.io.IOException: No space left on device\n");
    }

    @Test
    void theEarlyHeartbeatsOfALocalExecutorAreNotLogged() throws URISyntaxException {
        Exception noScheduler = new Exception("Exception thrown in awaitResult: ");
        noScheduler.setStackTrace(new StackTraceElement[] {
            new StackTraceElement(
                    "org.apache.spark.storage.BlockManagerMasterEndpoint", "driverEndpoint$lzycompute", null, 1)
        });

        assertThat(logged(noScheduler)).isEmpty();
        assertThat(logged(new NullPointerException("because \"idWithoutTopologyInfo\" is null")))
                .isEmpty();
    }

    private static String logged(Exception cause) throws URISyntaxException {
        LogEvent event = Log4jLogEvent.newBuilder()
                .setLoggerName(LOGGER)
                .setMessage(new SimpleMessage("Ignoring error"))
                .setThrown(cause)
                .build();
        try (LoggerContext context = new LoggerContext(
                "rpc",
                null,
                RpcLogIT.class.getResource("/log4j2-waggle.properties").toURI())) {
            context.start();
            return context.getConfiguration().getLoggerConfig(LOGGER).getAppenders().values().stream()
                    .map(appender -> appender.getLayout().toSerializable(event).toString())
                    .collect(Collectors.joining());
        }
    }
}
