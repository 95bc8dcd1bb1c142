package org.waggle.executor.text.toolcall;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** How a model family writes tool calls. */
public sealed interface CallSyntax
        permits TaggedJson,
                XmlCalls,
                MistralCalls,
                MarkedJson,
                PythonicCalls,
                GemmaCalls,
                HarmonyCalls,
                GlmCalls,
                BareJson {
    /** Returns every syntax. Where two can read the same call, the stricter one comes first. */
    static List<CallSyntax> all() {
        return List.of(
                TaggedJson.ONE_CALL,
                new XmlCalls(),
                new MistralCalls(),
                new MarkedJson(),
                PythonicCalls.LINES,
                GemmaCalls.FUNCTION_GEMMA,
                GemmaCalls.GEMMA4,
                PythonicCalls.LIST,
                new HarmonyCalls(),
                new GlmCalls(),
                new BareJson());
    }

    /** Returns the pattern of the text that begins a block of calls. It matches at least one character. */
    Pattern opening();

    /** Reads the block that a match of {@link #opening} begins, in time linear in the block's length. Never throws. */
    CallBlock read(String text, MatchResult opening);

    /** Returns whether strings are quoted, so that {@code "3"} and {@code 3} can be told apart without a schema. */
    default boolean quotesStrings() {
        return true;
    }

    /** Parses the last block of tool calls that starts before {@code index}; empty if there is none. */
    default Optional<CallBlock> blockBefore(String text, int index) {
        return opening()
                .matcher(text)
                .results()
                .takeWhile(opening -> opening.start() < index)
                .reduce((earlier, later) -> later)
                .map(opening -> read(text, opening));
    }
}
