package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;

class JsonMatchTest {
    /** Texts are written with ' for ". */
    private static Scores scores(String truth, String reply, String... maps) {
        return new JsonMatch(List.of(maps), UnfinishedReasoning.ZERO)
                .score(
                        Examples.group(Judged.problem(truth.replace('\'', '"')), reply.replace('\'', '"')),
                        Examples.CONTEXT);
    }

    private static Map<String, Double> metrics(String truth, String reply, String... maps) {
        return new LoggedMetrics(scores(truth, reply, maps).remarks().get(0).metrics()).means();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        { 'a': 19.90, 'b': 4 } | {'b':4.0,'a':1.99e1} | 1 | 1
        {'a':1} | ```json {'a':1} ``` | 1 | 1
        {'a':1} | <think>{'a':2}</think>So: <answer>{'a':1}</answer> | 1 | 1
        {'a':'<answer>1</answer>'} | {'a': '<answer>1</answer>'} | 1 | 1
        {'a':1} | {'a':1} and more | 0 | 1
        {'a':1} | {'a':2,'a':1} | 0 | 1
        {'a':1} | {'a':1 | 0 | 1
        {'a':1} | {'a':1e999999999} | 0 | 1
        {'a':1} | {'a':1e99999999999} | 0 | 1
        {'a':0.1,'b':9007199254740993} | {'a':0.10000000000000001,'b':9007199254740992} | 0 | 1
        {'a':'Oslo','b':4} | {'a':'oslo','b':'4'} | 0 | 1
        {'a':1,'b':2,'c':null} | {'a':1,'b':3,'c':null} | 1 | 2
        {'a':1,'b':2,'c':null} | {'a':1,'b':null,'c':null} | 1 | 2
        {'a':1,'b':'x'} | {'a':1,'b':''} | 1 | 2
        {'a':1,'b':2,'c':null} | {'a':1,'b':2,'c':3} | 2 | 3
        {'a':1,'b':2,'c':null} | {'a':1,'b':2} | 2 | 3
        {'a':1,'b':[]} | {'a':2,'b':[]} | 0 | 1
        {'a':1,'b':[]} | {'a':1,'b':null} | 1 | 2
        {'a':1} | {'a':1,'x':null} | 1 | 1
        {'a':1} | {'a':1,'x':1} | 1 | 2
        {'a':null} | {'a':null} | 1 | 1
        {'a':null} | {} | 0 | 1
        {'a':null} | {'a':{'b':null}} | 0 | 1
        {'a':1,'b':{'c':1,'d':2}} | {'a':1,'b':{'c':1,'d':3}} | 2 | 3
        {'a':1,'b':{'c':1,'d':2}} | {'a':1,'b':null} | 1 | 3
        ['a','b'] | ['a', 'b'] | 1 | 1
        ['a','b'] | ['b','a'] | 3 | 4
        ['a','b'] | ['a','a'] | 1 | 2
        ['a','b'] | ['a','b','c'] | 2 | 3
        ['a','b'] | a | 0 | 1
        [{'a':1.0},{'a':2}] | [{'a':1,'x':null},{'a':3}] | 1 | 2
        [] | [] | 1 | 1
        [] | none | 0 | 1
        Billing | <answer> Billing </answer> | 1 | 1
        Billing | billing | 0 | 1
        007 | 7 | 0 | 1
        2017-02-03 | 2017-02-03 | 1 | 1
        19.90 | 19.9 | 1 | 1
        false | false | 1 | 1
        false | 0 | 0 | 1
        """)
    void valuesAreComparedByField(String truth, String reply, double numerator, int denominator) {
        assertThat(scores(truth, reply).values()[0]).isCloseTo(numerator / denominator, within(1e-12));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        {'city': 'Oslo', 'paid': True, 'sum': 19.9} | {"city": "Oslo", "paid": true, "sum": 19.90} | 1
        {'city': 'Oslo', 'paid': True} | {"city": "Oslo", "paid": false} | 0.5
        ['a', 'b'] | ["a", "b"] | 1
        ['a', 'b'] | ['a', 'b'] | 1
        True | true | 1
        True | True | 1
        False | true | 0
        [urgent] | [urgent] | 1
        """)
    void aGroundTruthMayBeWrittenByPandas(String truth, String reply, double expected) {
        assertThat(new JsonMatch(List.of(), UnfinishedReasoning.ZERO)
                        .score(Examples.group(Judged.problem(truth), reply), Examples.CONTEXT)
                        .values())
                .containsExactly(expected);
    }

    @Test
    void recallIsLoggedWhereTheTruthIsFilledAndPrecisionWhereTheReplyIs() {
        assertThat(metrics(
                        "{'at':{'city':'Oslo'},'name':'Bo','party':null,'day':null,'foods':['a','b']}",
                        "{'at':{'city':'Oslo'},'name':null,'party':2,'day':null,'foods':['a','x','y','z'],'own':1}"))
                .isEqualTo(Map.of(
                        "field/at.city/recall", 1.0,
                        "field/at.city/precision", 1.0,
                        "field/name/recall", 0.0,
                        "field/party/precision", 0.0,
                        "field/foods/recall", 0.5,
                        "field/foods/precision", 0.25));
        assertThat(metrics("Billing", "Billing")).isEmpty();
    }

    @Test
    void aReplyThatIsUnparsableOrOnlyADraftRecallsNothing() {
        for (String reply : List.of("{'a':1,'b':", "<think><answer>{'a':1,'b':null}</answer>", "[".repeat(100_000))) {
            assertThat(metrics("{'a':1,'b':null}", reply)).isEqualTo(Map.of("field/a/recall", 0.0));
        }
    }

    @Test
    void theKeysOfAMapNameNoMetrics() {
        Map<String, Double> half = Map.of("field/m/recall", 0.5, "field/m/precision", 0.5);
        String wide = IntStream.range(0, 101).mapToObj("'k%d':1"::formatted).collect(Collectors.joining(",", "{", "}"));

        assertThat(metrics("{'m':{'bo@x.org':{'n':1},'id20170':2}}", "{'m':{'bo@x.org':{'n':1},'other':2}}"))
                .isEqualTo(half);
        assertThat(metrics("{'m':{'tea':1,'rum':2}}", "{'m':{'tea':1,'gin':2}}", "m"))
                .isEqualTo(half);
        assertThat(metrics("{'tea':1}", "{}", ".")).containsOnlyKeys("field/answer/recall");
        assertThat(metrics(wide, "{}")).containsOnlyKeys("field/answer/recall");
    }
}
