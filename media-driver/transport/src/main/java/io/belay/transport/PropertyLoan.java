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
public final class PropertyLoan
{
    private PropertyLoan()
    {
    }

    /**
     * Runs a task with the given system properties set.
     *
     * @param loan the properties to set.
     * @param task the task to run.
     * @param <T>  the type of the task's result.
     * @return the task's result.
     */
    public static synchronized <T> T whileLent(final Map<String, String> loan, final Supplier<T> task)
    {
        final Map<String, String> before = new HashMap<>();
        loan.forEach((key, value) -> before.put(key, System.setProperty(key, value)));
        try
        {
            return task.get();
        }
        finally
        {
            before.forEach(PropertyLoan::restore);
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
