package org.waggle.driver.dataset.reader;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.RunException;
import org.waggle.executor.prompt.task.DataFormat;

/** A small table, as spreadsheets, databases and people save it. */
class SavedCsvTest {
    private static final String CLEAN =
            "id,q,a\n1,\"Süß, oder \"\"sauer\"\"?\",007\n2,\"two\nlines\",\"1,5\"\n3,x; y,z\n";
    private static final List<String> ROWS = List.of("007|Süß, oder \"sauer\"?", "1,5|two\nlines", "z|x; y");

    @TempDir
    private Path folder;

    private SavedFiles files;

    @BeforeEach
    void wantTwoColumns() {
        files = new SavedFiles(folder, DataFormat.CSV, new TreeSet<>(List.of("a", "q")));
    }

    private List<String> rows(String text) throws IOException {
        return files.rows("table.csv", text.getBytes(UTF_8));
    }

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(strings = {";", "\t", "|"})
    void anotherSeparatorIsFoundInTheLineOfNames(String separator) throws IOException {
        String text = "id,q,a\n1,\"Süß, oder \"\"sauer\"\"?\",007\n2,\"two\nlines\",\"1,5\"\n3,\"x; y\",z\n"
                .replaceAll(",(?! |5)", java.util.regex.Matcher.quoteReplacement(separator));

        assertThat(rows(text)).isEqualTo(ROWS);
        assertThat(rows("sep=" + separator + "\r\n" + text)).isEqualTo(ROWS);
    }

    @Test
    void marksEncodingsAndCompressionsAreNoPartOfTheText() throws IOException {
        assertThat(rows("\uFEFF" + CLEAN)).isEqualTo(ROWS);
        assertThat(files.rows("utf16.csv", ("\uFEFF" + CLEAN).getBytes(UTF_16LE)))
                .isEqualTo(ROWS);
        assertThat(files.rows("packed.csv.gz", gzip(CLEAN))).isEqualTo(ROWS);
        assertThat(files.rows("packed.csv.zst", Zstd.compress(CLEAN.getBytes(UTF_8))))
                .isEqualTo(ROWS);
        assertThat(files.rows("unpacked.csv.gz", CLEAN.getBytes(UTF_8))).isEqualTo(ROWS);
    }

    @Test
    void emptyLinesAndColumnsStandForNothing() throws IOException {
        assertThat(rows("\n" + CLEAN.replace("\n3", "\n\n   \n,,\n3"))).isEqualTo(ROWS);
        assertThat(rows("id,q,a,,\n1,x,y,,\n2,z,w\n3,v,u,,,,\n")).containsExactly("y|x", "w|z", "u|v");
    }

    @Test
    @Tag("slow")
    void linesMayEndInSeveralWays() throws IOException {
        assertThat(rows("q,a\r\n1,2\r\n3,4\n5,6\n7,8\r\n")).containsExactly("2|1", "4|3", "6|5", "8|7");
        assertThat(rows("q,a\n1,2\r\n3,\"4\"\r\n5,6\n")).containsExactly("2|1", "4|3", "6|5");
        assertThat(rows("q,a\r1,2\r3,4")).containsExactly("2|1", "4|3");
        assertThat(rows("q,a\r\n" + "1,2\n".repeat(100_000))).hasSize(100_000);
    }

    @Test
    void quotesMayStandBehindABackslashAsSparkWritesThem() throws IOException {
        assertThat(rows("q,a\n\"say \\\"hi, you\\\"\",1\n\"C:\\\\\",2\n"))
                .containsExactly("1|say \"hi, you\"", "2|C:\\");
        assertThat(rows("q,a\n\"C:\\\",2\n")).containsExactly("2|C:\\");
    }

    @Test
    void filesThatWereJoinedBringTheirNamesAgain() throws IOException {
        assertThat(rows("q,a\n1,2\nq,a\n3,4\n")).containsExactly("2|1", "4|3");
    }

    @Test
    void aSeparatorInATextWithoutQuotesMovesNoValueIntoAnotherColumn() throws IOException {
        assertThat(rows("q,a,\nWhat is 1,000+1?,1001\n1,2,\n"))
                .containsExactly("line 2: it has 3 values for 3 columns (separated by ',')", "2|1");
    }

    @Test
    void valuesAtTheEndThatNobodyWantsMayBeMissing() throws IOException {
        assertThat(rows("q,a,note\n1,2,x\n3,4\n")).containsExactly("2|1", "4|3");
    }

    @Test
    void aBlankAfterEachSeparatorBelongsToNoValue() throws IOException {
        assertThat(rows("id, q, a\n1, \"x, y\", 2\n")).containsExactly("2|x, y");
    }

    @Test
    void paddingIsDetectedWhenOnlyTheFirstColumnIsWanted() throws IOException {
        SavedFiles first = new SavedFiles(folder, DataFormat.CSV, new TreeSet<>(List.of("q")));

        assertThat(first.rows("first.csv", "q, a\n1, \"x, y\"\n".getBytes(UTF_8)))
                .containsExactly("1");
    }

    @Test
    void aColumnNamedWithItsLeadingSpaceKeepsThePadding() throws IOException {
        SavedFiles stored = new SavedFiles(folder, DataFormat.CSV, new TreeSet<>(List.of(" a", "q")));

        assertThat(stored.rows("stored.csv", "q, a\n1, 2\n".getBytes(UTF_8))).containsExactly(" 2|1");
    }

