package io.belay.support.internal;

import java.util.LinkedHashSet;
import java.util.Set;

import org.agrona.DirectBuffer;

/**
 * Checks that the JVM grants the access to modules and JDK internals that Belay needs, and names the options that are missing.
 * <p>
 * An entry point of a library checks before it uses Agrona, and not in a static initializer: once an initializer has failed,
 * later calls get only a {@link NoClassDefFoundError}.
 */
public final class JdkAccess
{
    private static final Module JAVA_BASE = Object.class.getModule();

    private static volatile boolean hasBuffers;

    private final Set<String> missing = new LinkedHashSet<>();

    private JdkAccess()
    {
    }

    /** Throws {@link IllegalStateException} unless the check of {@link #buffers} passes. Allocates only the first time. */
    public static void requireBuffers()
    {
        if (!hasBuffers)
        {
            buffers().require();
            hasBuffers = true;
        }
    }

    /** Like {@link #requireBuffers}, for a caller that needs only Aeron. */
    public static void requireAeron()
    {
        new JdkAccess().exported("jdk.internal.misc", DirectBuffer.class).require();
    }

    /** Begins a check with the modules that all users of markets need. */
    public static JdkAccess modules()
    {
        return new JdkAccess().resolved("org.apache.commons.codec.digest.Blake3");
    }

    /** Begins a check with those modules, and with the access that Agrona's buffers need. */
    public static JdkAccess buffers()
    {
        return modules().exported("jdk.internal.misc", DirectBuffer.class);
    }

    /** Adds that the library of a class uses the public members of a package in {@code java.base}. */
    public JdkAccess exported(final String packageName, final Class<?> user)
    {
        return JAVA_BASE.isExported(packageName, user.getModule()) ? this : open(packageName, user);
    }

    /** Adds that the library of a class uses the private members of a package in {@code java.base}. */
    public JdkAccess open(final String packageName, final Class<?> user)
    {
        final Module module = user.getModule();
        if (!JAVA_BASE.isOpen(packageName, module))
        {
            missing.add("--add-opens java.base/" + packageName + "=" + (module.isNamed() ? module.getName() : "ALL-UNNAMED"));
        }

        return this;
    }

    /**
     * Adds that a class is needed. An automatic module cannot declare its dependencies, so on the module path the JVM leaves out
     * those that are explicit modules, including some of the JDK's.
     */
    public JdkAccess resolved(final String className)
    {
        if (JdkAccess.class.getModule().isNamed() &&
            null == JdkAccess.class.getClassLoader().getResource(className.replace('.', '/') + ".class"))
        {
            missing.add("--add-modules ALL-DEFAULT,ALL-MODULE-PATH");
        }

        return this;
    }

    /** Throws {@link IllegalStateException} with all missing options, if there are any. */
    public void require()
    {
        if (!missing.isEmpty())
        {
            throw new IllegalStateException("Belay needs the JVM " + (1 == missing.size() ? "option " : "options ") +
                String.join(" ", missing) + " (on the java command line, or in the property argLine for tests with Maven)");
        }
    }
}
