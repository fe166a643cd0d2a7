package io.belay.node;

/**
 * Where a node listens, or is reached.
 *
 * @param key   of the configuration that says so.
 * @param value host and UDP port.
 */
public record Endpoint(String key, String value)
{
    public String host()
    {
        return value.substring(0, value.lastIndexOf(':'));
    }

    public int port()
    {
        return Integer.parseInt(value.substring(value.lastIndexOf(':') + 1));
    }

    @Override
    public String toString()
    {
        return key + "=" + value;
    }
}
