package io.belay.replication;

import io.belay.sbe.wal.FeatureHeartbeatDecoder;
import io.belay.transport.MessageHandler;
import io.belay.transport.MessageQueue;
import io.belay.transport.QueuedOutboundStream;
import io.belay.transport.SourceListener;
import io.belay.transport.TransportException;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/** An ordered in-memory stream. Its sender can restart, and receivers can be added and removed. */
public final class Pipe extends QueuedOutboundStream
{
    private static final int CLAIM_LENGTH_MAX = 1024;

    private static int nextSourceId = 1;

    private final List<Receiver> receivers = new ArrayList<>();
    private int sourceId = nextSourceId++;
    private boolean blocked;
    private boolean bulkBlocked;
    private boolean closed;
    private int messageLengthMax = 1 << 20;

    public static final class Receiver extends MessageQueue
    {
        /** The sources of the messages that were waiting when the sender restarted. */
        private final IdentityHashMap<byte[], Integer> earlierSourceIds = new IdentityHashMap<>();
        private final SourceListener listener;
        private int currentSourceId;
        private Integer lostSourceId;

        Receiver(final int sourceId, final SourceListener listener)
        {
            super(sourceId);
            this.listener = listener;
            currentSourceId = sourceId;
        }

        @Override
        protected int sourceIdOf(final byte[] message)
        {
            return earlierSourceIds.getOrDefault(message, currentSourceId);
        }

        private void onRestart(final int newSourceId)
        {
            messages.forEach((message) -> earlierSourceIds.putIfAbsent(message, currentSourceId));
            lostSourceId = currentSourceId;
            currentSourceId = newSourceId;
        }

        @Override
        public int poll(final MessageHandler handler, final int countLimit)
        {
            final int count = super.poll(handler, countLimit);
            if (messages.isEmpty() && null != lostSourceId)
            {
                final int lost = lostSourceId;
                lostSourceId = null;
                if (null != listener)
                {
                    listener.onSourceUnavailable(lost);
                }
            }

            return count;
        }

        /** Silently drops the next queued messages. */
        public void drop(final int count)
        {
            for (int i = 0; i < count; i++)
            {
                messages.pollFirst();
            }
        }

        /** Removes and returns all queued messages. */
        public List<byte[]> takeAll()
        {
            final List<byte[]> taken = new ArrayList<>(messages);
            messages.clear();

            return taken;
        }

        void dropHeartbeats()
        {
            messages.removeIf(Receiver::isHeartbeat);
        }

        void dropAllButHeartbeats()
        {
            messages.removeIf((message) -> !isHeartbeat(message));
        }

        List<byte[]> takeAllButHeartbeats()
        {
            final List<byte[]> taken = messages.stream().filter((message) -> !isHeartbeat(message)).toList();
            dropAllButHeartbeats();

            return taken;
        }

        private static boolean isHeartbeat(final byte[] message)
        {
            return FeatureHeartbeatDecoder.TEMPLATE_ID == Entry.templateId(new UnsafeBuffer(message), 0);
        }

        /** Flips one bit of the last queued message. */
        void flipLast(final int index)
        {
            final byte[] bytes = messages.peekLast();
            bytes[index % bytes.length] ^= 1;
        }

        /** Duplicates the last queued message. */
        void repeatLast()
        {
            messages.addLast(messages.peekLast());
        }

        public void inject(final byte[] message)
        {
            messages.addLast(message.clone());
        }

        public int waiting()
        {
            return messages.size();
        }

        /** Returns the number of queued messages with this template. */
        public int waiting(final int templateId)
        {
            return (int)messages.stream()
                .filter((message) -> templateId == Entry.templateId(new UnsafeBuffer(message), 0)).count();
        }
    }

    public Pipe()
    {
        super(CLAIM_LENGTH_MAX);
    }

    public Receiver listen(final SourceListener listener)
    {
        final Receiver receiver = new Receiver(sourceId, listener);
        receivers.add(receiver);

        return receiver;
    }

    public void removeReceiver(final Receiver receiver)
    {
        receivers.remove(receiver);
    }

    /** Restarts the sender with a new source id. Each receiver loses up to {@code lostSuffix} of its last queued messages. */
    public void restart(final int lostSuffix)
    {
        sourceId = nextSourceId++;
        for (final Receiver receiver : receivers)
        {
            receiver.loseTail(lostSuffix);
            receiver.onRestart(sourceId);
        }
    }

    public Pipe reopen()
    {
        closed = false;

        return this;
    }

    /** Limits the message length, as a short term buffer does. */
    public void messageLengthMax(final int length)
    {
        messageLengthMax = length;
    }

    public void block(final boolean isBlocked)
    {
        blocked = isBlocked;
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length > messageLengthMax)
        {
            throw new IllegalArgumentException("message of " + length + " bytes, though at most " + messageLengthMax + " fit");
        }

        if (closed)
        {
            throw new TransportException("the pipe is closed");
        }

        return super.offer(buffer, offset, length);
    }

    public void blockBulk(final boolean isBlocked)
    {
        bulkBlocked = isBlocked;
    }

    @Override
    public boolean offerBulk(final DirectBuffer buffer, final int offset, final int length)
    {
        return !bulkBlocked && offer(buffer, offset, length);
    }

    @Override
    protected boolean canSend(final int length)
    {
        return !blocked;
    }

    @Override
    protected void send(final byte[] message)
    {
        receivers.forEach((receiver) -> receiver.inject(message));
    }

    @Override
    public int messageLengthMax()
    {
        return messageLengthMax;
    }

    @Override
    public boolean isConnected()
    {
        return !closed;
    }

    @Override
    public int sourceId()
    {
        return sourceId;
    }

    @Override
    public void close()
    {
        closed = true;
    }
}
