package io.belay.files.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.nio.file.NoSuchFileException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;

import io.belay.files.store.Content;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import io.belay.sbe.files.PullKind;
import io.belay.transfer.ReceiverConfig;
import io.belay.transport.Connector;

/** Read-only access to a cold tier that a peer stores in a directory. Only one object can be open at a time. */
public final class PeerStore implements SegmentStore
{
    private final Peer peer;
    private final Runnable idle;
    private final PeerDownload peerDownload = new PeerDownload(ReceiverConfig.DEFAULT, new SecureRandom().nextLong());
    private boolean isClosed;

    /**
     * Creates a client.
     *
     * @param peer the peer that stores the cold tier.
     * @param idle waits briefly for responses.
     */
    public PeerStore(final Peer peer, final Runnable idle)
    {
        this.peer = peer;
        this.idle = idle;
    }

    /** Implements the server side: opens the object range or the listing that a client has requested. */
    public static ServedContent serve(final DirectoryObjectStore store,
        final RequestedContent requestedContent) throws IOException
    {
        if (PullKind.OBJECT == requestedContent.kind())
        {
            return ServedContent.of(store.channel(requestedContent.name()), requestedContent.offset(), requestedContent.length());
        }

        final String[] bounds = (requestedContent.name() + ' ').split(" ", -1);
        final StringBuilder lines = new StringBuilder();
        for (final StoredObject each : store.list(bounds[0], bounds[1]))
        {
            lines.append(each.name()).append(' ').append(each.length()).append('\n');
        }

        return ServedContent.of(lines.toString().getBytes(US_ASCII));
    }

    @Override
    public String type()
    {
        return "peer";
    }

    @Override
    public void init() throws IOException
    {
        final long startNs = System.nanoTime();
        while (!peer.isConnected() && System.nanoTime() - startNs < Connector.TIMEOUT_NS)
        {
            idle.run();
        }

        if (!peer.isConnected())
        {
            throw new ConnectException("no response from " + peer + ". Run 'belay files run' on that machine, set its port in " +
                "belay.node.NAME.files, and allow UDP in both directions. If links are encrypted, specify the secret");
        }

        list("", "~"); // "~" sorts after all names, so the listing is empty.
    }

    @Override
    public List<StoredObject> list(final String prefix, final String after) throws IOException
    {
        try (InputStream in = stream(RequestedContent.of(PullKind.LISTING, prefix + ' ' + after, 0, Long.MAX_VALUE)))
        {
            final List<StoredObject> objects = new ArrayList<>();
            for (final String line : new String(in.readAllBytes(), US_ASCII).lines().toList())
            {
                if (!line.matches("\\S+ \\d{1,18}"))
                {
                    throw new IOException(this + " sent a malformed listing: check that both processes run the same version");
                }

                final int space = line.indexOf(' ');
                objects.add(new StoredObject(line.substring(0, space), Long.parseLong(line.substring(space + 1))));
            }

            return objects;
        }
        catch (final NoSuchFileException ex)
        {
            throw new IOException(this + " does not store a cold tier in a directory (belay.files.cold)", ex);
        }
    }

    @Override
    public InputStream open(final String name, final long offset, final long length) throws IOException
    {
        return stream(RequestedContent.of(PullKind.OBJECT, name, offset, length));
    }

    private InputStream stream(final RequestedContent requestedContent) throws IOException
    {
        if (isClosed)
        {
            throw new IOException(this + " is closed");
        }

        return new PeerInputStream(peer, peerDownload, requestedContent, idle);
    }

    @Override
    public boolean write(final String name, final Content content) throws IOException
    {
        throw new IOException(this + " is read-only");
    }

    @Override
    public void delete(final String name) throws IOException
    {
        throw new IOException(this + " is read-only");
    }

    @Override
    public void close()
    {
        isClosed = true;
    }

    @Override
    public String toString()
    {
        return "peer " + peer;
    }
}
