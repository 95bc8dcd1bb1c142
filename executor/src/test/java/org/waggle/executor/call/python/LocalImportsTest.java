package org.waggle.executor.call.python;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalImportsTest {
    private static final List<String> FORMS = List.of(
            "import os, lib.%s as other",
            "from lib.%s import *",
            "from lib import (\n  x,  # (y)\n  %s,\n)",
            "from . import x, \\\n  %s",
            "def f():\n\tfrom .%s import x",
            "import os; import lib.%s",
            "if x: from lib import(%s)\r");

    @Test
    void exactlyTheReachableModulesAreCollectedHoweverImportsAreWritten(@TempDir Path root) throws IOException {
        Files.writeString(Files.createDirectory(root.resolve("lib")).resolve("__init__.py"), "");
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 100; round++) {
            int[] imported = random.ints(6, 0, 6).toArray();
            Set<String> reachable = new TreeSet<>(Set.of("lib/__init__.py"));
            int next = 0;
            for (int i = 0; i < imported.length; i++) {
                String statement = FORMS.get(random.nextInt(FORMS.size())).replace("%s", "m" + imported[i]);
                Files.writeString(root.resolve("lib/m" + i + ".py"), "# import lib.m5\n" + statement + "\nm4 = 1\n");
                reachable.add("lib/m" + next + ".py");
                next = imported[next];
            }

            assertThat(LocalImports.collect(List.of(root), LocalImports.filesOf("lib.m0"))
                            .keySet())
                    .isEqualTo(reachable);
        }
    }
}
