package io.belay.transfer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Serves files to several {@link FileReceiver}s. Sends chunks round-robin, within each receiver's window, and uses one chunk
 * buffer for all of them.
 * <p>
 * This class is deterministic: the caller supplies the requests and the time. Not thread-safe. It blocks on disk reads, so it
 * must not run on a thread on the acknowledgement path.
 *
 * @param <Q> type of the requests.
 */
public abstract class FileSender<Q extends FileRequest>
{
    private final SenderConfig config;
    private final List<FileTransfer<Q>> transfers = new ArrayList<>();
    private final UnsafeBuffer chunk;
    private FileTransfer<Q> stagedTransfer;
    private long stagedOffset;
    private int stagedLength;
    private int roundRobinIndex;

    protected FileSender(final SenderConfig config)
    {
        this.config = config;
        chunk = new UnsafeBuffer(new byte[config.chunkLengthMax()]);
    }

    /** Creates the transfer for a new receiver. */
    protected abstract FileTransfer<Q> newTransfer();

    /** Handles a request. The response is sent by later calls to {@link #doWork}. */
    public void onRequest(final Q request, final long nowNs)
    {
        FileTransfer<Q> transfer =
            transfers.stream().filter((known) -> known.request.isSameTransfer(request)).findFirst().orElse(null);
        if (null == transfer)
        {
            if (!ensureCapacity() && !admitsBeyondLimit(request))
            {
                return; // The receiver will retry.
            }

            transfer = newTransfer();
            transfers.add(transfer);
        }

        final boolean isSame = null != transfer.request && transfer.request.session() == request.session();
        transfer.request = request;
        transfer.lastRequestNs = nowNs;
        if (!request.isValid())
        {
            transfer.refuse(null);
        }
        else if (isSame)
        {
            advanceWindow(transfer, request.offset());
        }
        else
        {
            begin(transfer);
        }
    }

    /**
     * Returns whether another transfer can start. At the limit, evicts a transfer whose response has been sent, since it is kept
     * only in case that response was lost.
     */
    private boolean ensureCapacity()
    {
        if (transfers.size() >= config.transfersMax())
        {
            transfers.stream().filter((transfer) -> 0 == transfer.totalLength && !transfer.isResponsePending)
                .findFirst().ifPresent(this::end);
        }

        return transfers.size() < config.transfersMax();
    }

    /** Returns whether a new transfer may start although the limit has been reached. By default it may not. */
    protected boolean admitsBeyondLimit(final Q request)
    {
        return false;
    }

    /** Returns the number of transfers whose latest request matches. */
    protected final long countTransfers(final Predicate<Q> selection)
    {
        return transfers.stream().filter((transfer) -> selection.test(transfer.request)).count();
    }

    /** Starts a transfer. A failure is reported to the receiver, and does not stop the sender. */
    private void begin(final FileTransfer<Q> transfer)
    {
        stagedTransfer = null;
        try
        {
            if (!transfer.begin())
            {
                end(transfer);
            }
            else if (transfer.nextOffset != transfer.totalLength)
            {
                advanceWindow(transfer, transfer.nextOffset);
            }
        }
        catch (final RuntimeException ex)
        {
            transfer.refuse(ex);
        }
    }

    private void advanceWindow(final FileTransfer<Q> transfer, final long offset)
    {
        if (0 == transfer.totalLength)
        {
            transfer.isResponsePending = true; // The previous response may have been lost.
        }
        else if (offset > Math.min(transfer.nextOffset, transfer.totalLength))
        {
            transfer.refuse(null); // The receiver acknowledged bytes that were never sent.
        }
        else if (offset == transfer.totalLength)
        {
            end(transfer);
        }
        else
        {
            final long windowLength = Math.min(config.windowLengthMax(), transfer.request.windowLength());
            transfer.limit = Math.max(transfer.limit, Math.min(transfer.totalLength, offset + windowLength));
        }
    }

    /** Expires transfers whose receivers have timed out, and sends pending chunks and responses until back pressure occurs. */
    public final int doWork(final long nowNs)
    {
        int sent = 0;
        for (int i = transfers.size() - 1; i >= 0; i--)
        {
            if (nowNs - transfers.get(i).lastRequestNs > config.timeoutNs())
            {
                end(transfers.get(i));
            }
        }

        int idle = 0;
        while (idle < transfers.size() && sent < config.chunksPerCycle())
        {
            roundRobinIndex = (roundRobinIndex + 1) % transfers.size();
            final boolean isSent = send(transfers.get(roundRobinIndex));
            sent += isSent ? 1 : 0;
            idle = isSent ? 0 : idle + 1;
        }

        return sent;
    }

    private boolean send(final FileTransfer<Q> transfer)
    {
        if (transfer.nextOffset < transfer.limit)
        {
            try
            {
                stage(transfer);
            }
            catch (final RuntimeException ex)
            {
                transfer.refuse(ex);
            }
        }

        final int length = transfer.nextOffset < transfer.limit ? stagedLength : 0;
        final boolean isSent = (length > 0 || transfer.isResponsePending) && transfer.send(transfer.nextOffset, chunk, length);
        transfer.nextOffset += isSent ? length : 0;
        transfer.isResponsePending &= !isSent;

        return isSent;
    }

    /** Reads the next chunk, unless the buffer still holds it from a send that was back-pressured. */
    @SuppressWarnings("ReferenceEquality")
    private void stage(final FileTransfer<Q> transfer)
    {
        final long lengthMax =
            Math.min(Math.min(config.chunkLengthMax(), transfer.chunkLengthMax()), transfer.request.chunkLengthMax());
        final int length = (int)Math.max(1, Math.min(lengthMax, transfer.limit - transfer.nextOffset));
        if (stagedTransfer != transfer || stagedOffset != transfer.nextOffset || stagedLength != length)
        {
            stagedTransfer = null;
            transfer.read(transfer.nextOffset, chunk, length);
            stagedTransfer = transfer;
            stagedOffset = transfer.nextOffset;
            stagedLength = length;
        }
    }

    private void end(final FileTransfer<Q> transfer)
    {
        transfer.close();
        transfers.remove(transfer);
    }

    /** Closes the transfers whose latest request matches. */
    protected final void endTransfers(final Predicate<Q> selection)
    {
        transfers.stream().filter((transfer) -> selection.test(transfer.request)).toList().forEach(this::end);
    }

    /** Returns the number of transfers that are active or were answered recently. */
    public final int transferCount()
    {
        return transfers.size();
    }

    /** Closes all transfers. Idempotent. */
    public final void close()
    {
        while (!transfers.isEmpty())
        {
            end(transfers.get(0));
        }
    }
}
