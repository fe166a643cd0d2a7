package io.belay.bench.build;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In the assembled product the AWS SDK is on no class path, and is still found when a cold tier in S3 is opened. */
class AwsSdkTest
{
    private static final Path PRODUCT = Repository.root().resolve("bench/target/belay");
    private static final String SDK_CLASS = "software/amazon/awssdk/core/SdkClient.class";

    @Test
    void shouldBeOnTheClassPathOfNoNodeClientOrReader() throws IOException
    {
        final Path lib = PRODUCT.resolve("lib");
        for (final Path jar : List.of(PRODUCT.resolve("belay.jar"),
            jar(lib, "belay-client"), jar(lib, "belay-fanout"), jar(lib, "belay-kv-client"), jar(lib, "belay-files")))
        {
            try (URLClassLoader classPath = classPath(jar))
            {
                assertNotNull(classPath.getResource("org/agrona/DirectBuffer.class"), "the manifest was not followed");
                assertNull(classPath.getResource(SDK_CLASS), jar::toString);
            }
        }

        assertTrue(JarContents.classes(jar(lib.resolve("aws"), "sdk-core"), "").containsKey(SDK_CLASS));
    }

    @Test
    void shouldSayWhatToCopyWhenTheSdkIsMissing(@TempDir final Path folder) throws Exception
    {
        for (final String name : List.of("belay-files", "belay-fanout"))
        {
            final Path jar = jar(PRODUCT.resolve("lib"), name);
            Files.copy(jar, folder.resolve(jar.getFileName()));
        }

        try (URLClassLoader classPath = classPath(jar(folder, "belay-files")))
        {
            assertEquals(folder.toString(), open(classPath, folder.toString(), "").toString());
            final Throwable refusal = assertThrows(
                InvocationTargetException.class, () -> open(classPath, "s3://cold", "http://127.0.0.1:1")).getCause();
            assertTrue(refusal.getMessage().contains("copy the directory lib/aws"), refusal::toString);
        }
    }

    /** As a program of an earlier release would, with only the jar of belay-files in this folder on its class path. */
    static void assertListsABucket(final Path lib) throws IOException, ReflectiveOperationException
    {
        final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/cold", (exchange) ->
        {
            final byte[] page =
                "<ListBucketResult><Contents><Key>a</Key><Size>7</Size></Contents></ListBucketResult>".getBytes(UTF_8);
            exchange.sendResponseHeaders(200, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });
        server.start();
        final ClassLoader context = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader classPath = classPath(jar(lib, "belay-files")))
        {
            Thread.currentThread().setContextClassLoader(classPath);
            final Object store = open(classPath, "s3://cold", "http://127.0.0.1:" + server.getAddress().getPort());

            assertEquals("[StoredObject[name=a, length=7, modifiedMs=0]]",
                store.getClass().getMethod("list", String.class, String.class).invoke(store, "", "").toString());
        }
        finally
        {
            Thread.currentThread().setContextClassLoader(context);
            server.stop(0);
        }
    }

    private static Object open(final ClassLoader classPath, final String place, final String endpoint)
        throws ReflectiveOperationException
    {
        final Class<?> type = classPath.loadClass("io.belay.files.ColdTier");
        final Object tier = type.getMethod("of", String.class, String.class, String.class, Path.class, Map.class)
            .invoke(null, place, endpoint, "", null, Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret"));

        return type.getMethod("open").invoke(tier);
    }

    private static URLClassLoader classPath(final Path jar) throws IOException
    {
        return new URLClassLoader(new URL[]{jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
    }

    private static Path jar(final Path folder, final String name) throws IOException
    {
        try (Stream<Path> jars = Files.list(folder))
        {
            return jars.filter((jar) -> jar.getFileName().toString().matches(name + "-\\d.*")).findAny().orElseThrow();
        }
    }
}
