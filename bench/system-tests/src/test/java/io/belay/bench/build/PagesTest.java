package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

/** Checks the links of all Markdown pages, the manual's table of contents, and the types that the design pages name. */
class PagesTest
{
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("^#+ +(.+?) *$", Pattern.MULTILINE);
    private static final Pattern CODE = Pattern.compile("```.*?```", Pattern.DOTALL);
    /** Matches a type name, optionally followed by a member: {@code QuorumTest.shouldCount}. */
    private static final Pattern TYPE = Pattern.compile("(?:`|\\{@code )([A-Z][a-z]\\w*[A-Z]\\w*)(?:\\.(\\w+))?[`}]");
    /** Options of systemd that the design pages mention, and that look like type names. */
    private static final Set<String> NOT_TYPES =
        Set.of("DynamicUser", "MemoryDenyWriteExecute", "PrivateDevices", "PrivateUsers", "RemoveIPC");

    @Test
    void shouldHaveNoBrokenLinks() throws IOException
    {
        final List<Path> pages = pages(Repository.root());

        assertTrue(pages.contains(Repository.manual().resolve("reference/commands.md")), pages::toString);
        assertEquals(List.of(), deadLinks(pages));
    }

    @Test
    void shouldListEachPageOfTheManualInItsContents() throws IOException
    {
        final List<Path> unlisted = new ArrayList<>(pages(Repository.manual()));
        unlisted.remove(Repository.manual().resolve("README.md"));
        for (final String index : List.of("README.md", "design/README.md", "reference/commands.md"))
        {
            final Path contents = Repository.manual().resolve(index);
            LINK.matcher(text(contents)).results()
                .forEach((link) -> unlisted.remove(contents.resolveSibling(link.group(1).split("#", 2)[0]).normalize()));
        }

        assertEquals(List.of(), unlisted);
    }

    /** Details belong in the reference, which has no limit. */
    @Test
    void shouldKeepThePagesThatNewcomersReadShort() throws IOException
    {
        final Path manual = Repository.manual();
        final List<Path> pages = new ArrayList<>(List.of(manual.resolve("concepts.md"), manual.resolve("glossary.md")));
        pages.addAll(pages(manual.resolve("tutorial")));
        pages.addAll(pages(manual.resolve("guides")));
        final long manualWords = words(pages);
        final long readmeWords = words(List.of(Repository.root().resolve("README.md")));

        assertTrue(manualWords <= 40_000, () -> "concepts, tutorial and guides have " + manualWords + " words");
        assertTrue(readmeWords <= 1100, () -> "the README has " + readmeWords + " words");
    }

    @Test
    void shouldNameReleasesByTheirCommitsOnlyOnTheCompatibilityPage() throws IOException
    {
        final Pattern commit = Pattern.compile("05fb119|77afd287|4599dc31|f33dd25b");
        final List<Path> naming = new ArrayList<>();
        for (final Path page : pages(Repository.root()))
        {
            if (commit.matcher(Files.readString(page)).find())
            {
                naming.add(page);
            }
        }

        assertEquals(List.of(Repository.manual().resolve("reference/compatibility.md")), naming);
    }

    private static long words(final List<Path> pages) throws IOException
    {
        long count = 0;
        for (final Path page : pages)
        {
            count += Pattern.compile("\\S+").matcher(Files.readString(page)).results().count();
        }

        return count;
    }

    /** Stored batches prevent a downgrade, so the guide must name each part of the product that enables them by itself. */
    @Test
    void shouldNameEachModuleThatEnablesBatchesInTheUpgradeGuide() throws IOException
    {
        final Path engine = Repository.root().resolve("engine");
        final Set<String> modules = new TreeSet<>();
        for (final File module : engine.toFile().listFiles(File::isDirectory))
        {
            for (final Path source : mainSources(module))
            {
                if (Files.readString(source).contains(".batchAppends(true)"))
                {
                    modules.add(module.getName());
                }
            }
        }

        assertEquals(Set.of("redis", "runner"), modules);
        assertTrue(text(Repository.manual().resolve("guides/upgrade.md")).replace('\n', ' ')
            .contains("Replicated state machines and the Redis gateway's `XADD` always enable it"));
    }

    /** Omits build output, which other tests may be changing. */
    private static List<Path> mainSources(final File file)
    {
        if (file.isDirectory() && !Set.of("target", "test").contains(file.getName()))
        {
            return Stream.of(file.listFiles()).flatMap((each) -> mainSources(each).stream()).toList();
        }

        return file.getName().endsWith(".java") ? List.of(file.toPath()) : List.of();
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
    void shouldMentionOnlyExistingTypesAndTests() throws IOException
    {
        final Path root = Repository.root();
        final Map<String, Path> sources = new HashMap<>();
        final List<Path> texts = new ArrayList<>(pages(Repository.manual().resolve("design")));
        assertFalse(texts.isEmpty());
        for (final Path source : files(root, ".java"))
        {
            sources.put(source.getFileName().toString(), source);
            if (source.endsWith("package-info.java"))
            {
                texts.add(source);
            }
        }

        final String messages = Files.readString(Repository.manual().resolve("reference/wire-protocol.md")) +
            Files.readString(Repository.manual().resolve("reference/file-formats.md"));
        final String alerts = Files.readString(Repository.manual().resolve("reference/alerts.md"));
        final List<String> absent = new ArrayList<>();
        for (final Path text : texts)
        {
            for (final Matcher type = TYPE.matcher(Files.readString(text)); type.find();)
            {
                final Path source = sources.get(type.group(1) + ".java");
                if (!NOT_TYPES.contains(type.group(1)) && !messages.contains(" | " + type.group(1) + " | ") &&
                    !alerts.contains("| `" + type.group(1) + "` |") &&
                    (null == source || (null != type.group(2) && !Files.readString(source).contains(" " + type.group(2)))))
                {
                    absent.add(root.relativize(text) + ": " + type.group(1));
                }
            }
        }

        assertEquals(List.of(), absent);
    }

    /** Returns the Markdown pages below a directory, sorted by path. */
    static List<Path> pages(final Path top) throws IOException
    {
        return files(top, ".md");
    }

    /** Returns the files with a suffix at any depth. Skips hidden directories, and build output, which other tests change. */
    private static List<Path> files(final Path top, final String suffix) throws IOException
    {
        final List<Path> found = new ArrayList<>();
        Files.walkFileTree(top, new SimpleFileVisitor<>()
        {
            @Override
            public FileVisitResult preVisitDirectory(final Path directory, final BasicFileAttributes attributes)
            {
                final boolean isSkipped = !directory.equals(top) && directory.getFileName().toString().matches("target|\\..*");

                return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(final Path file, final BasicFileAttributes attributes)
            {
                if (file.toString().endsWith(suffix))
                {
                    found.add(file);
                }

                return FileVisitResult.CONTINUE;
            }
        });

        return found.stream().sorted().toList();
    }

    /** Returns the links whose file or anchor does not exist. Links to other sites are not followed. */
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

    /** Returns the anchors that GitHub derives from a page's headings. */
    private static Set<String> anchors(final Path page) throws IOException
    {
        return HEADING.matcher(text(page)).results()
            .map((heading) -> heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
            .collect(Collectors.toCollection(HashSet::new));
    }
}
