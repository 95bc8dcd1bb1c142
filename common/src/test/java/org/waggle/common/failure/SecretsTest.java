package org.waggle.common.failure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    @Test
    void aTokenizersTokensAreNotSecrets() {
        assertThat(List.of("eos-token", "pad_token", "prompt-key")).noneMatch(Secrets::isSecretName);
        assertThat(List.of("hf-token", "token", "api-key")).allMatch(Secrets::isSecretName);
    }

    @Test
    void aSecretsNameNeedsNoSeparator() {
        assertThat(List.of("NGROK_AUTHTOKEN", "--accesskey", "PGPASSWORD", "clientsecret", "OPENAIKEY"))
                .allMatch(Secrets::isSecretName);
        assertThat(List.of("--max-tokens", "monkey", "--hotkey", "keyboard", "tokenizer"))
                .noneMatch(Secrets::isSecretName);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            Cannot call https://bee:ho@ney@x.org/v1?key=honey: no connection | Cannot call https://x.org/v1: no connection
            s3a://id:honey@hive/sums?.jsonl                                 | s3a://hive/sums?.jsonl
            abfss://container@account/a                                     | abfss://container@account/a
            jdbc:postgresql://db/a?user=bee&password=honey&ssl=1            | jdbc:postgresql://db/a?user=bee&password=***&ssl=1
            jdbc:oracle:thin:bee/honey@//db:1521/hive                       | jdbc:oracle:thin:bee/***@//db:1521/hive
            jdbc:oracle:thin:@//db:1521/hive                                | jdbc:oracle:thin:@//db:1521/hive
            https://x.org/api/s/aG9uZXkgaXMgc3dlZXQgMTIz==/mcp              | https://x.org/api/s/***/mcp
            https://x.org/123e4567-e89b-12d3-a456-426614174000/sse          | https://x.org/***/sse
            https://x.org/HuggingFaceTB/SmolLM2-135M-Instruct/config.json   | https://x.org/HuggingFaceTB/SmolLM2-135M-Instruct/config.json
            --reward {headers: {A: "ho}ney", B: honey}, votes: 0}           | --reward {headers: {***}, votes: 0}
            rewards={"headers": {"X-Auth": "honey"}}                        | rewards={"headers": {***}}
            --set rewards.a.headers.X-Auth=Token honey (rewards.a)          | --set rewards.a.headers.X-Auth=*** (rewards.a)
            {header: {Authorization: Bearer honey}, api_key: honey}         | {header: {Authorization: ***}, api_key: ***}
            Unknown key: max-token (known: headers, url)                    | Unknown key: max-token (known: headers, url)
            """)
    void messagesHaveNoSecrets(String text, String redacted) {
        assertThat(RunException.input("%s", text)).hasMessage(redacted);
        assertThat(Secrets.redact(redacted)).isEqualTo(redacted);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            Find the error in python        | false
            Terror of python                | false
            {"text": "error in python"}     | false
            {"error": null, "in": "python"} | false
            {"error": "", "in": "python"}   | false
            [ERROR] python                  | true
            An error occurred in python     | true
            requests.HTTPError: python      | true
            {"error": "python"}             | true
            """)
    void aResultIsAnErrorOnlyIfItOpensLikeOne(String text, boolean isError) {
        assertThat(Secrets.maskResult(text, List.of("python"), List.of()))
                .isEqualTo(isError ? text.replace("python", "***") : text);
    }

    @Test
    void knownValuesAreMaskedWhole() {
        assertThat(Secrets.mask("1 honeycomb", List.of("1", "honey", "honeycomb")))
                .isEqualTo("1 ***");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://",
                "a://b:",
                "headers: {",
                "headers= ",
                "password: '",
                "authorization: ",
                ".",
                "a/",
                "jdbc:oracle:thin:a/"
            })
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("slow")
    void longRepetitiveTextIsRedactedQuickly(String piece) {
        // Linear work takes under a second on so long a text, and quadratic work longer than the timeout.
        assertThat(Secrets.redact("http://x" + piece.repeat(320_000) + "\nhttp://x?honey"))
                .endsWith("\nhttp://x");
    }
}
