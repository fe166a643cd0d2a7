package io.belay.driver;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Properties;

/**
 * The settings of a running driver, published as a file in its directory. A node copies them for its {@link PrivateDriver}. The
 * file contains the path of the secret file, but never a secret.
 */
final class PublishedConfig
{
    static final String FILE_NAME = "belay-driver.properties";

    private static final String NAMESPACE_KEY = "network.namespace";
    private static final String UNKNOWN = "unknown";

    private PublishedConfig()
    {
    }

    /** Writes the file. Must be called before the first client can connect. */
    static void write(final Path directory, final DriverConfig config)
    {
        final Properties values = new Properties();
        values.putAll(config.aeronProperties());
        values.setProperty(NAMESPACE_KEY, networkNamespace());
        final LinkConfig link = config.link();
        values.putAll(link.values());
        if (null != link.secretFile())
        {
            values.setProperty(LinkConfig.FILE_KEY, link.secretFile().toAbsolutePath().toString());
        }

        if (!UdpOffload.isWanted(config))
        {
            values.setProperty(UdpOffload.KEY, "false");
        }

        final Path file = directory.resolve(FILE_NAME);
        try (Writer out = Files.newBufferedWriter(
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")))))
        {
            values.store(out, "The settings of the running media driver. Do not edit.");
        }
        catch (final IOException ex)
        {
            throw new DriverRefusedException("cannot write " + file + ": " + ex, ex);
        }
    }

    /**
     * Reads the settings of the driver in a directory.
     *
     * @throws DriverRefusedException if the driver has not published them, or runs as another user or in another network
     *         namespace.
     */
    static DriverConfig read(final Path directory)
    {
        final Path file = directory.resolve(FILE_NAME);
        final Properties values = new Properties();
        DriverProfile.FRUGAL.properties().keySet().forEach((key) -> values.put(key, "")); // Unpublished keys use Aeron's default.
        try (Reader in = Files.newBufferedReader(file))
        {
            // Another user's settings are not trusted, and that user's driver could not delete this user's files.
            if (!Files.getOwner(file).equals(Files.getOwner(Path.of("/proc/self"))))
            {
                throw new DriverRefusedException("the driver runs as another user; run the node as " + Files.getOwner(file));
            }

            values.load(in);
        }
        catch (final NoSuchFileException ex)
        {
            throw new DriverRefusedException(
                "the driver does not publish its settings; restart it with 'belay driver' of this version", ex);
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            throw new DriverRefusedException("cannot read " + file + ": " + ex, ex);
        }

        final Object namespace = values.remove(NAMESPACE_KEY);
        if (UNKNOWN.equals(namespace) || !networkNamespace().equals(namespace))
        {
            throw new DriverRefusedException("the driver's network namespace is " + namespace + " and the node's is " +
                networkNamespace() + "; run both in the same one");
        }

        return DriverConfig.of(DriverProfile.FRUGAL).withAll(values, "the media driver in " + directory);
    }

    private static String networkNamespace()
    {
        try
        {
            return Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
        }
        catch (final IOException ex)
        {
            return UNKNOWN;
        }
    }
}
