package io.belay.coordination;

import io.belay.journal.Sha256;
import io.belay.sbe.group.FileFate;
import io.belay.sbe.group.FileKind;

/**
 * A file of a market, as reported to the coordinators by a node.
 *
 * @param kind        the kind of file.
 * @param txid        the last txid whose effect the file contains.
 * @param bytesLength the length of the application's data in bytes.
 * @param sha256      the digest of the application's data.
 * @param fate        whether the node still has the file, or why it does not.
 */
public record KnownFile(FileKind kind, long txid, long bytesLength, Sha256 sha256, FileFate fate)
{
    KnownFile asRemoved(final FileFate cause)
    {
        return new KnownFile(kind, txid, bytesLength, sha256, cause);
    }

    boolean isPresent()
    {
        return FileFate.HELD == fate;
    }

    private boolean isSameAs(final KnownFile other)
    {
        return kind == other.kind && txid == other.txid && sha256.equals(other.sha256);
    }

    boolean isAmong(final Iterable<KnownFile> files)
    {
        for (final KnownFile file : files)
        {
            if (isSameAs(file))
            {
                return true;
            }
        }

        return false;
    }
}
