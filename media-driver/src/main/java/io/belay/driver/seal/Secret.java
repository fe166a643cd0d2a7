package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Locale;

/** What the members of a cluster share. Nothing here gives it away again. */
public final class Secret
{
    /** In place of an id: what is not sealed. */
    public static final int PLAIN = -1;

    private static final int ID_LENGTH = 3;

    private final byte[] bytes;
    private final String cluster;
    private final int id;

    /**
     * @param bytes   of the secret.
     * @param cluster whose name enters all keys, so that another one with the same secret is a stranger.
     */
    public Secret(final byte[] bytes, final String cluster)
    {
        this.bytes = bytes.clone();
        this.cluster = cluster;
        id = new BigInteger(1, derive(0, "id", ID_LENGTH)).intValue();
    }

    /** Tells secrets apart, in datagrams and for people. It is derived as a key is, and says as little of the secret. */
    public int id()
    {
        return id;
    }

    /** As people see an id. */
    public static String nameOf(final int id)
    {
        return PLAIN == id ? "plain" : String.format(Locale.ROOT, "%06x", id);
    }

    /** The key of one sender. */
    Gcm cipher(final long life)
    {
        return new Gcm(derive(life, "key", Gcm.KEY_LENGTH));
    }

    private byte[] derive(final long life, final String use, final int length)
    {
        final byte[] salt = ByteBuffer.allocate(Long.BYTES).order(LITTLE_ENDIAN).putLong(life).array();

        return Hkdf.derive(salt, bytes, ("belay link 1 " + use + ' ' + cluster).getBytes(UTF_8), length);
    }

    @Override
    public String toString()
    {
        return nameOf(id);
    }
}
