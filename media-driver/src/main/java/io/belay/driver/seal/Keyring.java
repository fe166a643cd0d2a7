package io.belay.driver.seal;

import java.util.List;
import java.util.StringJoiner;

/**
 * What a driver seals with and what it opens.
 *
 * @param secrets    that open, each with an id of its own.
 * @param sealsFirst whether the first of them seals; else all is sent plain.
 * @param takesPlain whether datagrams are taken that are not sealed.
 */
public record Keyring(List<Secret> secrets, boolean sealsFirst, boolean takesPlain)
{
    /** Keeps a copy. */
    public Keyring
    {
        secrets = List.copyOf(secrets);
    }

    /** Returns the driver's own secret, or null if it sends plaintext. */
    public Secret sealing()
    {
        return sealsFirst ? secrets.get(0) : null;
    }

    /** Of the secret that seals, or {@link Secret#PLAIN}. */
    public int sealingId()
    {
        return sealsFirst ? secrets.get(0).id() : Secret.PLAIN;
    }

    /** Whether it takes what is sealed with the secret of an id, or {@link Secret#PLAIN}. */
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

    @Override
    public String toString()
    {
        final StringJoiner taken = new StringJoiner(", ");
        secrets.forEach((secret) -> taken.add(secret.toString()));

        return (sealsFirst ? "seals with " + sealing() : "sends plain") + "; takes " + (takesPlain ? taken.add("plain") : taken);
    }
}
