package io.belay.files;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.belay.files.store.SegmentStore;

/**
 * Loads the package {@code io.belay.files.s3} and the AWS SDK when S3 is first used. An installation keeps the SDK off the class
 * path, in the directory {@code aws} next to this jar. If that directory does not exist, the SDK must be on the class path, as it
 * is in a Maven project that depends on belay-files.
 */
final class S3Loader extends URLClassLoader
{
    private static final String PACKAGE = "io.belay.files.s3.";
    private static final String SDK_PACKAGE = "software.amazon.";

    private static ClassLoader loader;

    private S3Loader(final List<URL> jars)
    {
        super("belay-s3", jars.toArray(URL[]::new), S3Loader.class.getClassLoader());
    }

    /** Calls {@code S3Store.factory} by reflection. */
    @SuppressWarnings("unchecked")
    static Supplier<SegmentStore> stores(
        final String url, final Map<String, String> settings, final Map<String, String> environment)
    {
        try
        {
            return (Supplier<SegmentStore>)loader().loadClass(PACKAGE + "S3Store")
                .getMethod("factory", String.class, Map.class, Map.class).invoke(null, url, settings, environment);
        }
        catch (final InvocationTargetException ex)
        {
            throw ex.getCause() instanceof RuntimeException failure ? failure : missingSdk(ex.getCause());
        }
        catch (final ReflectiveOperationException | LinkageError | IOException ex)
        {
            throw missingSdk(ex);
        }
    }

    private static IllegalArgumentException missingSdk(final Throwable cause)
    {
        return new IllegalArgumentException("cannot load the AWS SDK, which a cold tier in S3 needs (" + cause + "): copy the " +
            "directory lib/aws of the Belay installation next to the belay-files jar, or put its jars on the class path", cause);
    }

    private static synchronized ClassLoader loader() throws IOException
    {
        if (null == loader)
        {
            final Path jar = ownJar();
            loader = null == jar || !Files.isDirectory(jar.resolveSibling("aws")) ?
                S3Loader.class.getClassLoader() : new S3Loader(withSdk(jar));
        }

        return loader;
    }

    /** Returns the path of this class's jar, or null if the class was not loaded from a file, for example from a nested jar. */
    private static Path ownJar()
    {
        try
        {
            final var source = S3Loader.class.getProtectionDomain().getCodeSource();

            return null == source || null == source.getLocation() || !"file".equals(source.getLocation().getProtocol()) ?
                null : Path.of(source.getLocation().toURI());
        }
        catch (final URISyntaxException ignore)
        {
            return null;
        }
    }

    private static List<URL> withSdk(final Path jar) throws IOException
    {
        final List<URL> jars = new ArrayList<>();
        try (DirectoryStream<Path> sdk = Files.newDirectoryStream(jar.resolveSibling("aws"), "*.jar"))
        {
            for (final Path each : sdk)
            {
                jars.add(each.toUri().toURL());
            }
        }

        jars.add(jar.toUri().toURL());

        return jars;
    }

    /**
     * Loads the S3 package and the SDK child-first. The parent loader also sees the S3 package but may be unable to link it, or
     * may have a different version of the SDK.
     */
    @Override
    protected Class<?> loadClass(final String name, final boolean resolve) throws ClassNotFoundException
    {
        if (!name.startsWith(PACKAGE) && !name.startsWith(SDK_PACKAGE))
        {
            return super.loadClass(name, resolve);
        }

        synchronized (getClassLoadingLock(name))
        {
            final Class<?> loaded = findLoadedClass(name);

            return null == loaded ? findClass(name) : loaded;
        }
    }
}
