package io.belay.node;

import io.belay.support.api.PublicApi;

/**
 * Thrown if a configuration is invalid. The message names the setting, the problem with its value, and the remedy.
 */
@PublicApi
public final class ConfigException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param message the invalid setting, the source of its value, and the remedy.
     */
    public ConfigException(final String message)
    {
        super(message);
    }
}
