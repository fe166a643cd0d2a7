package io.belay.driver.seal;

import java.util.Locale;

import io.belay.support.api.PublicApi;

/** The permissions of the holder of a secret. Each role includes the permissions of the roles before it. */
@PublicApi
public enum Role
{
    /** May read markets, files and key-value stores. */
    READ,
    /** May also append, and so write to key-value stores. */
    APPEND,
    /** May do everything, like a secret without a role. */
    NODE;

    /** Returns the role with the given name, ignoring case, or null if there is none. */
    public static Role of(final String word)
    {
        for (final Role role : values())
        {
            if (role.toString().equalsIgnoreCase(word))
            {
                return role;
            }
        }

        return null;
    }

    @Override
    public String toString()
    {
        return name().toLowerCase(Locale.ROOT);
    }
}
