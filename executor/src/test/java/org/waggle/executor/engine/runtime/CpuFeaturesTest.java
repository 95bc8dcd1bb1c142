package org.waggle.executor.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files hold the feature lines of real machines. */
class CpuFeaturesTest {
    private static CpuFeatures cpu(String name, Map<String, String> variables) throws IOException {
        return CpuFeatures.of(Files.readString(Path.of("src/test/resources/cpuinfo", name + ".txt")), variables);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        epyc-avx2,               false, false
        skylake,                 false, false
        zen4,                    true,  false
        emerald-rapids,          true,  true
        amx-without-avx512-bf16, true,  true
        neoverse-n1,             false, false
        neoverse-v1,             true,  false
        """)
    void onlyCpusWithBfloat16InstructionsMultiplyIt(String name, boolean bfloat16, boolean amx) throws IOException {
        CpuFeatures features = cpu(name, Map.of());

        assertThat(features.flags()).isNotEmpty();
        assertThat(features.multipliesBfloat16()).isEqualTo(bfloat16);
        assertThat(features.hasAmx()).isEqualTo(amx);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        emerald-rapids, ONEDNN_MAX_CPU_ISA, AVX2,             false
        emerald-rapids, ONEDNN_MAX_CPU_ISA, AVX512_CORE,      false
        emerald-rapids, DNNL_MAX_CPU_ISA,   avx512_core_vnni, false
        emerald-rapids, ONEDNN_MAX_CPU_ISA, AVX512_CORE_BF16, true
        emerald-rapids, ONEDNN_MAX_CPU_ISA, DEFAULT,          true
        skylake,        ONEDNN_MAX_CPU_ISA, AVX512_CORE_AMX,  false
        """)
    void aLimitOfOneDnnCanOnlyRemoveInstructions(String name, String variable, String limit, boolean bfloat16)
            throws IOException {
        assertThat(cpu(name, Map.of(variable, limit)).multipliesBfloat16()).isEqualTo(bfloat16);
    }

    @Test
    void theNewerVariableTakesPrecedence() throws IOException {
        Map<String, String> both = Map.of("ONEDNN_MAX_CPU_ISA", "AVX512_CORE_BF16", "DNNL_MAX_CPU_ISA", "AVX2");

        assertThat(cpu("zen4", both).multipliesBfloat16()).isTrue();
    }

    @Test
    void aSystemWithoutAListOfFeaturesComputesInFloat32() {
        assertThat(CpuFeatures.of("", Map.of()).multipliesBfloat16()).isFalse();
    }
}
