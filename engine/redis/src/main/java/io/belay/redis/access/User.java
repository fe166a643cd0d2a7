package io.belay.redis.access;

import io.belay.support.internal.NamePatterns;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * One line of the password file.
 *
 * @param passwordHash the SHA-256 of the password, in lower-case hexadecimal digits.
 * @param keys         the keys and streams that the user may use.
 */
public record User(String name, boolean mayWrite, String passwordHash, NamePatterns keys)
{
    /** The name under which {@code AUTH PASSWORD} authenticates. */
    public static final String DEFAULT_NAME = "default";

    /** The user of all connections if there is no password file. */
    public static final User UNRESTRICTED = new User(DEFAULT_NAME, true, "");

    /** Describes a user who may use all keys and streams. */
    public User(final String name, final boolean mayWrite, final String passwordHash)
    {
        this(name, mayWrite, passwordHash, NamePatterns.ALL);
    }

    static String hash(final byte[] password)
    {
        try
        {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password));
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    public String toString()
    {
        return name;
    }
}
