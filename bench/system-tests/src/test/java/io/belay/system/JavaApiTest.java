package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.bench.build.GeneratedPage;
import io.belay.bench.build.Repository;
import io.belay.client.BelayClient;
import io.belay.journal.CommonPoint;
import io.belay.journal.EntryOrder;
import io.belay.journal.ReadLease;
import io.belay.support.api.Internal;
import io.belay.support.api.PublicApi;
import io.belay.transport.Nodes;
import io.belay.transport.RetryTimer;
import io.belay.transport.TransportException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the marks of the API are complete and consistent, and that the manual agrees with them. */
class JavaApiTest
{
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
    private static final Pattern COMMENT_OR_STRING = Pattern.compile("\"[^\"\n]*\"|//.*|(?s:/\\*.*?\\*/)");

    private static List<Class<?>> types;

    @BeforeAll
    static void loadTypes() throws IOException
    {
        types = JavaApi.accessibleTypes();
        assertTrue(types.contains(BelayClient.Context.class));
    }

    @Test
    void shouldCheckEveryLibraryThatIsInstalled() throws IOException
    {
        final List<Library> libraries = Library.all();
        final Set<String> artifacts = libraries.stream().map(Library::artifact).collect(Collectors.toSet());
        final String script = Files.readString(Repository.root().resolve("scripts/belay"));
        final String help = script.substring(script.indexOf("\"help client\""), script.indexOf("\"help package\""));

        assertEquals(matches("belay-[a-z-]+", help), artifacts, "each library's POM needs the property belay.module");
        libraries.forEach((library) -> assertTrue(artifacts.containsAll(library.dependencies()), library::toString));
    }

    @Test
    void shouldMarkEachPublicTypeAsEitherApiOrInternal()
    {
        assertEquals(List.of(), types.stream().filter((type) -> JavaApi.isApi(type) == JavaApi.isInternal(type)).toList(),
            "each of these needs either @PublicApi, or @Internal on itself or its package");
        assertFalse(JavaApi.isApi(Repository.class) || JavaApi.isInternal(Repository.class), "neither mark is the default");
    }

    @Test
    void shouldMarkOnlyTopLevelTypes()
    {
        assertEquals(List.of(), types.stream().filter(Class::isMemberClass)
            .filter((type) -> type.isAnnotationPresent(PublicApi.class) || type.isAnnotationPresent(Internal.class)).toList());
    }

    @Test
    void shouldHaveNoApiInAPackageNamedInternal()
    {
        assertEquals(List.of(), api().filter((type) -> type.getName().contains(".internal.")).toList());
    }

    @Test
    void shouldExposeOnlyApiTypesInApiSignatures()
    {
        assertEquals(List.of(), api().flatMap((type) -> JavaApi.exposedBy(type).filter((exposed) -> !JavaApi.isApi(exposed))
            .map((exposed) -> type.getName() + " exposes " + exposed.getName())).toList());
    }

    @Test
    void shouldFindTypesInEveryPartOfASignature()
    {
        assertEquals(
            Set.of(CommonPoint.class, EntryOrder.class, ReadLease.class, RetryTimer.class, TransportException.class),
            JavaApi.exposedBy(Exposing.class).collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheApiOfEachReleaseMarked(final Release release) throws IOException
    {
        assertEquals(List.of(), PublicSurface.typesIn(release.lines("surface.txt")).stream()
            .filter((name) -> JavaApi.find(name).filter(JavaApi::isApi).isEmpty()).toList());
    }

    @Test
    void shouldUseOnlyApiTypesInGuidesAndExamples() throws IOException
    {
        final Path root = Repository.root();
        final List<Path> files = new ArrayList<>(List.of(root.resolve("README.md")));
        for (final String directory : List.of("engine/docs/guides", "engine/docs/tutorial", "scripts/package/examples"))
        {
            try (Stream<Path> found = Files.walk(root.resolve(directory)))
            {
                assertTrue(files.addAll(found.filter((file) -> file.toString().matches(".*\\.(md|java)")).toList()), directory);
            }
        }

        for (final Path file : files)
        {
            final String text = Files.readString(file);
            assertEquals(List.of(), internalTypesIn(file.toString().endsWith(".md") ? text : "```java\n" + text + "```"),
                () -> root.relativize(file) + " uses internal types");
        }
    }

    @Test
    void shouldFindInternalTypesInCodeButNotInProse()
    {
        assertEquals(List.of(EntryOrder.class, ReadLease.class, RetryTimer.class), internalTypesIn("""
            Nodes call `EntryOrder.doWork`.
            ```java
            new ReadLease(BelayStore.connect("Nodes")); // Nodes
            ```
            ```console
            $ java io.belay.transport.RetryTimer
            Nodes
            ```
            """));
    }

    @Test
    void shouldListTheApiInTheManual() throws IOException
    {
        final StringBuilder table = new StringBuilder("| Artifact | Package | Types |\n|---|---|---|\n");
        for (final Library library : Library.all())
        {
            JavaApi.accessibleTypes(library).filter((type) -> JavaApi.isApi(type) && !type.isMemberClass())
                .collect(Collectors.groupingBy(
                    Class::getPackageName, TreeMap::new, Collectors.mapping(Class::getSimpleName, Collectors.joining("`, `"))))
                .forEach((name, names) -> table.append("| `" + library.artifact() + "` | `" + name + "` | `" + names + "` |\n"));
        }

        GeneratedPage.check("java-api.md", JavaApiTest.class, table.toString());
    }

    /** Finds qualified names anywhere in a page, and simple names in its Java code unless an API type has the same name. */
    private static List<Class<?>> internalTypesIn(final String page)
    {
        final String code = CODE.matcher(page).results().map(MatchResult::group)
            .filter((block) -> block.startsWith("```java") || !block.startsWith("```")).collect(Collectors.joining("\n"));
        final Set<String> words = matches("\\w+", COMMENT_OR_STRING.matcher(code).replaceAll(" "));
        final Set<String> qualified = matches("io\\.belay[a-z0-9.]+[A-Z]\\w*", page);

        return types.stream()
            .filter((type) -> words.contains(type.getSimpleName()) || qualified.contains(type.getName()))
            .filter((type) -> !type.isMemberClass() && !JavaApi.isApi(type))
            .filter((type) -> qualified.contains(type.getName()) ||
                api().noneMatch((other) -> other.getSimpleName().equals(type.getSimpleName())))
            .toList();
    }

    private static Stream<Class<?>> api()
    {
        return types.stream().filter(JavaApi::isApi);
    }

    private static Set<String> matches(final String regex, final String text)
    {
        return Pattern.compile(regex).matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }

    interface Inherited
    {
        List<? extends CommonPoint> points();
    }

    abstract static class Exposing<T extends List<RetryTimer>> implements Inherited, Iterable<ReadLease>
    {
        protected abstract T resolve(EntryOrder... orders) throws TransportException;

        abstract Nodes notExposed();
    }
}
