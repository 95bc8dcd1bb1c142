/**
 * Runs Python programs in confined processes. The confinement itself is the Python package {@code waggle_sandbox}.
 *
 * <p>Each slot of a {@code Sandbox} has a Python server, or posts that server as a script to SandboxFusion. The server
 * forks a supervisor for each request, which forks and confines the program, and only then reads the tests.
 */
@NullMarked
package org.waggle.code.sandbox;

import org.jspecify.annotations.NullMarked;
