package org.waggle.driver.dataset.reader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.spark.sql.RowFactory;
import org.junit.jupiter.api.Test;
import org.waggle.driver.dataset.reader.ColumnDecoder.Column;
import org.waggle.driver.dataset.reader.ColumnDecoder.Kind;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;

class ColumnDecoderTest {
    private static String number(String text) throws BadRow {
        ColumnDecoder decoder = new ColumnDecoder(List.of(new Column("a", Kind.NUMBER, List.of())), false);
        return RowValues.shown(decoder.decode(RowFactory.create(text)).path("a"));
    }

    @Test
    void aNumberIsWrittenAsPeopleWriteIt() throws BadRow {
        assertThat(number("1.2345678E7")).isEqualTo("12345678");
        assertThat(number("5.0")).isEqualTo("5");
        assertThat(number("100")).isEqualTo("100");
        assertThat(number("-0.25")).isEqualTo("-0.25");
        assertThat(number("12345678901234567890.12")).isEqualTo("12345678901234567890.12");
        assertThat(number("Infinity")).isEqualTo("Infinity");
    }
}
