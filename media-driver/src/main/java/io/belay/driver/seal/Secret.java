package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Locale;

/** One line of a secret file. No method reveals the secret itself. */
public final class Secret
{
    /** In place of an id: what is not sealed. */
    public static final int PLAIN = -1;

    private static final int ID_LENGTH = 3;
    /** Random for each process, so that a client cannot compute the number of any holder. */
    private static final byte[] HOLDER_KEY = randomKey();

    private final byte[] bytes;
    private final String cluster;
    private final int id;
    private final Role role;
    private final String name;
    private final String label;
    private final long holder;

    /**
     * @param bytes   of the secret.
     * @param cluster whose name enters all keys, so that another one with the same secret is a stranger.
     */
    public Secret(final byte[] bytes, final String cluster)
    {
        this(bytes, cluster, null, "");
    }

    /**
     * The role and the name do not enter the keys, so only the machines that enforce them need to know them.
     *
     * @param bytes   of the secret.
     * @param cluster whose name enters all keys.
     * @param role    null if the line has none.
     * @param name    of the client or machine that holds the secret; may be empty.
     */
    public Secret(final byte[] bytes, final String cluster, final Role role, final String name)
    {
        this.bytes = bytes.clone();
        this.cluster = cluster;
        id = new BigInteger(1, derive(0, "id", ID_LENGTH)).intValue();
        this.role = null == role ? Role.NODE : role;
        this.name = name;
        label = null == role ? "" : (role + " " + name).strip();
        final String identity = name.isEmpty() ? label + '#' + id : label;
        holder = isClient() ? ByteBuffer.wrap(Hkdf.hmac(HOLDER_KEY, identity.getBytes(UTF_8))).getLong() | 1 : 0;
    }

    private static byte[] randomKey()
    {
        final byte[] key = new byte[Gcm.KEY_LENGTH];
        new SecureRandom().nextBytes(key);

        return key;
    }

    /** Returns {@link Role#NODE} for a line without a role. */
    public Role role()
    {
        return role;
    }

    /** Returns the name of the holder, which may be empty. */
    public String name()
    {
        return name;
    }

    /** Returns whether the role restricts the holder. */
    public boolean isClient()
    {
        return Role.NODE != role;
    }

    /**
     * Returns a number for the party that holds this secret, valid within this process. It is 0 for all nodes. Secrets with the
     * same role and name have the same holder, so a client can replace its secret without losing its sessions.
     */
    public long holder()
    {
        return holder;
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
        return label.isEmpty() ? nameOf(id) : nameOf(id) + " (" + label + ")";
    }
}
