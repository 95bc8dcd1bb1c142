package org.waggle.executor.rollout.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.RolloutsRecipe;

class VllmServerTest {
    @Test
    void aServerWithoutTheLoraRouteIsToldHowToStartWithDataParallelism() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            boolean isListing = exchange.getRequestURI().getPath().equals("/v1/models");
            byte[] body =
                    (isListing ? "{\"data\": [{\"id\": \"base\"}]}" : "{\"detail\": \"Not Found\"}").getBytes(UTF_8);
            exchange.sendResponseHeaders(isListing ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort();
            VllmServer vllm = new VllmServer(url, new RolloutsRecipe.Vllm(List.of(url), "", "", 1, 300, 0, false, 0));

            assertThatThrownBy(() -> vllm.loadAdapter("v1", "/shared/v1"))
                    .hasMessageContainingAll(
                            "404", "VLLM_ALLOW_RUNTIME_LORA_UPDATING=1", "--api-server-count 1 if it is data-parallel");
        } finally {
            server.stop(0);
        }
    }
}
