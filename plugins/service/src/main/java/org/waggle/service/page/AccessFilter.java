package org.waggle.service.page;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.spark.SparkEnv;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.spark.access.UiAddress;

/**
 * Guards all of Spark's UI, since its jobs, queries and metrics tell about runs too. A server that has a token asks for
 * it. Any other answers only its own machine.
 */
public final class AccessFilter extends HttpFilter {
    /** A web site can point its own name to loopback, but the browser then sends that name. */
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[?(::|(0:){7})1]?");

    private final @Nullable String token = ServerToken.of(SparkEnv.get().conf());
    private final String address = SparkEnv.get().conf().get(UiAddress.SETTING);

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (request.getRequestURI().equals(ServerPage.HEALTH) || isAllowed(request)) {
            chain.doFilter(request, response);
        } else if (token == null) {
            response.sendError(
                    HttpServletResponse.SC_FORBIDDEN,
                    "Open this page at localhost, or start the server with " + ServerToken.VARIABLE);
        } else {
            response.setHeader("WWW-Authenticate", "Basic realm=\"Waggle\"");
            response.sendError(
                    HttpServletResponse.SC_UNAUTHORIZED,
                    "Sign in with any user name, and the server's token as the password");
        }
    }

    private boolean isAllowed(HttpServletRequest request) {
        if (token != null) {
            return ServerToken.isIn(Objects.toString(request.getHeader("Authorization"), ""), token);
        }
        return LOOPBACK.matcher(request.getRemoteAddr()).matches()
                && (LOOPBACK.matcher(request.getServerName()).matches() || address.equals(request.getServerName()));
    }
}
