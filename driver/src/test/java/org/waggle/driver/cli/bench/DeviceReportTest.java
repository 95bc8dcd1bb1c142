package org.waggle.driver.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeviceReportTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /home/ann lee/libcudnn.so.9: cannot open      | <path>: cannot open
            Cannot read file:/home/ann/model (try again)  | Cannot read <path>(try again)
            failed at "/home/ann/a.cpp":12, see ~/notes   | failed at "<path>":12, see <path>
            Cannot read s3a://company/model: denied       | Cannot read <path>: denied
            device(s) is/are busy at 3 GB/s, products / 3 | device(s) is/are busy at 3 GB/s, products / 3
            """)
    void messagesLoseTheirPaths(String message, String reported) {
        assertThat(DeviceReport.anonymous(message)).isEqualTo(reported);
    }
}
