package io.belay.wire;

import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.belay.support.api.PublicApi;

/**
 * Explains failures that come from another version of Agrona or Aeron on an application's class path. Some other versions work,
 * so a difference alone is only a warning. This class must not use either library.
 */
@PublicApi
public final class LibraryVersions
{
    /** The version of Agrona that Belay is built with. */
    public static final String AGRONA = "2.4.1";
    /** The version of Aeron that Belay is built with. */
    public static final String AERON = "1.51.0";

    private static final List<String> PROBES =
        List.of("org/agrona/DirectBuffer.class", "io/aeron/Aeron.class", "io/aeron/driver/MediaDriver.class");
    private static final Pattern JAR = Pattern.compile("(?i)[^!]*(?:^|/)(agrona|aeron)(?:-[a-z]+)?-(\\d[^/!]*)\\.jar(?=!)");
    private static final AtomicBoolean IS_CHECKED = new AtomicBoolean();

    private LibraryVersions()
    {
    }

    /**
     * Runs a client library's connect operation. On the first successful call, logs a warning if the versions differ.
     *
     * @throws LinkageError if the versions differ and a class or method is missing. The message names the versions found and
     *         required.
     */
    public static <T> T checkDuring(final Supplier<T> connect)
    {
        try
        {
            final T connected = connect.get();
            final String conflict = IS_CHECKED.getAndSet(true) ? "" : conflict(LibraryVersions.class.getClassLoader());
            if (!conflict.isEmpty())
            {
                System.getLogger(LibraryVersions.class.getName()).log(System.Logger.Level.WARNING, conflict);
            }

            return connected;
        }
        catch (final LinkageError ex)
        {
            final String conflict = conflict(LibraryVersions.class.getClassLoader());
            throw conflict.isEmpty() ? ex : new LinkageError(conflict, ex);
        }
    }

    /** Describes the version conflict. Returns an empty string if the versions match or the jar names do not show them. */
    static String conflict(final ClassLoader loader)
    {
        final List<String> found = new ArrayList<>();
        for (final String probe : PROBES)
        {
            final URL url = loader.getResource(probe);
            final Matcher jar = JAR.matcher(null == url ? "" : url.getPath());
            if (jar.find())
            {
                final boolean isAgrona = "agrona".equalsIgnoreCase(jar.group(1));
                final String library = (isAgrona ? "Agrona " : "Aeron ") + jar.group(2) + " (" + jar.group() + ")";
                if (!jar.group(2).equals(isAgrona ? AGRONA : AERON) && !found.contains(library))
                {
                    found.add(library);
                }
            }
        }

        return found.isEmpty() ? "" : "Belay needs Agrona " + AGRONA + " and Aeron " + AERON + ", but the class path supplies " +
            String.join(" and ", found) + ". Put Belay's jars first, or select its versions in Maven's dependencyManagement";
    }
}
