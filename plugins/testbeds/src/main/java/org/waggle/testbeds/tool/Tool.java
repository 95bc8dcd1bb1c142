package org.waggle.testbeds.tool;

import static org.waggle.testbeds.tool.Parameter.number;
import static org.waggle.testbeds.tool.Parameter.onOrOff;
import static org.waggle.testbeds.tool.Parameter.text;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.waggle.common.data.Seed;

/**
 * A tool that synthetic requests can call for.
 *
 * @param wording request template, with a {@code {parameter}} placeholder for each value
 */
record Tool(String name, String wording, List<Parameter> parameters) {
    private static final Parameter ROOM = text("room", "attic", "bath", "hall", "kitchen", "study");
    private static final Parameter CITY = text("city", "Bonn", "Cairo", "Lima", "Oslo", "Quito", "Rome");
    private static final Parameter HOUR = number("hour", 0, 23);

    /** All tools. Some share parameters, so a parameter name alone does not identify the tool. */
    private static final List<Tool> ALL = List.of(
            of("alarm", "wake me at {hour} with {sound}", HOUR, text("sound", "bells", "birds", "drums", "waves")),
            of("timer", "count {minutes} minutes", number("minutes", 1, 60)),
            of("light", "turn the {room} light {on}", ROOM, onOrOff("on")),
            of("heat", "heat the {room} to {degrees}", ROOM, number("degrees", 15, 25)),
            of(
                    "play",
                    "play {music} at volume {volume}",
                    text("music", "blues", "jazz", "opera", "rock", "tango"),
                    number("volume", 1, 10)),
            of("weather", "weather in {city} on {day}", CITY, text("day", "Friday", "Monday", "Sunday", "Tuesday")),
            of("train", "train to {city} at {hour}", CITY, HOUR),
            of(
                    "call",
                    "call {person}, speaker {on}",
                    text("person", "Ada", "Ben", "Cyd", "Dan", "Eve", "Fay", "Gus"),
                    onOrOff("on")));

    private static Tool of(String name, String wording, Parameter... parameters) {
        return new Tool(name, wording, List.of(parameters));
    }

    /** A natural-language request and its expected tool call. */
    record Wanted(String words, SyntheticCall call) {
        /**
         * Returns only the call's JSON. This string decides the split, so no call appears in both the training and the
         * held-out set.
         */
        @Override
        public String toString() {
            return call.json();
        }
    }

    /** Samples a tool and its arguments. */
    static Wanted sample(Seed seed) {
        return ALL.get((int) seed.at("tool").below(ALL.size())).with(seed);
    }

    private Wanted with(Seed seed) {
        String request = wording;
        Map<String, JsonNode> values = new TreeMap<>();
        for (Parameter parameter : parameters) {
            long place = seed.at(parameter.name()).below(parameter.words().size());
            String word = parameter.words().get((int) place);
            request = request.replace("{" + parameter.name() + "}", word);
            values.put(parameter.name(), parameter.value(word));
        }
        return new Wanted(request, new SyntheticCall(name, values));
    }

    /** Lists all tools with their parameters, one per line. */
    static String list() {
        return ALL.stream()
                .map(tool -> tool.parameters.stream()
                        .map(Parameter::shown)
                        .collect(Collectors.joining(", ", tool.name() + "(", ")")))
                .collect(Collectors.joining("\n"));
    }
}
