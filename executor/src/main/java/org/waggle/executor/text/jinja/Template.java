package org.waggle.executor.text.jinja;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Clock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.waggle.common.failure.RunException;

/**
 * A parsed Jinja template, configured as Hugging Face transformers does for chat templates. Templates are untrusted, so
 * their size, steps, depth and output are limited; one that exceeds a limit is rejected as invalid. Thread-safe.
 */
public final class Template {
    /** The variable whose text is written around each {@code generation} block. Templates cannot refer to this name. */
    public static final String GENERATION_MARK = "generation mark";

    private static final int LONGEST = 1_000_000;

    /**
     * Stack size of the parser's thread. The deepest allowed expression takes over 4,000 frames, which can exceed the
     * default 1 MiB once JIT-compiled.
     */
    private static final long PARSER_STACK_BYTES = 16L << 20;

    private final Body body;

    private Template(Body body) {
        this.body = body;
    }

    /**
     * Parses a template.
     *
     * @throws RunException if it is too long, or has invalid or unsupported syntax, whose line is reported
     */
    public static Template of(String source) {
        if (source.length() > LONGEST) {
            throw RunException.input(
                    "Cannot read the chat template: it has %,d characters (must be at most %,d)",
                    source.length(), LONGEST);
        }
        Executor deepStack = parsing -> new Thread(null, parsing, "waggle-template", PARSER_STACK_BYTES).start();
        try {
            return CompletableFuture.supplyAsync(() -> parse(source), deepStack).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof TemplateFailure failure) {
                throw RunException.input("Cannot read the chat template: %s", failure.what());
            }
            throw e;
        }
    }

    private static Template parse(String source) {
        return new Template(new StatementParser(new TokenStream(new Lexer(source).tokens())).template());
    }

    /**
     * Renders the template.
     *
     * @param variables JSON object: variables by name
     * @param clock the time source of {@code strftime_now}
     * @throws RunException with the line number, if the template raises an exception, fails or exceeds a limit
     */
    public String render(JsonNode variables, Clock clock) {
        Map<String, Object> names = Functions.all(clock);
        Work work = new Work();
        try {
            variables.properties().forEach(field -> names.put(field.getKey(), JsonValues.of(field.getValue())));
            return Scope.of(names, work).inner().captured(body);
        } catch (TemplateFailure e) {
            throw RunException.input(
                    "Cannot render the chat template: %s (line %d of the template)", e.what(), work.line());
        }
    }
}
