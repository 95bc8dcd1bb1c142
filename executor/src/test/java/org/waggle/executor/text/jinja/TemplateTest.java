package org.waggle.executor.text.jinja;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.failure.RunException;

/** Expected texts were made by Jinja 3.1.6 itself, set up as transformers does. */
class TemplateTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Clock SIXTH_OF_JULY = Clock.fixed(Instant.parse("2024-07-06T05:04:03Z"), ZoneOffset.UTC);

    private static JsonNode cases() throws IOException {
        return JSON.readTree(Path.of("src/test/resources/jinja/cases.json").toFile());
    }

    static Stream<JsonNode> expressions() throws IOException {
        return StreamSupport.stream(cases().get("expressions").spliterator(), false);
    }

    static Stream<JsonNode> chats() throws IOException {
        return StreamSupport.stream(cases().get("chats").spliterator(), false);
    }

    private static String rendered(String template, JsonNode variables) {
        return Template.of(template).render(variables, SIXTH_OF_JULY);
    }

    private static String rendered(String template) {
        return rendered(template, JSON.createObjectNode());
    }

    @Test
    void aMapUnpacksIntoKeywordArguments() {
        assertThat(rendered("{{ dict({'a': 1}, b=2, **{'c': 3}) }}")).isEqualTo("{'a': 1, 'b': 2, 'c': 3}");
        assertThatThrownBy(() -> rendered("{{ dict(**[1]) }}"))
                .hasMessageContaining("the argument after ** is list (must be dict)");
    }

    @ParameterizedTest
    @MethodSource("expressions")
    void everyPartOfTheLanguageGivesWhatJinjaGives(JsonNode row) throws IOException {
        assertThat(rendered(row.get("template").textValue(), cases().get("variables")))
                .isEqualTo(row.get("text").textValue());
    }

    @Test
    void zerosAreInsertedAfterASign() {
        assertThat(rendered("{{ '-7'.zfill(4) }} {{ '+7'.zfill(1) }} {{ '0-7'.zfill(4) }}"))
                .isEqualTo("-007 +7 00-7");
    }

    @Test
    void aStringsWidthMayContainAZero() {
        assertThat(rendered("{{ '%10s|%03s' % ('a', 'b') }}")).isEqualTo("         a|  b");
    }

    @ParameterizedTest
    @MethodSource("chats")
    void templatesInTheMannerOfPublishedOnesGiveWhatJinjaGives(JsonNode row) {
        assertThat(rendered(row.get("template").textValue(), row.get("variables")))
                .isEqualTo(row.get("text").textValue());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '→', quoteCharacter = '`', textBlock = """
            {{ ''.__class__ }} → attribute '__class__' of str is not accessible in the sandbox
            {{ [].__class__.__mro__ }} → attribute '__class__' of list is not accessible in the sandbox
            {{ ''['__class__'] }} → attribute '__class__' of str is not accessible in the sandbox
            {{ ''.getClass() }} → str has no attribute 'getClass'
            {{ {}.getClass().forName('java.lang.Runtime') }} → dict has no attribute 'getClass'
            {{ range.class.classLoader }} → function has no attribute 'class'
            {{ '' | attr('class') | attr('name') }} → str has no attribute 'class'
            {{ [].append(1) }} → list has no attribute 'append'
            {{ cycler.__init__.__globals__ }} → 'cycler' is undefined
            {{ ____int3rpr3t3r____.config }} → '____int3rpr3t3r____' is undefined
            """)
    void nothingBeyondTheTemplatesValuesCanBeReached(String template, String reason) {
        assertThatThrownBy(() -> rendered(template))
                .isInstanceOf(RunException.class)
                .hasMessageContaining(reason)
                .hasMessageStartingWith("Cannot render the chat template: ")
                .hasMessageEndingWith(" (line 1 of the template)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '→', quoteCharacter = '`', textBlock = """
            {% for a in range(9999) %}{% for b in range(9999) %}{% endfor %}{% endfor %} → it takes more than 2,000,000 steps
            {% macro f() %}{{ f() }}{% endmacro %}{{ f() }} → it calls and nests more than 400 deep
            {{ range(1000000000) }} → a range of more than 100,000 items
            {{ 'x' * 1000000000 }} → it produces more than 64,000,000 characters
            {{ [1, 2] * 2000000000 }} → it produces more than 64,000,000 characters
            {{ 'x'.rjust(1000000000) }} → it produces more than 64,000,000 characters
            {{ ('x' * 9999) | replace('x', 'y' * 9999) }} → it produces more than 64,000,000 characters
            {% set n = namespace(t='x') %}{% for i in range(99) %}{% set n.t = n.t ~ n.t %}{% endfor %} → it produces more than 64,000,000 characters
            {% set n = namespace(t=[]) %}{% for i in range(99) %}{% set n.t = [n.t, n.t] %}{% endfor %} → it produces more than 64,000,000 characters
            {% set t = 'x' * 9000000 %}{% for i in range(999) %}{{ 'y' in t }}{% endfor %} → it reads more than 2,000,000,000 characters
            {{ 99 ** 99 }} → integer overflow (more than 64 bits)
            """)
    @Tag("slow")
    void aTemplateThatDoesTooMuchIsStopped(String template, String reason) {
        assertThatThrownBy(() -> rendered(template))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot render the chat template: %s (line 1 of the template)", reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '→', quoteCharacter = '`', textBlock = """
            {{ 'a → line 1: unterminated string
            {{ a → line 1: unterminated tag
            {# a → line 1: unterminated comment
            {% if a %} → line 1: the end of the template where {% endif %} was expected
            {% include 'a' %} → line 1: unsupported tag 'include'
            {% import 'a' as b %} → line 1: unsupported tag 'import'
            {% break %} → line 1: a loop control outside of a loop
            {{ a | system }} → line 1: there is no filter named 'system'
            {{ a is evil }} → line 1: there is no test named 'evil'
            {{ a b }} → line 1: 'b' where }} was expected
            {{ (a] }} → line 1: an unexpected ']'
            {{ a ? b }} → line 1: an unexpected character '?'
            """)
    void whatIsNoTemplateIsRefusedWithItsLine(String template, String reason) {
        assertThatThrownBy(() -> Template.of(template))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot read the chat template: %s", reason);
    }

    @Test
    void theNestingLimitDoesNotDependOnTheCallersStack() {
        FutureTask<Template> parsing =
                new FutureTask<>(() -> Template.of("{{ " + "(".repeat(9999) + ")".repeat(9999) + " }}"));
        new Thread(null, parsing, "small-stack", 256 << 10).start();

        assertThatThrownBy(parsing::get).cause().hasMessageEndingWith("it nests more than 200 deep");
    }

    @Test
    void deepTemplatesAndDeepMessagesAreRefused() {
        assertThatThrownBy(() -> Template.of("{{ " + "(".repeat(9999) + ")".repeat(9999) + " }}"))
                .hasMessage("Cannot read the chat template: line 1: it nests more than 200 deep");
        assertThatThrownBy(() -> Template.of("{% if a %}".repeat(9999)))
                .hasMessage("Cannot read the chat template: line 1: it nests more than 200 deep");
        assertThatThrownBy(() -> rendered("{{ 1" + " + 1".repeat(9999) + " }}"))
                .hasMessage("Cannot render the chat template: it calls and nests more than 400 deep"
                        + " (line 1 of the template)");
        assertThatThrownBy(() -> Template.of("x".repeat(1_000_001)))
                .hasMessage("Cannot read the chat template: it has 1,000,001 characters (must be at most 1,000,000)");
    }

    @Test
    void aFailureNamesTheLineOfItsTemplate() {
        ObjectNode variables = JSON.createObjectNode().put("role", "critic");
        assertThatThrownBy(() -> rendered(
                        "a\n{% if true %}\n{{ raise_exception('No such role: ' ~ role) }}\n{% endif %}", variables))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot render the chat template: No such role: critic (line 3 of the template)");
    }
}
