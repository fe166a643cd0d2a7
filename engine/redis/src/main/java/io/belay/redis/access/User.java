package io.belay.redis.access;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * One line of the password file.
 *
 * @param passwordHash the SHA-256 of the password, in lower-case hexadecimal digits.
 */
public record User(String name, boolean mayWrite, String passwordHash)
{
    /** The name under which {@code AUTH PASSWORD} authenticates. */
    public static final String DEFAULT_NAME = "default";

    /** The user of all connections if there is no password file. */
    public static final User UNRESTRICTED = new User(DEFAULT_NAME, true, "");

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
