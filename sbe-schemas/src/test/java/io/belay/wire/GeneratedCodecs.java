package io.belay.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.belay.sbe.wal.WalFrameDecoder;
import org.agrona.sbe.MessageFlyweight;

/** Finds the generated codec classes in the build's output directory. */
final class GeneratedCodecs
{
    private static final String PACKAGE = "io.belay.sbe";

    private GeneratedCodecs()
    {
    }

    /** Returns the message codecs with the suffix {@code Encoder} or {@code Decoder}, sorted by name. */
    static List<Class<?>> messages(final String suffix)
    {
        final Path root = root();
        try (Stream<Path> files = Files.walk(root.resolve(PACKAGE.replace('.', '/'))))
        {
            return files
                .filter((file) -> file.toString().endsWith(suffix + ".class"))
                .map((file) -> root.relativize(file).toString().replace('/', '.'))
                .<Class<?>>map((name) -> load(name.substring(0, name.length() - ".class".length())))
                .filter(MessageFlyweight.class::isAssignableFrom)
                .sorted((a, b) -> a.getName().compareTo(b.getName()))
                .toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Returns the schema and name of a codec's message, such as {@code wal/WalFrame}. */
    static String messageName(final Class<?> type)
    {
        final String schema = type.getPackageName().substring(PACKAGE.length() + 1);
        final String simpleName = type.getSimpleName();

        return schema + "/" + simpleName.substring(0, simpleName.length() - "Encoder".length());
    }

    static int constant(final Class<?> type, final String name)
    {
        try
        {
            return type.getField(name).getInt(null);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new LinkageError(type + " has no " + name, ex);
        }
    }

    private static Class<?> load(final String name)
    {
        try
        {
            return Class.forName(name);
        }
        catch (final ClassNotFoundException ex)
        {
            throw new AssertionError(name, ex);
        }
    }

    private static Path root()
    {
        try
        {
            return Path.of(WalFrameDecoder.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        }
        catch (final URISyntaxException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
