package org.waggle.executor.engine.runtime;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/**
 * Turns Python files of ordinary PyTorch into the TorchScript that libtorch compiles without Python.
 *
 * <p>Libtorch does not resolve imports. It needs fully qualified function and class names, entry points that are
 * methods of a class, and its own spelling of some PyTorch names. Line numbers are preserved, so libtorch's errors
 * point to the source line.
 */
final class ScriptLinker {
    private static final Set<String> LIBRARIES = Set.of("torch", "typing");

    /** Maps PyTorch's names to their spelling in libtorch, where dtypes are integers. */
    private static final Map<String, String> SPELLINGS = Map.of(
            "F.",
            "torch.",
            "torch.ops.",
            "ops.",
            "torch.autograd.grad",
            "torch.grad",
            "torch.dtype",
            "int",
            "torch.float32",
            "6",
            "torch.float16",
            "5",
            "torch.bfloat16",
            "15");

    private static final Pattern DOCSTRING = Pattern.compile("\"\"\".*?\"\"\"", Pattern.DOTALL);
    private static final Pattern IMPORT = Pattern.compile("(?m)^(?:import .*|from (\\w+) import (\\([^)]*\\)|.*))$");
    private static final Pattern DEFINITION = Pattern.compile("(?m)^(?:def|class) (\\w+)");

    /** Matches function calls and all references to classes. */
    private static final Pattern USE = Pattern.compile("(?<![\\w.])(?<!def )(?<!class )(?:\\w+(?=\\()|[A-Z]\\w*)");

    private final UnaryOperator<String> files;
    private final Map<String, String> linked = new LinkedHashMap<>();

    private ScriptLinker(UnaryOperator<String> files) {
        this.files = files;
    }

    /**
     * Links a file and its transitive imports.
     *
     * @param className the class that gets the functions of the first file as its methods
     * @param first name of that file, without {@code .py}
     * @param files maps a file name to its source
     * @return the linked sources by file name
     * @throws RunException if a name is defined twice in a file, or imported from a file that does not define it
     */
    static Map<String, String> link(String className, String first, UnaryOperator<String> files) {
        ScriptLinker linker = new ScriptLinker(files);
        linker.add(first);
        linker.linked.computeIfPresent(
                first, (file, text) -> inClass(className, text.replace(fullName(file, ""), "self.")));
        return linker.linked;
    }

    private void add(String file) {
        String text = files.apply(file);
        linked.put(file, text);
        Map<String, String> names = new HashMap<>();
        definitions(text).forEach(name -> define(names, file, name, fullName(file, name)));
        IMPORT.matcher(text)
                .results()
                .filter(line -> line.group(1) != null && !LIBRARIES.contains(line.group(1)))
                .forEach(line -> importNames(names, file, line));
        String code = blank(IMPORT, blank(DOCSTRING, text));
        linked.put(file, spelled(USE.matcher(code).replaceAll(use -> names.getOrDefault(use.group(), use.group()))));
    }

    private void importNames(Map<String, String> names, String file, MatchResult line) {
        String from = line.group(1);
        if (!linked.containsKey(from)) {
            add(from);
        }
        List<String> there = definitions(files.apply(from));
        for (String item : line.group(2).replaceAll("#.*|[()]", "").strip().split("\\s*,\\s*")) {
            String[] renamed = item.split("\\s+as\\s+");
            String name = renamed[0];
            if (!there.contains(name)) {
                throw invalid(name, file, "is imported from %s.py, which doesn't define it".formatted(from));
            }
            define(names, file, renamed[renamed.length - 1], fullName(from, name));
        }
    }

    private static void define(Map<String, String> names, String file, String name, String fullName) {
        if (names.put(name, fullName) != null) {
            throw invalid(name, file, "is defined twice: rename one");
        }
    }

    private static RunException invalid(String name, String file, String why) {
        return new RunException(FailureKind.INTERNAL, "Invalid name: %s in %s.py (%s)".formatted(name, file, why));
    }

    private static List<String> definitions(String text) {
        return DEFINITION.matcher(text).results().map(found -> found.group(1)).toList();
    }

    private static String fullName(String file, String name) {
        return "__torch__." + file + "." + name;
    }

    private static String spelled(String code) {
        String spelled = code;
        for (Map.Entry<String, String> name : SPELLINGS.entrySet()) {
            spelled = spelled.replaceAll("(?<![\\w.])" + Pattern.quote(name.getKey()), name.getValue());
        }
        return spelled;
    }

    /** Removes a pattern's matches but keeps their line breaks. */
    private static String blank(Pattern pattern, String text) {
        return pattern.matcher(text).replaceAll(found -> found.group().replaceAll("[^\n]+", ""));
    }

    /** Wraps a source's functions in a class, whose header replaces the lines before the first definition. */
    private static String inClass(String name, String text) {
        Matcher function = DEFINITION.matcher(text);
        int begin = function.find() ? function.start() : text.length();
        long above = text.substring(0, begin).lines().count();
        String head =
                "class %s(Module):\n  __parameters__ = []\n  __buffers__ = []\n  training : bool\n".formatted(name);
        String methods = text.substring(begin).replaceAll("(?m)^def (\\w+)\\(", "def $1(self, ");
        return head
                + "\n".repeat((int) Math.max(0, above - head.lines().count()))
                + methods.replaceAll("(?m)^(?=.)", "  ");
    }
}
