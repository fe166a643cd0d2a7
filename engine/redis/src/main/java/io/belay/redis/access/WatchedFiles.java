package io.belay.redis.access;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A value that is parsed from files, and again whenever their content has changed. One thread reloads, and any may read. */
public final class WatchedFiles<T> implements Supplier<T>
{
    private static final int BYTES_MAX = 4 << 20;

    /** A file is empty for a moment while it is being rewritten, so an empty one counts only after this many reloads. */
    private static final int EMPTY_RELOADS = 3;

    private final List<Path> files;
    private final BiFunction<List<byte[]>, T, T> parser;
    private List<byte[]> contents;
    private String lastProblem = "";
    private int emptyCount;
    private volatile T value;

    /**
     * Reads the files. The last of them holds a secret, so not everybody may be able to read it.
     *
     * @param parser receives the contents and the value in use, which is null at first.
     * @throws IllegalArgumentException if a file cannot be read or parsed.
     */
    public WatchedFiles(final List<Path> files, final BiFunction<List<byte[]>, T, T> parser)
    {
        this.files = files;
        this.parser = parser;
        contents = readAll();
        value = parse(contents);
    }

    /** Checks the access only afterwards, because files in the wrong order would otherwise be reported as too public. */
    private T parse(final List<byte[]> current)
    {
        final T parsed = parser.apply(current, value);
        final Path secret = files.get(files.size() - 1);
        try
        {
            final Set<PosixFilePermission> mode = Files.getPosixFilePermissions(secret);
            if (mode.contains(PosixFilePermission.OTHERS_READ) || mode.contains(PosixFilePermission.OTHERS_WRITE))
            {
                throw new IllegalArgumentException(secret + " holds a secret, but all users can access it: chmod o= " + secret);
            }

            return parsed;
        }
        catch (final IOException ex)
        {
            throw unreadable(secret, ex);
        }
    }

    @Override
    public T get()
    {
        return value;
    }

    /** Reads the files again, and logs each change once. The previous value stays in use if the new content is invalid. */
    public void reload(final System.Logger log)
    {
        try
        {
            final List<byte[]> current = readAll();
            emptyCount = current.stream().anyMatch((content) -> 0 == content.length) ? emptyCount + 1 : 0;
            if ((0 == emptyCount || emptyCount > EMPTY_RELOADS) && !Arrays.deepEquals(current.toArray(), contents.toArray()))
            {
                value = parse(current);
                contents = current;
                log.log(INFO, "reloaded " + files.stream().map(Path::toString).collect(Collectors.joining(" and ")));
            }

            lastProblem = "";
        }
        catch (final IllegalArgumentException ex)
        {
            if (!lastProblem.equals(ex.getMessage()))
            {
                lastProblem = ex.getMessage();
                log.log(WARNING, "WARNING the previous content stays in use: " + lastProblem);
            }
        }
    }

    private List<byte[]> readAll()
    {
        return files.stream().map(WatchedFiles::read).toList();
    }

    private static byte[] read(final Path file)
    {
        try
        {
            if (!Files.isRegularFile(file.toRealPath()) || Files.size(file) > BYTES_MAX)
            {
                throw new IllegalArgumentException(file + " is not a regular file of at most " + (BYTES_MAX >> 20) + " MiB");
            }

            return Files.readAllBytes(file);
        }
        catch (final IOException ex)
        {
            throw unreadable(file, ex);
        }
    }

    private static IllegalArgumentException unreadable(final Path file, final IOException cause)
    {
        final String reason = cause instanceof NoSuchFileException ? "no such file" :
            cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage();
        return new IllegalArgumentException("cannot read " + file + ": " + reason, cause);
    }

    /** Decodes UTF-8, or UTF-16 with a byte-order mark, as Windows programs may save it. */
    static String text(final byte[] content)
    {
        final boolean isUtf16 = content.length >= 2 && (content[0] & 0xFE) == 0xFE && (content[1] & 0xFE) == 0xFE;
        return new String(content, isUtf16 ? UTF_16 : UTF_8);
    }
}
