package org.waggle.integration;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A chat completions server on the loopback interface whose verdict is always yes. */
final class ApprovingJudge implements AutoCloseable {
    private static final String PATH = "/v1/chat/completions";
    private static final byte[] RESPONSE = """
        {"choices": [{"finish_reason": "stop", "message": {"content": "It adds one.\\nyes"}}]}\
        """.getBytes(UTF_8);

    private final HttpServer server;

    ApprovingJudge() {
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext(PATH, exchange -> {
            exchange.sendResponseHeaders(200, RESPONSE.length);
            exchange.getResponseBody().write(RESPONSE);
            exchange.close();
        });
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + PATH;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
