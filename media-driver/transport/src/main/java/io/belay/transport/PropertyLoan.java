package io.belay.transport;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Shows Aeron a set of system properties for as long as it starts, since it can be configured in full in no other way,
 * and puts back what was there before. So two drivers embedded in one process can differ.
 * <p>
 * The properties of a process are one for all its threads, so one loan runs at a time. Whoever starts a driver with none of them
 * lends nothing, and is not shown another's.
 */
public final class PropertyLoan
{
    private PropertyLoan()
    {
    }

    /**
     * Does something while properties are set.
     *
     * @param loan to set.
     * @param task to do.
     * @param <T>  type of its result.
     * @return its result.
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
