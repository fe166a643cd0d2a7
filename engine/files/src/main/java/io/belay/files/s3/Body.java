package io.belay.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The body of an answer, as a stream that gives up when it stalls: that of the HTTP client would wait for ever. */
final class Body extends InputStream implements HttpResponse.BodySubscriber<Body>
{
    /** Each has some tens of kilobytes. */
    private static final int BATCHES_AHEAD = 32;

    /** An empty one is the last. */
    private final BlockingQueue<List<ByteBuffer>> batches = new LinkedBlockingQueue<>();
    private final Queue<ByteBuffer> buffers = new ArrayDeque<>();
    private final long stallMs;
    private volatile Flow.Subscription subscription;
    private volatile Throwable failure;
    private volatile long declaredBytes = -1;
    private volatile boolean isCancelled;
    private long takenBytes;
    private boolean isAtEnd;

    Body(final long stallMs)
    {
        this.stallMs = stallMs;
    }

    Body expect(final HttpResponse.ResponseInfo head)
    {
        declaredBytes = head.headers().firstValueAsLong("content-length").orElse(-1);

        return this;
    }

    @Override
    public int read() throws IOException
    {
        final byte[] one = new byte[1];

        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(final byte[] bytes, final int offset, final int length) throws IOException
    {
        int count = 0;
        while (count < length && !(count > 0 && buffers.isEmpty()))
        {
            final ByteBuffer buffer = buffers.peek();
            if (null != buffer)
            {
                final int step = Math.min(length - count, buffer.remaining());
                buffer.get(bytes, offset + count, step);
                count += step;
                if (!buffer.hasRemaining())
                {
                    buffers.remove();
                }
            }
            else if (!fill())
            {
                return -1;
            }
        }

        takenBytes += count;

        return count;
    }

    private boolean fill() throws IOException
    {
        final List<ByteBuffer> batch = isAtEnd ? List.of() : take();
        isAtEnd = batch.isEmpty();
        if (!isAtEnd)
        {
            buffers.addAll(batch);
            subscription.request(1);
        }
        else if (null != failure)
        {
            throw RetryableException.of(failure);
        }

        return !isAtEnd;
    }

    private List<ByteBuffer> take() throws IOException
    {
        try
        {
            final List<ByteBuffer> batch = batches.poll(stallMs, TimeUnit.MILLISECONDS);
            if (null == batch)
            {
                throw new RetryableException("the answer stalled for " + stallMs + " ms");
            }

            return batch;
        }
        catch (final InterruptedException ex)
        {
            throw Retries.interrupted();
        }
    }

    @Override
    public void close()
    {
        // To cancel closes the connection, which after a whole answer serves the next request.
        isCancelled = !isAtEnd && takenBytes != declaredBytes;
        if (isCancelled && null != subscription)
        {
            subscription.cancel();
        }
    }

    @Override
    public CompletionStage<Body> getBody()
    {
        return CompletableFuture.completedFuture(this);
    }

    @Override
    public void onSubscribe(final Flow.Subscription newSubscription)
    {
        subscription = newSubscription;
        if (isCancelled)
        {
            newSubscription.cancel();
        }
        else
        {
            newSubscription.request(BATCHES_AHEAD);
        }
    }

    @Override
    public void onNext(final List<ByteBuffer> batch)
    {
        if (batch.isEmpty())
        {
            subscription.request(1);
        }
        else
        {
            batches.add(batch);
        }
    }

    @Override
    public void onError(final Throwable throwable)
    {
        failure = throwable;
        onComplete();
    }

    @Override
    public void onComplete()
    {
        batches.add(List.of());
    }
}
