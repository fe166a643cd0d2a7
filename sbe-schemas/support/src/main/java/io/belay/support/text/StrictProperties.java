package io.belay.support.text;

import java.util.Properties;

/**
 * Properties that reject a duplicate key when they are loaded, because the intended value would be ambiguous.
 */
public final class StrictProperties extends Properties
{
    private static final long serialVersionUID = 1L;

    /**
     * @throws IllegalArgumentException if the key already has a value. The message includes both values.
     */
    @Override
    public synchronized Object put(final Object key, final Object value)
    {
        if (containsKey(key))
        {
            throw new IllegalArgumentException(
                "'" + key + "' is set twice, to '" + get(key) + "' and to '" + value + "'; remove one");
        }

        return super.put(key, value);
    }
}
