package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the links and the terminology of the Markdown pages, and the references to them in source code. */
class ManualTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LOCAL_LINK = Pattern.compile("]\\((?!https?:)([^)\\s]+)\\)");
    private static final Pattern PAGE_PATH = Pattern.compile("(plugins/\\w+/)?docs/[\\w/-]+\\.md(#[\\p{L}\\w-]+)?");
    private static final Pattern SOURCE_FILE =
            Pattern.compile("Dockerfile|.*\\.(java|py|cpp|sh|yaml|xml|toml|tpl|txt)");
    private static final Pattern OUTPUT_FOLDER = Pattern.compile("\\..*|target|runs|build|dist|venv");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern TABLE = Pattern.compile("(?m)((?:^\\|.*\\n)++)");
    private static final Pattern CELL_BORDER = Pattern.compile("(?<!\\\\)\\|");

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            judges? in words;              LLM judge
            judges? of steps;              process reward model
            the way back;                  backward pass
            recorded steps;                CUDA graphs
            imitation;                     supervised fine-tuning
            answer(s|ing)? a table;        batch inference
            the same bytes;                bitwise identical
            last bits;                     rounding differences
            whatever (its )?company;       batch-invariant
            token that fills;              padding token
            factors of 11 bits;            TF32
            likeliest tokens?;             greedy decoding
            whole numbers?;                integer
            fail(s|ed) by chance;          transient failure
            read its test;                 contaminated
            who is asking;                 credentials
            strangers?;                    untrusted peer
            unless said;                   by default
            """)
    void theManualUsesStandardTerms(String phrase, String standardTerm) throws IOException {
        Pattern pattern = Pattern.compile("(?i)\\b" + phrase.replace(" ", "\\s+") + "\\b");
        List<String> found = new ArrayList<>();
        for (Path page : ManualPages.all()) {
            pattern.matcher(Files.readString(page)).results().forEach(hit -> found.add(page + ": " + hit.group()));
        }

        assertThat(found).as("write \"%s\" instead", standardTerm).isEmpty();
    }

    @Test
    void everyLinkLeadsToAFileAndHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : ManualPages.all()) {
            for (String link : find(LOCAL_LINK, page)) {
                if (!resolves(link, page)) {
                    broken.add(page + ": " + link);
                }
            }
        }

        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageThatSourceCodeNamesExistsWithItsHeading() throws IOException {
        Map<String, Path> named = new TreeMap<>();
        for (Path source : sources(ROOT)) {
            // Decodes leniently, because some test data is not UTF-8.
            String text = new String(Files.readAllBytes(source), StandardCharsets.UTF_8);
            PAGE_PATH.matcher(text).results().forEach(path -> named.put(path.group(), source));
        }

        assertThat(named.keySet())
                .isNotEmpty()
                .allSatisfy(path -> assertThat(resolves(path, ROOT.resolve("README.md")))
                        .as("%s names %s", named.get(path), path)
                        .isTrue());
    }

    @Test
    void noTableRowHasMoreCellsThanItsHeader() throws IOException {
        List<String> truncated = new ArrayList<>();
        for (Path page : ManualPages.all()) {
            for (String table : find(TABLE, page)) {
                long header = borders(table.lines().findFirst().orElseThrow());
                table.lines().filter(row -> borders(row) > header).forEach(row -> truncated.add(page + ": " + row));
            }
        }

        assertThat(truncated).isEmpty();
    }

    private static long borders(String row) {
        return CELL_BORDER.matcher(row).results().count();
    }

    @Test
    void theIndexListsEveryGuide() throws IOException {
        Path docs = ROOT.resolve("docs");
        List<Path> folders = List.of(docs.resolve("guides"), docs.resolve("deploy"));
        List<String> guides = ManualPages.all().stream()
                .filter(page -> folders.contains(page.getParent()))
                .map(page -> docs.relativize(page).toString())
                .toList();

        assertThat(guides).isNotEmpty().isSubsetOf(find(LOCAL_LINK, docs.resolve("README.md")));
    }

    @Test
    void theManualLinksToEveryPageBesideAPlugin() throws IOException {
        Set<Path> linked = new HashSet<>();
        for (Path page : ManualPages.all()) {
            for (String link : find(LOCAL_LINK, page)) {
                linked.add(page.resolveSibling(link.split("#", 2)[0]).normalize());
            }
        }

        assertThat(ManualPages.besidePlugins()).isNotEmpty().allMatch(linked::contains);
    }

    private static List<Path> sources(Path folder) throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                if (Files.isDirectory(entry) && !OUTPUT_FOLDER.matcher(name).matches()) {
                    sources.addAll(sources(entry));
                } else if (SOURCE_FILE.matcher(name).matches()) {
                    sources.add(entry);
                }
            }
        }
        return sources;
    }

    private static boolean resolves(String link, Path page) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
    }

    /** Returns the anchors that GitHub generates, which numbers repeated headings. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        for (String heading : find(HEADING, page)) {
            String slug = heading.toLowerCase(Locale.ROOT)
                    .replaceAll("(?U)[^\\w -]", "")
                    .replace(' ', '-');
            String anchor = slug;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = slug + "-" + repeat;
            }
        }
        return anchors;
    }

    /** Returns the first group of each match outside code blocks. */
    private static List<String> find(Pattern pattern, Path page) throws IOException {
        String prose = CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
        return pattern.matcher(prose).results().map(match -> match.group(1)).toList();
    }
}
