package org.waggle.driver.spark.access;

import java.io.IOException;
import javax.servlet.FilterChain;
import javax.servlet.ServletException;
import javax.servlet.http.HttpFilter;
import javax.servlet.http.HttpServletRequest;
import javax.servlet.http.HttpServletResponse;

/** Applies {@link OwnerOnly} to the UI of Spark 3.5, whose build alone compiles this file. */
public final class JavaxOwnerFilter extends HttpFilter {
    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (OwnerOnly.admits(request.getContextPath(), request.getRemotePort(), request.getLocalPort())) {
            chain.doFilter(request, response);
        } else {
            response.sendError(HttpServletResponse.SC_FORBIDDEN, OwnerOnly.REFUSAL);
        }
    }
}
