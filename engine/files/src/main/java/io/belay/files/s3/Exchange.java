package io.belay.files.s3;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends a request once. The calling thread hands over the payload piece by piece: so it sees progress, where the timeout of the
 * HTTP client would bound the whole upload, and a content is never read by another thread or after the call.
 */
final class Exchange implements Flow.Subscription
{
    private static final int DEMAND_MAX = 1024;

    private final Semaphore demand = new Semaphore(0);
    private final long stallMs;
    private volatile Flow.Subscriber<? super ByteBuffer> subscriber;
    private volatile boolean isOver;
    private boolean isSending;

    Exchange(final long stallMs)
    {
        this.stallMs = stallMs;
    }

    /** Returns when the head of the answer is there; the caller closes its body. */
    HttpResponse<Body> run(final HttpClient http, final HttpRequest.Builder builder, final Request request) throws IOException
    {
        final long length = request.payload().length();
        final Body body = new Body(stallMs);
        builder.method(
            request.method(), 0 == length ? BodyPublishers.noBody() : BodyPublishers.fromPublisher(this::subscribe, length));
        final CompletableFuture<HttpResponse<Body>> answer = http.sendAsync(builder.build(), body::expect);
        final CompletableFuture<HttpResponse<Body>> end = answer.whenComplete((response, failure) -> cancel());
        HttpResponse<Body> response = null;
        try
        {
            if (length > 0)
            {
                request.payload().pour(this::send);
                if (!isOver)
                {
                    isSending = false;
                    subscriber.onComplete();
                }
            }

            response = await(end);

            return response;
        }
        finally
        {
            if (null == response)
            {
                answer.cancel(true);
                body.close();
            }
        }
    }

    private boolean send(final byte[] chunk) throws IOException
    {
        try
        {
            if (!demand.tryAcquire(stallMs, TimeUnit.MILLISECONDS))
            {
                throw new RetryableException("the server took nothing for " + stallMs + " ms");
            }
        }
        catch (final InterruptedException ex)
        {
            throw Retries.interrupted();
        }

        if (isOver)
        {
            return false;
        }

        isSending = true;
        subscriber.onNext(ByteBuffer.wrap(chunk));

        return true;
    }

    private HttpResponse<Body> await(final CompletableFuture<HttpResponse<Body>> answer) throws IOException
    {
        try
        {
            return answer.get(stallMs, TimeUnit.MILLISECONDS);
        }
        catch (final TimeoutException ex)
        {
            throw new RetryableException("the server did not answer for " + stallMs + " ms");
        }
        catch (final ExecutionException ex)
        {
            final RetryableException failure = RetryableException.of(ex.getCause());

            // The HTTP client reads no answer before it has sent all, and so misses an early refusal.
            throw isSending ?
                new RetryableException(failure.getMessage() + " under the upload, as it may when the keys lack s3:PutObject") :
                failure;
        }
        catch (final InterruptedException ex)
        {
            throw Retries.interrupted();
        }
    }

    private void subscribe(final Flow.Subscriber<? super ByteBuffer> newSubscriber)
    {
        if (null == subscriber)
        {
            subscriber = newSubscriber;
            newSubscriber.onSubscribe(this);
        }
        else
        {
            // The HTTP client may be told to repeat by itself, and would get the rest of the payload for the whole.
            cancel();
            newSubscriber.onSubscribe(this);
            newSubscriber.onError(new IOException("it was closed under the request"));
        }
    }

    @Override
    public void request(final long count)
    {
        demand.release((int)Math.min(count, DEMAND_MAX));
    }

    @Override
    public void cancel()
    {
        isOver = true;
        demand.release();
    }
}
