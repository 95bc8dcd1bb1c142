package org.waggle.common.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CellJsonTest {
    @ParameterizedTest
    @CsvSource(delimiter = '~', quoteCharacter = '`', textBlock = """
        ['Paris' 'Paris, France']                     ~ ["Paris","Paris, France"]
        ["it's" 'None' None]                          ~ ["it's","None",null]
        ['a', None]                                   ~ ["a",null]
        [ 1 -2 30]                                    ~ [1,-2,30]
        [1.  2.5 1.e+02 nan]                          ~ [1.0,2.5,100.0,null]
        [ True False]                                 ~ [true,false]
        [[1 2] [3 4]]                                 ~ [[1,2],[3,4]]
        [array(['a', 'b'], dtype='<U1') array(['c'])] ~ [["a","b"],["c"]]
        [{'a': 1, 'b': True} {'a': 2, 'b': None}]     ~ [{"a":1,"b":true},{"a":2,"b":null}]
        """)
    void printedListsAndArraysAreRead(String cell, String json) {
        assertThat(CellJson.parsed(new TextNode(cell))).hasToString(json);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1 500, 2 500]", "[1 - 2]", "[1 2 ... 9]", "['a', 'b' 'c']", "[\"a\" \"b\"]", "[1] [2]"})
    void anAmbiguousOrShortenedListStaysText(String cell) {
        assertThat(CellJson.parsed(new TextNode(cell))).isEqualTo(new TextNode(cell));
    }
}
