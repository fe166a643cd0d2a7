package io.belay.system;

import io.belay.fixture.Cluster;
import io.belay.transport.Await;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A connection that is made with the store client of an earlier release, whose classes are loaded into this process. */
final class ReleasedStoreClient implements AutoCloseable
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final URLClassLoader loader;
    private final Object store;

    ReleasedStoreClient(final String classPath, final String driverDirectory) throws IOException, ReflectiveOperationException
    {
        final List<URL> urls = new ArrayList<>();
        for (final String path : classPath.split(File.pathSeparator, -1))
        {
            urls.add(Path.of(path).toUri().toURL());
        }

        loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        final Class<?> type = loader.loadClass("io.belay.kv.BelayStore$Context");
        final Object context = type.getConstructor(String.class).newInstance(Cluster.STORE);
        type.getMethod("aeronDirectoryName", String.class).invoke(context, driverDirectory);
        type.getMethod("timeoutNs", long.class).invoke(context, TIMEOUT_NS);
        type.getMethod("connectTimeoutNs", long.class).invoke(context, Cluster.TIMEOUT_NS);
        store = loader.loadClass("io.belay.kv.BelayStore").getMethod("connect", type).invoke(null, context);
    }

    /** Calls a method that takes strings, until its result or its exception contains a text. */
    void await(final String text, final String method, final String... args)
    {
        Await.until(method + " yields '" + text + "'", () -> call(method, args).contains(text), () -> call(method, args));
    }

    private String call(final String method, final String... args)
    {
        try
        {
            return "returned " + store.getClass()
                .getMethod(method, Stream.of(args).map(Object::getClass).toArray(Class<?>[]::new)).invoke(store, (Object[])args);
        }
        catch (final InvocationTargetException ex)
        {
            return "threw " + ex.getCause();
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    public void close() throws IOException
    {
        call("close");
        loader.close();
    }
}
