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

/**
 * One stream in memory: ordered, with a source that can die and listeners that come and go.
 */
public final class Pipe extends QueuedOutboundStream
{
    private static final int CLAIM_LENGTH_MAX = 1024;

    private static int nextSourceId = 1;

    private final List<Receiver> ears = new ArrayList<>();
    private int sourceId = nextSourceId++;
    private boolean blocked;
    private boolean closed;
    private int messageLengthMax = 1 << 20;

    /** One listener's end. */
    public static final class Receiver extends MessageQueue
    {
        /** The sources of the messages that were waiting when the sender restarted. */
        private final IdentityHashMap<byte[], Integer> earlierSourceIds = new IdentityHashMap<>();
        private final SourceListener listener;
        private int presentSourceId;
        private Integer lostSourceId;

        Receiver(final int sourceId, final SourceListener listener)
        {
            super(sourceId);
            this.listener = listener;
            presentSourceId = sourceId;
        }

        @Override
        protected int sourceIdOf(final byte[] message)
        {
            return earlierSourceIds.getOrDefault(message, presentSourceId);
        }

        private void onRestart(final int newSourceId)
        {
            messages.forEach((message) -> earlierSourceIds.putIfAbsent(message, presentSourceId));
            lostSourceId = presentSourceId;
            presentSourceId = newSourceId;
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

        /** The next messages that wait to be polled are lost, without a sign. */
        public void drop(final int count)
        {
            for (int i = 0; i < count; i++)
            {
                messages.pollFirst();
            }
        }

        /** Takes away all that waits to be polled. */
        public List<byte[]> takeAll()
        {
            final List<byte[]> taken = new ArrayList<>(messages);
            messages.clear();

            return taken;
        }

        void dropHeartbeats()
        {
            messages.removeIf((message) ->
                FeatureHeartbeatDecoder.TEMPLATE_ID == Entry.templateId(new UnsafeBuffer(message), 0));
        }

        void dropAllButHeartbeats()
        {
            messages.removeIf((message) ->
                FeatureHeartbeatDecoder.TEMPLATE_ID != Entry.templateId(new UnsafeBuffer(message), 0));
        }

        /** Flips one bit of the last message that waits to be polled. */
        void flipLast(final int index)
        {
            final byte[] bytes = messages.peekLast();
            bytes[index % bytes.length] ^= 1;
        }

        /** Hands the last message that waits over twice. */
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

        /** How many messages of one kind wait to be polled. */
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
        ears.add(receiver);

        return receiver;
    }

    public void deafen(final Receiver receiver)
    {
        ears.remove(receiver);
    }

    /** The sender died: what the listeners did not poll of its last messages is lost. */
    public void restart(final int lostSuffix)
    {
        sourceId = nextSourceId++;
        for (final Receiver receiver : ears)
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

    /** As a stream with short terms. */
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

    @Override
    protected boolean canSend(final int length)
    {
        return !blocked;
    }

    @Override
    protected void send(final byte[] message)
    {
        ears.forEach((receiver) -> receiver.inject(message));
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
