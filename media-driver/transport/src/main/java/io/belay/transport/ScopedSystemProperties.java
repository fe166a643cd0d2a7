package io.belay.transport;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Sets system properties while Aeron starts, and restores their previous values afterwards. Some of Aeron's settings are
 * available only as system properties, and this lets two embedded drivers in one process use different values.
 * <p>
 * System properties are global to the process, so only one task runs at a time. A caller that needs no properties should pass an
 * empty map, so that it does not see those of another caller.
 */
public final class ScopedSystemProperties
{
    private ScopedSystemProperties()
    {
    }

    /**
     * Runs a task with the given system properties set.
     *
     * @param properties the properties to set.
     * @param task the task to run.
     * @param <T>  the type of the task's result.
     * @return the task's result.
     */
    public static synchronized <T> T callWith(final Map<String, String> properties, final Supplier<T> task)
    {
        final Map<String, String> before = new HashMap<>();
        properties.forEach((key, value) -> before.put(key, System.setProperty(key, value)));
        try
        {
            return task.get();
        }
        finally
        {
            before.forEach(ScopedSystemProperties::restore);
        }
    }

    private static void restore(final String key, final String value)
    {
        if (value == null)
        {
            System.clearProperty(key);
        }
        else
        {
            System.setProperty(key, value);
        }
    }
}
