package io.belay.cli.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the files in which Linux and systemd describe the machine. A file that cannot be read is treated as absent.
 *
 * @param root the directory that contains {@code proc}, {@code sys}, {@code run} and {@code etc}.
 */
record SystemFiles(Path root)
{
    boolean exists(final String name)
    {
        return Files.exists(path(name));
    }

    /** Returns whether an executable file with this name is on the PATH of this process. */
    boolean hasProgram(final String name)
    {
        return Stream.of(System.getenv().getOrDefault("PATH", "/bin:/usr/bin").split(":"))
            .map((directory) -> path(Path.of(directory, name).toAbsolutePath().toString()))
            .anyMatch((file) -> Files.isRegularFile(file) && Files.isExecutable(file));
    }

    Optional<String> text(final String name)
    {
        try (InputStream in = Files.newInputStream(path(name)))
        {
            return Optional.of(new String(in.readAllBytes(), UTF_8).strip());
        }
        catch (final IOException ex)
        {
            return Optional.empty();
        }
    }

    /** Returns the first group of the last match in a file. {@code ^} and {@code $} match at line boundaries. */
    Optional<String> find(final String name, final String regex)
    {
        return text(name).flatMap((text) -> Pattern.compile(regex, Pattern.MULTILINE).matcher(text).results()
            .map((MatchResult match) -> match.group(1)).reduce((earlier, later) -> later));
    }

    /** Returns the sorted names of the directory entries that match a regular expression. */
    List<String> list(final String directory, final String regex)
    {
        try (Stream<Path> paths = Files.list(path(directory)))
        {
            return paths.map((path) -> path.getFileName().toString()).filter((name) -> name.matches(regex)).sorted().toList();
        }
        catch (final IOException | UncheckedIOException ex)
        {
            return List.of();
        }
    }

    boolean isRunBySystemd()
    {
        return exists("/run/systemd/system");
    }

    private Path path(final String name)
    {
        return root.resolve(name.substring(1));
    }
}
