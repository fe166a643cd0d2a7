package io.belay.driver;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

import io.belay.support.api.Internal;

/** Reads properties from a file, or from a bundled resource when no file has that name. */
@Internal
public final class PropertiesSource
{
    private PropertiesSource()
    {
    }

    /**
     * Reads the file with the given name. If it does not exist, reads a resource in this package, or else one at the root of the
     * class path, where Aeron bundles its own.
     *
     * @throws DriverRefusedException if none of them exists, or if it cannot be read.
     */
    public static Properties named(final String name)
    {
        try
        {
            final Path path = Path.of(name);
            if (!Files.notExists(path)) // The file exists or is inaccessible; reading it reports the latter.
            {
                return PropertyFile.read(path);
            }

            final InputStream bundled = bundled(name);
            if (bundled == null)
            {
                throw new DriverRefusedException("no such file or bundled resource: " + name);
            }

            try (bundled)
            {
                return PropertyFile.read(bundled);
            }
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            throw new DriverRefusedException("cannot read " + name + ": " + ex.getMessage(), ex);
        }
    }

    /** Reads a resource of this module. */
    static Properties resource(final String name)
    {
        try (InputStream in = PropertiesSource.class.getResourceAsStream(name))
        {
            if (in == null)
            {
                throw new IllegalStateException("the jar is missing the resource " + name);
            }

            return PropertyFile.read(in);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static InputStream bundled(final String name)
    {
        final InputStream own = PropertiesSource.class.getResourceAsStream(name);

        return own != null ? own : PropertiesSource.class.getClassLoader().getResourceAsStream(name);
    }
}
