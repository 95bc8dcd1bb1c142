package org.waggle.executor.host.natives;

import java.io.IOException;
import java.net.Proxy;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.text.tokenizer.CharacterTokenizer;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Loads native libraries in a child JVM, and prints the URLs that they try to open, without connecting. */
final class UrlRecorder {
    private static final List<String> ADDRESSES = Collections.synchronizedList(new ArrayList<>());

    private UrlRecorder() {}

    /** Loads the named libraries in order. */
    public static void main(String... libraries) {
        URL.setURLStreamHandlerFactory(protocol -> protocol.startsWith("http") ? new Closed() : null);
        for (String library : libraries) {
            if (library.equals("libtorch")) {
                Libtorch.loaded();
            } else {
                CharacterTokenizer characters = new CharacterTokenizer("ab");
                Tokenizer.of(characters.rules(), characters.config(100)).close();
            }
        }
        System.out.println("opened " + ADDRESSES);
    }

    /** Runs the child JVM with the given environment variables, and returns its output. */
    static String by(List<String> environment, String... libraries) throws IOException {
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(environment);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                UrlRecorder.class.getName()));
        command.addAll(Arrays.asList(libraries));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var said = process.inputReader()) {
            return String.join("\n", said.lines().toList());
        }
    }

    /** Records a URL instead of connecting to it. */
    private static final class Closed extends URLStreamHandler {
        @Override
        protected URLConnection openConnection(URL url) throws IOException {
            ADDRESSES.add(url.toString());
            throw new IOException("no network here");
        }

        @Override
        protected URLConnection openConnection(URL url, Proxy proxy) throws IOException {
            return openConnection(url);
        }
    }
}
