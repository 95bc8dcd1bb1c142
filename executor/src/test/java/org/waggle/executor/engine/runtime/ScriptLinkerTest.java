package org.waggle.executor.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ScriptLinkerTest {
    private static final String PIECES = """
            import torch
            from torch import Tensor


            def half(x: Tensor) -> Tensor:
                return x.to(torch.float32) / 2
            """;

    private static Map<String, String> linked(String called, String pieces) {
        Map<String, String> files = Map.of("called", called, "pieces", pieces);
        return ScriptLinker.link("Script", "called", file -> Objects.requireNonNull(files.get(file)));
    }

    @Test
    void importedNamesAreFullAndWhatIsCalledFromJavaIsAMethod() {
        Map<String, String> linked = linked("""
                from torch import Tensor

                from pieces import half


                # the head of the class takes more lines than the imports
                def quarter(x: Tensor) -> Tensor:
                    return half(half(x))
                """, PIECES);

        assertThat(linked.get("called"))
                .contains("class Script(Module):")
                .contains("  def quarter(self, x: Tensor) -> Tensor:")
                .contains("return __torch__.pieces.half(__torch__.pieces.half(x))");
        assertThat(linked.get("pieces")).contains("x.to(6) / 2").doesNotContain("import");
    }

    @Test
    void aNameThatMeansTwoThingsOrNothingIsRefused() {
        assertThatThrownBy(() -> linked("from pieces import half\n\ndef half(x: int) -> int:\n    return x\n", PIECES))
                .hasMessage("Invalid name: half in called.py (is defined twice: rename one)");
        assertThatThrownBy(() -> linked("from pieces import third\n", PIECES))
                .hasMessage("Invalid name: third in called.py (is imported from pieces.py, which doesn't define it)");
    }

    @Test
    void anImportCanBeRenamed() {
        String called = "from pieces import half as halved  # to avoid a clash\n\ndef half(x):\n    return halved(x)\n";
        assertThat(linked(called, PIECES).get("called"))
                .contains("def half(self, x)", "return __torch__.pieces.half(x)");
    }
}
