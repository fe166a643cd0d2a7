package io.belay.driver.seal;

import java.util.Locale;

/** What the holder of a secret may do. Each role includes those before it. */
public enum Role
{
    /** May read markets, files and key-value stores. */
    READ,
    /** May also append, and so write to key-value stores. */
    APPEND,
    /** May do everything, like a secret without a role. */
    NODE;

    /** Returns the role that a word of the secret file names, or null. */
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
