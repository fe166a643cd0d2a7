package io.belay.transfer;

import java.util.ArrayList;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Answers those who ask for files: a window of chunks to each, in turn, with the memory of one chunk in all.
 * <p>
 * Pure: it is told requests and the time. Of one thread, which reads the disk, so not of one that an ack waits for.
 *
 * @param <Q> what is asked.
 */
public abstract class FileSender<Q extends FileRequest>
{
    private final SenderConfig config;
    private final List<FileTransfer<Q>> transfers = new ArrayList<>();
    private final UnsafeBuffer chunk;
    private FileTransfer<Q> stagedTransfer;
    private long stagedOffset;
    private int stagedLength;
    private int turn;

    protected FileSender(final SenderConfig config)
    {
        this.config = config;
        chunk = new UnsafeBuffer(new byte[config.chunkLengthMax()]);
    }

    /** For an asker that is new. */
    protected abstract FileTransfer<Q> newTransfer();

    /** Takes a request; what it leads to leaves with the next duty cycles. */
    public void onRequest(final Q request, final long nowNs)
    {
        FileTransfer<Q> transfer =
            transfers.stream().filter((known) -> known.request.isLike(request)).findFirst().orElse(null);
        if (null == transfer)
        {
            if (!hasRoom())
            {
                return; // It asks again.
            }

            transfer = newTransfer();
            transfers.add(transfer);
        }

        final boolean isSame = null != transfer.request && transfer.request.session() == request.session();
        transfer.request = request;
        transfer.heardNs = nowNs;
        if (!request.makesSense())
        {
            transfer.refuse(null);
        }
        else if (isSame)
        {
            goOn(transfer, request.offset());
        }
        else
        {
            begin(transfer);
        }
    }

    /** Who was answered is kept only in case the answer was lost. */
    private boolean hasRoom()
    {
        if (transfers.size() == config.transfersMax())
        {
            transfers.stream().filter((transfer) -> 0 == transfer.totalLength && !transfer.isAnswerOwed)
                .findFirst().ifPresent(this::end);
        }

        return transfers.size() < config.transfersMax();
    }

    /** What fails is the asker's to know and the sender's to survive. */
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
                goOn(transfer, transfer.nextOffset);
            }
        }
        catch (final RuntimeException ex)
        {
            transfer.refuse(ex);
        }
    }

    private void goOn(final FileTransfer<Q> transfer, final long offset)
    {
        if (0 == transfer.totalLength)
        {
            transfer.isAnswerOwed = true; // It may not have arrived.
        }
        else if (offset > Math.min(transfer.nextOffset, transfer.totalLength))
        {
            transfer.refuse(null); // It cannot have what was not sent.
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

    /** Sends what is owed, as far as there is room, and forgets who has been silent for too long. */
    public final int doWork(final long nowNs)
    {
        int sent = 0;
        for (int i = transfers.size() - 1; i >= 0; i--)
        {
            if (nowNs - transfers.get(i).heardNs > config.silenceNs())
            {
                end(transfers.get(i));
            }
        }

        int idle = 0;
        while (idle < transfers.size() && sent < config.chunksPerCycle())
        {
            turn = (turn + 1) % transfers.size();
            final boolean isSent = send(transfers.get(turn));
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
        final boolean isSent = (length > 0 || transfer.isAnswerOwed) && transfer.send(transfer.nextOffset, chunk, length);
        transfer.nextOffset += isSent ? length : 0;
        transfer.isAnswerOwed &= !isSent;

        return isSent;
    }

    /** Reads the next chunk, unless it is the one that there was no room for a moment ago. */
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

    /** How many askers are being sent to, or were answered a short time ago. */
    public final int transferCount()
    {
        return transfers.size();
    }

    /** Closes what is being read. Idempotent. */
    public final void close()
    {
        while (!transfers.isEmpty())
        {
            end(transfers.get(0));
        }
    }
}
