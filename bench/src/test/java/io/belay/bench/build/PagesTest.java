package io.belay.bench.build;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Whoever follows a link, or looks for a type that a page names, finds it. */
class PagesTest
{
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("^#+ +(.+?) *$", Pattern.MULTILINE);
    private static final Pattern CODE = Pattern.compile("```.*?```", Pattern.DOTALL);
    /** A type stands by itself, or with a method behind it: {@code QuorumTest.shouldCount}. */
    private static final Pattern TYPE = Pattern.compile("(?:`|\\{@code )([A-Z][a-z]\\w*[A-Z]\\w*)(?:\\.(\\w+))?[`}]");
    private static final int FOLDERS_DEEP = 4;

    @Test
    void shouldLeadSomewhereWithEachLink() throws IOException
    {
        final List<Path> pages = pages(Repository.root());

        assertTrue(pages.size() >= 6, () -> "" + pages);
        assertEquals(List.of(), deadLinks(pages));
    }

    @Test
    void shouldFindADeadLinkAndADeadAnchor() throws IOException
    {
        final Path page = Files.createTempFile("page", ".md");
        final String name = page.getFileName().toString();
        Files.writeString(page, "# A `good` place, 2\n[a](#a-good-place-2) [b](#nowhere) [c](none.md) [d](https://example.org)");
        try
        {
            assertEquals(List.of(name + ": #nowhere", name + ": none.md"), deadLinks(List.of(page)));
        }
        finally
        {
            Files.delete(page);
        }
    }

    @Test
    void shouldNameTypesAndTestsThatAreThere() throws IOException
    {
        final Path root = Repository.root();
        final Map<String, Path> sources = new HashMap<>();
        final List<Path> texts = new ArrayList<>(List.of(root.resolve("engine/ARCHITECTURE.md")));
        for (final Path source : sources(root))
        {
            sources.put(source.getFileName().toString(), source);
            if (source.endsWith("package-info.java"))
            {
                texts.add(source);
            }
        }

        final String messages = Files.readString(root.resolve("sbe-schemas/PROTOCOL.md"));
        final List<String> absent = new ArrayList<>();
        for (final Path text : texts)
        {
            for (final Matcher type = TYPE.matcher(Files.readString(text)); type.find();)
            {
                final Path source = sources.get(type.group(1) + ".java");
                if (!messages.contains(" | " + type.group(1) + " | ") &&
                    (null == source || (null != type.group(2) && !Files.readString(source).contains(" " + type.group(2)))))
                {
                    absent.add(root.relativize(text) + ": " + type.group(1));
                }
            }
        }

        assertEquals(List.of(), absent);
    }

    private static List<Path> sources(final Path root) throws IOException
    {
        final List<Path> sources = new ArrayList<>();
        for (final Path folder : found(root, (path) -> path.endsWith("src")))
        {
            try (Stream<Path> files = Files.walk(folder))
            {
                files.filter((file) -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }

        return sources;
    }

    private static List<Path> pages(final Path root) throws IOException
    {
        return found(root, (path) -> path.toString().endsWith(".md"));
    }

    private static List<Path> found(final Path root, final Predicate<Path> isWanted) throws IOException
    {
        try (Stream<Path> paths = Files.walk(root, FOLDERS_DEEP))
        {
            return paths
                .filter(isWanted)
                .filter((path) -> !root.relativize(path).toString().contains("target"))
                .sorted()
                .toList();
        }
    }

    /** Those of other sites are not followed: a test needs no network. */
    static List<String> deadLinks(final List<Path> pages) throws IOException
    {
        final List<String> dead = new ArrayList<>();
        for (final Path page : pages)
        {
            for (final Matcher link = LINK.matcher(text(page)); link.find();)
            {
                final String[] parts = link.group(1).split("#", 2);
                final Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
                final boolean isThere = Files.exists(target) && (1 == parts.length || anchors(target).contains(parts[1]));
                if (!isThere && !link.group(1).startsWith("https://"))
                {
                    dead.add(page.getFileName() + ": " + link.group(1));
                }
            }
        }

        return dead;
    }

    private static String text(final Path page) throws IOException
    {
        return CODE.matcher(Files.readString(page)).replaceAll("");
    }

    /** As GitHub makes them of headings. */
    private static Set<String> anchors(final Path page) throws IOException
    {
        return HEADING.matcher(text(page)).results()
            .map((heading) -> heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
            .collect(Collectors.toCollection(HashSet::new));
    }
}
