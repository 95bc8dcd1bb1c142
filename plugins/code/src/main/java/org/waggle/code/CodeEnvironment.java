package org.waggle.code;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.waggle.code.sandbox.Request;
import org.waggle.code.sandbox.Result;
import org.waggle.code.sandbox.Sandbox;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.NativeDependency;
import org.waggle.common.spi.ToolEpisode;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;

/**
 * Gives the policy a Python interpreter. A fault of the sandbox fails the episode, and is never shown to the policy.
 */
@Doc(
        "The tool python, which runs a program in a sandbox and returns what it prints. Calls share no variables or files; a turn without a call is the final answer.")
public record CodeEnvironment(
        @Default("2000")
        @Doc("Characters of output that the tool shows, in [1, 100000]. The middle of a longer output is omitted.")
        int shownCharacters,

        @Default("{}") @Doc("Where programs run, their limits and the packages that they may import.")
        Sandbox sandbox)
        implements Environment {
    private static final String TOOL = Chats.toolSchema(
            "python",
            "Runs a Python program and returns what it prints. Each call starts afresh.",
            "{\"type\": \"object\", \"properties\": {\"code\": {\"type\": \"string\"}}, \"required\": [\"code\"]}");

    public CodeEnvironment {
        Check.that(
                shownCharacters >= 1 && shownCharacters <= 100_000,
                "shown-characters",
                shownCharacters,
                "must be in [1, 100000]");
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        return new ToolEpisode(Chats.withTools(Chats.of(problem), List.of(TOOL))) {
            @Override
            protected Observation call(ToolCall call) throws JsonProcessingException {
                JsonNode code = Json.parse(call.arguments()).path("code");
                return code.isTextual()
                        ? run(call.name(), code.textValue())
                        : error(call, "the argument code must be a string");
            }
        };
    }

    private Observation run(String tool, String code) {
        String program = code.stripLeading().startsWith("```") ? new Reply(code).firstBlock() : code;
        Result result = sandbox.run(Request.forOutput(Reply.dedent(program), shownCharacters));
        if (!result.fault().isEmpty()) {
            throw new RunException(FailureKind.INPUT, result.faultMessage());
        }
        return result.hasPassed()
                ? Observation.result(tool, result.output().stripTrailing())
                : Observation.error(tool, (result.output().stripTrailing() + "\n" + result.failure()).strip());
    }

    @Override
    public void prepare() {
        sandbox.load();
    }

    @Override
    public List<NativeDependency> nativeDependencies(Storage storage) {
        return List.of(sandbox);
    }

    @Override
    public Optional<List<String>> rewardNames() {
        return Optional.of(List.of());
    }

    /** Returns false: the sandbox has limits of its own, which exclude waiting for a free slot. */
    @Override
    public boolean hasTimeLimit() {
        return false;
    }
}
