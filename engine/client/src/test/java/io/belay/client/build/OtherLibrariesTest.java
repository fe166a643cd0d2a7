package io.belay.client.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.zip.ZipEntry;

import io.aeron.Aeron;
import io.belay.client.BelayClient;
import io.belay.wire.LibraryVersions;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application that has its own Agrona or Aeron before Belay's on the class path. */
class OtherLibrariesTest
{
    @TempDir
    private Path folder;

    @Test
    void shouldRequireTheVersionsThatTheBuildUses()
    {
        assertEquals(LibraryVersions.AERON, Aeron.class.getPackage().getImplementationVersion());
        assertEquals(LibraryVersions.AGRONA, DirectBuffer.class.getPackage().getImplementationVersion());
    }

    @ParameterizedTest
    @CsvSource({
        "agrona-1.4.1.jar, org/agrona/DirectBuffer.class, Agrona 1.4.1",
        "aeron-client-1.20.0.jar, io/aeron/Aeron.class, Aeron 1.20.0",
        "aeron-all-1.20.0.jar, org/agrona/DirectBuffer.class, Aeron 1.20.0"})
    void shouldNameBothVersionsWhenAClassCannotBeLinked(final String name, final String held, final String found) throws Exception
    {
        final Path jar = folder.resolve(name);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
            InputStream original = ClassLoader.getSystemResourceAsStream(held))
        {
            out.putNextEntry(new ZipEntry(held));
            original.transferTo(out);
            out.putNextEntry(new ZipEntry("io/aeron/CommonContext.class")); // Empty, so it cannot be loaded.
        }

        final List<URL> urls = new ArrayList<>(List.of(jar.toUri().toURL()));
        for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1))
        {
            urls.add(Path.of(entry).toUri().toURL());
        }

        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()))
        {
            final Class<?> context = loader.loadClass(BelayClient.Context.class.getName());
            final Throwable error = assertThrows(InvocationTargetException.class, () -> context.getEnclosingClass()
                .getMethod("connect", context).invoke(null, context.getConstructor().newInstance())).getCause();

            assertInstanceOf(LinkageError.class, error);
            assertTrue(error.getMessage().contains(found + " (file:" + jar + ")"), error::toString);
            assertTrue(error.getMessage().contains("needs Agrona " + LibraryVersions.AGRONA), error::toString);
        }
    }
}
