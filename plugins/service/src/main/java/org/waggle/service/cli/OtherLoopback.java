package org.waggle.service.cli;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.failure.RunException;

/**
 * Keeps others from the server's ports on IPv6's loopback address. Clients try that first for {@code localhost}, so
 * whoever listened there would get their token.
 */
final class OtherLoopback {
    /** They are bound and do not listen, so clients go on to 127.0.0.1. */
    private static final List<Socket> HELD = new ArrayList<>();

    private OtherLoopback() {}

    /** Holds a port until the process ends, if the server has it on 127.0.0.1 alone. */
    static void reserve(InetAddress address, int port) throws IOException {
        InetAddress other = InetAddress.getAllByName("::1")[0];
        if (!address.getHostAddress().equals("127.0.0.1") || NetworkInterface.getByInetAddress(other) == null) {
            return;
        }
        Socket socket = new Socket();
        HELD.add(socket);
        try {
            socket.bind(new InetSocketAddress(other, port));
        } catch (BindException e) {
            throw RunException.input(
                    "Cannot listen on localhost:%d: another program has that port on ::1 (see --port and spark.ui.port)",
                    port);
        }
    }
}