    @Test
    void aSingleColumnNeedsNoSeparator() throws IOException {
        SavedFiles one = new SavedFiles(folder, DataFormat.CSV, new TreeSet<>(List.of("text")));

        assertThat(one.rows("one.csv", "text\nWell, yes; no\n\"Quoted, too\"\n".getBytes(UTF_8)))
                .containsExactly("Well, yes; no", "Quoted, too");
    }

    @Test
    void whatWaggleHasReadSoFarItReadsTheSameWay() throws IOException {
        // Read by version 0.1.0: what a question says decides whether it is held out.
        assertThat(
                        rows(
                                "q,a,n\n\"a\r\nb\",1,\nit is 5\" tall,2,\"x\ny\"\n\"say \"\"hi\"\"\",\"\"\" 3 \"\"\",z\n padded ,x;y,é\n"))
                .containsExactly("1|a\r\nb", "2|it is 5\" tall", "\" 3 \"|say \"hi\"", "x;y| padded ");
        assertThat(rows("q,a\r\n\"a\r\nb\",1\r\nit is 5,2\"\r\n\"e\nf\",007\r\n"))
                .containsExactly("1|a\nb", "2\"|it is 5", "007|e\nf");
    }

    @Test
    void aRowThatDoesNotFitIsToldWithItsLine() throws IOException {
        assertThat(rows("q,a\n\"1\n1\",2\n\n3\n4,5,6\n7,\"8\n9,0\n"))
                .containsExactly(
                        "2|1\n1",
                        "line 5: it has 1 values for 2 columns (separated by ',')",
                        "line 6: it has 3 values for 2 columns (separated by ',')",
                        "line 7: it has a quote that is never closed");
    }

    @Test
    void anUnmatchedQuoteDoesNotJoinRows() throws IOException {
        assertThat(rows("q,a\n\"Best film,1\nDull,2\nA \"comedy\" at best,3\n\"\"\"So\"\"\nlong\",4\n"))
                .containsExactly("line 2: it has a quote that is never closed", "4|\"So\"\nlong");
    }

    @Test
    void aLineBreakWithoutQuotesEndsARow() throws IOException {
        assertThat(rows("q,a\r\nc\nd,2\r\n"))
                .containsExactly("line 2: it has 1 values for 2 columns (separated by ',')", "2|d");
    }

    @Test
    void aDamagedLetterInAnyColumnIsToldWithItsLine() throws IOException {
        assertThat(files.rows("table.csv", "q,a,note\n1,2,\nBär,3,\n4,5,Bär\n6,7,\n".getBytes(ISO_8859_1)))
                .containsExactly(
                        "2|1",
                        "line 3: it is not UTF-8 (save the file as UTF-8)",
                        "line 4: it is not UTF-8 (save the file as UTF-8)",
                        "7|6");
        assertThatThrownBy(() -> files.rows("latin.csv", "q,a,Größe\n1,2,3\n".getBytes(ISO_8859_1)))
                .hasMessage("line 1: it is not UTF-8 (save the file as UTF-8)");
    }

    @Test
    void anEmojiWithTheDarkestSkinToneIsText() throws IOException {
        assertThat(rows("q,a\n👍🏿,1\n")).containsExactly("1|👍🏿");
    }

    @Test
    void allMembersOfAGzipFileAreReadAndATextMayStartLikeZlib() throws IOException {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        joined.write(gzip("q,a\n1,2\n"));
        joined.write(gzip("3,4\n"));

        assertThat(files.rows("joined.csv.gz", joined.toByteArray())).containsExactly("2|1", "4|3");
        assertThat(rows("x^2,q,a\n0,1,2\n")).containsExactly("2|1");
    }

    @Test
    void aTitleAboveTheHeaderIsSkipped() throws IOException {
        for (String title :
                List.of("Report\n", "Report,,\n,,\n", "\"Sales,\nQ3\"\nExported:,2024\n\n", "sep=,\nReport\n")) {
            assertThat(rows(title + CLEAN)).as(title).isEqualTo(ROWS);
            assertThat(rows((title + CLEAN).replace("\n", "\r\n"))).as(title).isEqualTo(ROWS);
        }
    }

    @Test
    void theFirstEscapedQuoteDecidesHowQuotesAreEscapedWhereverItIs() throws IOException {
        String start = "q,a\n" + "plain,0\n".repeat(20_000);

        assertThat(rows(start + "\"say \\\"hi\\\", \\\\frac\",1\n")).endsWith("1|say \"hi\", \\frac");
        assertThat(rows(start + "\"say \"\"hi\"\", \\\\frac\",1\nG\\\"odel,2\n"))
                .endsWith("1|say \"hi\", \\\\frac", "2|G\\\"odel");
    }

    @Test
    void aFileOfAnotherKindIsRefusedWithItsCause() {
        assertRefused("x;y;z\n\nid;q;a\n1;2;3\n", "its header is in line 3");
        assertRefused("q,b,q\n1,2,3\n", "it has no column 'a' (it has: q0, b, q2)");
        assertRefused("q,a,q\n1,2,3\n", "it has several columns 'q' (rename all but one; it has: q0, a, q2)");
        assertRefused("PK\u0003\u0004", "it is a ZIP archive or a workbook");
        assertThatThrownBy(() -> files.rows("unmarked.csv", CLEAN.getBytes(UTF_16LE)))
                .isInstanceOf(RunException.class)
                .hasMessageEndingWith("UTF-16 without a byte-order mark (save it as UTF-8)");
    }

    private void assertRefused(String text, String message) {
        assertThatThrownBy(() -> rows(text))
                .isInstanceOf(RunException.class)
                .hasMessageStartingWith("Cannot read data ")
                .hasMessageContaining(message);
    }
}
