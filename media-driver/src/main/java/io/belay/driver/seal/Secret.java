package io.belay.driver.seal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Locale;

import io.belay.support.api.PublicApi;

/** One secret from a secret file, with its role and name. No method reveals the key material. Immutable. */
@PublicApi
public final class Secret
{
    /** The value that stands for plaintext where a secret id is expected. */
    public static final int PLAIN = -1;

    private static final int ID_LENGTH = 3;
    /** Random for each process, so that a client cannot compute any {@link #holder()} value. */
    private static final byte[] HOLDER_KEY = randomKey();

    private final byte[] bytes;
    private final String cluster;
    private final int id;
    private final Role role;
    private final String name;
    private final String markets;
    private final String label;
    private final long holder;

    /**
     * Creates a secret without a role, which permits everything.
     *
     * @param bytes   the key material, which is copied.
     * @param cluster the cluster name, which may be empty. It is an input to key derivation, so another cluster with the same
     *                secret fails authentication.
     */
    public Secret(final byte[] bytes, final String cluster)
    {
        this(bytes, cluster, null, "");
    }

    /**
     * Creates a secret with a role. The role and the name do not affect the keys, so only the machines that enforce them need to
     * know them.
     *
     * @param bytes   the key material, which is copied.
     * @param cluster the cluster name, which is an input to key derivation and may be empty.
     * @param role    the role, or null if the line has none.
     * @param name    the name of the client or machine that holds the secret; may be empty.
     */
    public Secret(final byte[] bytes, final String cluster, final Role role, final String name)
    {
        this(bytes, cluster, role, name, "");
    }

    /**
     * Creates a secret whose role may be limited to some markets.
     *
     * @param bytes   the key material, which is copied.
     * @param cluster the cluster name, which is an input to key derivation and may be empty.
     * @param role    the role, or null if the line has none.
     * @param name    the name of the client or machine that holds the secret; may be empty.
     * @param markets see {@link #markets()}.
     * @throws IllegalArgumentException if there is a limit, but the role is not a client's.
     */
    public Secret(final byte[] bytes, final String cluster, final Role role, final String name, final String markets)
    {
        if (!markets.isEmpty() && (null == role || Role.NODE == role))
        {
            throw new IllegalArgumentException("only the roles read and append can be limited to markets");
        }

        this.markets = markets;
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

    /** Returns the role, which is {@link Role#NODE} for a line without a role. */
    public Role role()
    {
        return role;
    }

    /** Returns the name of the holder, which may be empty. */
    public String name()
    {
        return name;
    }

    /**
     * Returns the markets to which the role is limited: names, and prefixes that end with {@code *}, separated by commas. It is
     * empty if there is no limit.
     */
    public String markets()
    {
        return markets;
    }

    /** Returns whether this is a client's secret, that is, whether its role is less than {@link Role#NODE}. */
    public boolean isClient()
    {
        return Role.NODE != role;
    }

    /**
     * Returns an identifier of the party that holds this secret, valid within this process. It is 0 for all nodes. Secrets with
     * the same role and name have the same holder, so a client can rotate its secret without losing its sessions.
     */
    public long holder()
    {
        return holder;
    }

    /**
     * Returns the 24-bit id that identifies this secret in datagrams and in messages. It is derived in the same way as a key, and
     * reveals no more about the secret.
     */
    public int id()
    {
        return id;
    }

    /**
     * Formats a secret id for display.
     *
     * @param id a secret id, or {@link #PLAIN}.
     * @return six hexadecimal digits, or {@code plain}.
     */
    public static String nameOf(final int id)
    {
        return PLAIN == id ? "plain" : String.format(Locale.ROOT, "%06x", id);
    }

    /** Returns a cipher with the key of one sender session. */
    Gcm cipher(final long senderSessionId)
    {
        return new Gcm(derive(senderSessionId, "key", Gcm.KEY_LENGTH));
    }

    private byte[] derive(final long senderSessionId, final String purpose, final int length)
    {
        final byte[] salt = ByteBuffer.allocate(Long.BYTES).order(LITTLE_ENDIAN).putLong(senderSessionId).array();

        return Hkdf.derive(salt, bytes, ("belay link 1 " + purpose + ' ' + cluster).getBytes(UTF_8), length);
    }

    @Override
    public String toString()
    {
        return label.isEmpty() ? nameOf(id) : nameOf(id) + " (" + label + (markets.isEmpty() ? "" : ", only " + markets) + ")";
    }
}
