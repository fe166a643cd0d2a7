package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.belay.fixture.Child;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Programs, scripts and files that were written for a released version go on with this one. One test runs at a time: an old
 * reader gives its server five seconds, however busy the machine is.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ReleasedProgramsTest
{
    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void shouldServeOldClientsAndReaders(final Release release) throws IOException
    {
        final String old = release.classes(directory) + File.pathSeparator + ReleasePrograms.libraries();
        assertPrinted(release, ReleasePrograms.run(release, old, directory));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRunProgramsThatWereCompiledWithOldClasses(final Release release) throws IOException
    {
        assertPrinted(release, ReleasePrograms.run(release, today(release), directory));
    }

    @Test
    void shouldRunAProgramThatEmbedsANodeAndReadsItsJournal() throws IOException
    {
        assertPrinted(Release.FIRST,
            Map.of("Embedder", ReleasePrograms.embed(today(Release.FIRST), directory.resolve("solo"))));
    }

    @ParameterizedTest
    @EnumSource
    void shouldStillHaveWhatProgramsScriptsAndFilesName(final Release release) throws IOException
    {
        final List<String> released = release.lines("surface.txt");
        final List<String> missing = new ArrayList<>(released);
        missing.removeAll(PublicSurface.today(released));
        assertEquals(List.of(), missing);
    }

    /** Whoever implements an interface of ours has what was asked for then. */
    @ParameterizedTest
    @EnumSource
    void shouldAskNothingNewOfThoseWhoImplementAnInterface(final Release release) throws IOException
    {
        final Set<String> released = new HashSet<>(release.lines("surface.txt"));
        assertEquals(List.of(), PublicSurface.today(released).stream()
            .filter((line) -> line.endsWith(" abstract") && !released.contains(line)).toList());
    }

    /** The first of two classes with one name counts, so the programs are all that is taken from the old jar. */
    private String today(final Release release) throws IOException
    {
        return Child.classPath() + File.pathSeparator + release.classes(directory);
    }

    private static void assertPrinted(final Release release, final Map<String, String> programs) throws IOException
    {
        for (final Map.Entry<String, String> program : programs.entrySet())
        {
            assertEquals(Files.readString(release.file("program").resolve(program.getKey() + ".txt")), program.getValue());
        }
    }
}
