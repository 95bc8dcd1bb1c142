package org.waggle.service.page;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Objects;
import org.apache.spark.SparkEnv;
import org.waggle.driver.spark.access.OwnerOnly;

/** Asks for the server's token on all of Spark's UI, since its jobs, queries and metrics tell about runs too. */
public final class AccessFilter extends HttpFilter {
    private final String token = ServerToken.of(SparkEnv.get().conf());
    private final boolean isOnYarn = ServerPage.isOnYarn(SparkEnv.get().conf());

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (isOnYarn) {
            // Whenever an application master starts, Spark points the links of its pages to YARN's proxy.
            System.setProperty("spark.ui.proxyBase", "");
        }
        if (request.getRequestURI().equals(ServerPage.HEALTH)
                || ServerToken.isIn(Objects.toString(request.getHeader("Authorization"), ""), token)
                || isOwnBrowser(request)) {
            chain.doFilter(request, response);
        } else {
            response.setHeader("WWW-Authenticate", "Basic realm=\"Waggle\"");
            response.sendError(
                    HttpServletResponse.SC_UNAUTHORIZED,
                    "Sign in with any user name, and the server's token as the password");
        }
    }

    /**
     * The user could read the token's file, but their browser cannot. Their other programs need the token, since they
     * may fetch URLs that others choose, as a policy's tool does.
     */
    private static boolean isOwnBrowser(HttpServletRequest request) throws IOException {
        // A web site can point its own name to loopback, but the browser then sends that name.
        return ServerToken.made().isPresent()
                && request.getHeader("Sec-Fetch-Dest") != null
                && OwnerOnly.isLoopback(request.getServerName())
                && OwnerOnly.isLoopback(request.getRemoteAddr())
                && OwnerOnly.isOwner(request.getRemotePort(), request.getLocalPort());
    }
}
