package org.waggle.driver.dataset.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.task.Dataset;

/** A question's text, to the letter, decides whether it is held out: rows must go on giving the problems they gave. */
class LastingProblemsTest {
    private static final Map<Integer, String> NAMES = Map.of(
            (int) 'p', Dataset.PROMPT,
            (int) 'm', Dataset.MESSAGES,
            (int) 'a', Dataset.ANSWER,
            (int) 't', Dataset.TOOLS,
            (int) 'c', Dataset.COMPLETION,
            (int) 'g', Dataset.CHOSEN,
            (int) 'b', Dataset.REJECTED,
            (int) 'x', "level");

    /** What is expected is what version 0.1.0 made of the rows. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            pax | {'p': ' Two  hives? ', 'a': 2.50, 'x': true} | `be5541998acaa1a9 ~  Two  hives?  ~  ~ 2.5 ~ {level=true}`
            pax | {'p': 'Bär', 'a': [1, {'b': null}], 'x': ''} | `f00b1e56865ee214 ~ Bär ~  ~ [1,{"b":null}] ~ {level=}`
            pac | {'p': 'q', 'a': '', 'c': ' so '} | `8e35c2cd3bf6641b ~ q ~  ~  ~ {completion= so }`
            mt  | {'m': [{'role': 'user', 'content': 'Hi', 'tool_calls': null}], 't': []} | `1e49cfc9dcf18668 ~ Hi ~ {'messages':[{'role':'user','content':'Hi','tool_calls':null}],'tools':[]} ~  ~ {}`
            mt  | {'m': [{'role': 'user', 'content': 'Hi'}, {'role': 'assistant', 'content': 'Ho'}], 't': '[{\\'name\\': \\'clock\\'}]'} | `4dede310bb235490 ~ Hi ~ {'messages':[{'role':'user','content':'Hi'}],'tools':[{'name':'clock'}]} ~  ~ {completion=Ho}`
            ma  | {'m': '[{\\'role\\': \\'user\\', \\'content\\': [{\\'type\\': \\'text\\'}]}]', 'a': 7} | `f4d4573dda703e80 ~ [{"type":"text"}] ~ {'messages':[{'role':'user','content':[{'type':'text'}]}]} ~ 7 ~ {}`
            pgb | {'p': 'Hi', 'g': 'Ho', 'b': [{'role': 'user', 'content': 'Hi'}, {'role': 'assistant', 'content': 'No'}]} | `3639efcd08abb273 ~ Hi ~  ~  ~ {chosen=Ho, rejected=No}`
            mgb | {'m': [{'role': 'user', 'content': 'Hi'}], 'g': [{'role': 'assistant', 'content': 'Ho'}], 'b': 'No'} | `a215fd4bb97a4749 ~ Hi ~ {'messages':[{'role':'user','content':'Hi'}]} ~  ~ {chosen=Ho, rejected=No}`
            mx  | {'m': [{'role': 'user', 'content': 'Hi'}, {'role': 'assistant', 'content': 'Ho'}, {'role': 'user', 'content': null}, {'role': 'user', 'content': 'X'}], 'x': {'a': 1.0}} | `2938846efbe47d6a ~ X ~ {'messages':[{'role':'user','content':'Hi'},{'role':'assistant','content':'Ho'},{'role':'user','content':null},{'role':'user','content':'X'}]} ~  ~ {level={"a":1.0}}`
            pac | {'p': 'q', 'a': 'z', 'c': [{'role':'assistant','content':'A'}]} | `8e35c2cd3bf6641b ~ q ~  ~ z ~ {completion=A}`
            """)
    void aRowGivesTheProblemThatItGaveBefore(String columns, String row, String expected)
            throws JsonProcessingException, BadRow {
        Dataset settings = Settings.of(
                columns.chars().boxed().collect(Collectors.toMap(NAMES::get, letter -> Character.toString(letter))));

        Problem problem = new RowProblem(settings, true, false).of(new ObjectMapper().readTree(row.replace('\'', '"')));

        assertThat(String.join(
                        " ~ ",
                        problem.id(),
                        problem.prompt(),
                        problem.chat().json().replace('"', '\''),
                        problem.answer(),
                        problem.extra().toString()))
                .isEqualTo(expected);
    }
}
