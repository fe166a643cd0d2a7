package io.belay.driver.seal;

import java.util.List;
import java.util.StringJoiner;

import io.belay.support.api.PublicApi;

/**
 * The secrets that a driver encrypts with and accepts. Immutable. In the method names, "seal" means "encrypt" and "take" means
 * "accept".
 *
 * @param secrets    the secrets that are accepted for decryption, each with a distinct id.
 * @param sealsFirst true if the first secret encrypts outgoing datagrams; false if they are sent as plaintext.
 * @param takesPlain whether plaintext datagrams are accepted.
 */
@PublicApi
public record Keyring(List<Secret> secrets, boolean sealsFirst, boolean takesPlain)
{
    /** Creates a keyring with a copy of the list. */
    public Keyring
    {
        secrets = List.copyOf(secrets);
    }

    /** Returns the driver's own secret, or null if it sends plaintext. */
    public Secret encryptionSecret()
    {
        return sealsFirst ? secrets.get(0) : null;
    }

    /** Returns the id of the secret that encrypts outgoing datagrams, or {@link Secret#PLAIN} if they are plaintext. */
    public int sealingId()
    {
        return sealsFirst ? secrets.get(0).id() : Secret.PLAIN;
    }

    /**
     * Returns whether datagrams that are encrypted with a given secret are accepted.
     *
     * @param id the id of the secret, or {@link Secret#PLAIN} for plaintext.
     * @return true if they are accepted.
     */
    public boolean takes(final int id)
    {
        return Secret.PLAIN == id ? takesPlain : null != find(id);
    }

    /** Returns the secret with that id, or null. */
    public Secret find(final int id)
    {
        for (int i = 0; i < secrets.size(); i++)
        {
            if (id == secrets.get(i).id())
            {
                return secrets.get(i);
            }
        }

        return null;
    }

    /** Returns the ids in the format that {@code belay link check} prints, which scripts may parse. */
    @Override
    public String toString()
    {
        final StringJoiner accepted = new StringJoiner(", ");
        secrets.forEach((secret) -> accepted.add(secret.toString()));

        return (sealsFirst ? "seals with " + encryptionSecret() : "sends plain") + "; takes " +
            (takesPlain ? accepted.add("plain") : accepted);
    }
}
