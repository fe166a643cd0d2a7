package io.belay.files.s3;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Clock;
import java.util.function.Predicate;

import io.belay.files.store.AccessRefusedException;

/** Gets the answer to a request from the server of one bucket, or says in words why not. */
final class S3Client
{
    private static final long FAREWELL_MS = 1000;

    private final S3Config config;
    private final Limits limits;
    private final Clock clock;
    private HttpClient http;
    private boolean isClosed;

    S3Client(final S3Config config, final Limits limits, final Clock clock)
    {
        this.config = config;
        this.limits = limits;
        this.clock = clock;
    }

    Answer call(final Request request) throws IOException
    {
        return call(request, (answer) -> false);
    }

    /**
     * @param isExpected which answers but success are none to repeat or to throw for.
     */
    Answer call(final Request request, final Predicate<Answer> isExpected) throws IOException
    {
        return retries(request).run(() -> attempt(request, isExpected));
    }

    /** An answer without a length may be cut unnoticed, but is then no such document. */
    Xml document(final Request request, final String root) throws IOException
    {
        return retries(request).run(() ->
        {
            final Xml xml = attempt(request, (answer) -> false).xml();
            if (!xml.is(root))
            {
                throw new RetryableException("the server does not answer as S3 does");
            }

            return xml;
        });
    }

    Retries retries(final Request request)
    {
        return new Retries(failed(request) + " at " + URI.create(config.address("")).getRawAuthority(), limits.backOffMs());
    }

    /** Like {@link #call}, for who has more to do in each attempt. */
    Answer attempt(final Request request, final Predicate<Answer> isExpected) throws IOException
    {
        for (boolean isRenewed = false; ; isRenewed = true)
        {
            final Credentials credentials = config.keys().current();
            final Answer answer = send(request, credentials, limits.stallMs());
            if (answer.isSuccess() || isExpected.test(answer))
            {
                return answer;
            }

            final Refusal refusal = new Refusal(config, request, answer, credentials);
            if (refusal.isPassing())
            {
                throw new RetryableException(refusal.words());
            }

            if (isRenewed || !refusal.mayBeOfTheKeys() || !renew(refusal))
            {
                throw new AccessRefusedException(failed(request) + ": " + refusal.words());
            }
        }
    }

    private boolean renew(final Refusal refusal) throws IOException
    {
        try
        {
            return config.keys().renew(refusal.credentials());
        }
        catch (final IllegalArgumentException ex)
        {
            throw failure(refusal.request(), refusal.words() + "; " + ex.getMessage());
        }
    }

    /** One short attempt to tidy up, even by a thread that was interrupted. */
    void tidy(final Request request)
    {
        final boolean isInterrupted = Thread.interrupted();
        try
        {
            send(request, config.keys().current(), Math.min(limits.stallMs(), isInterrupted ? FAREWELL_MS : Long.MAX_VALUE));
        }
        catch (final IOException ignore)
        {
            // What has led here matters more.
        }
        finally
        {
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Answer send(final Request request, final Credentials credentials, final long stallMs) throws IOException
    {
        refuseIfClosed();
        Retries.refuseIfInterrupted();
        if (null == http)
        {
            http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1).followRedirects(HttpClient.Redirect.NEVER).build();
        }

        final URI uri = URI.create(config.address(request.key()) + request.encodedQuery());
        final HttpRequest.Builder builder = HttpRequest.newBuilder(uri);
        new Signer(credentials, config.region(), clock.instant())
            .sign(request.method(), uri, request.headers(), request.payload().hash())
            .forEach(builder::header);

        return Answer.of(request, new Exchange(stallMs).run(http, builder, request));
    }

    IOException failure(final Request request, final String why)
    {
        return new IOException(failed(request) + ": " + why);
    }

    private String failed(final Request request)
    {
        return "could not " + request.verb() + ' ' + (request.key().isEmpty() ? config.url() : url(request.key()));
    }

    String url(final String key)
    {
        return "s3://" + config.bucket() + '/' + key;
    }

    void refuseIfClosed() throws IOException
    {
        if (isClosed)
        {
            throw new IOException(config.url() + " is closed");
        }
    }

    void close()
    {
        isClosed = true;
        http = null; // That of Java 17 cannot be closed: its threads and connections end when it is collected.
    }
}
