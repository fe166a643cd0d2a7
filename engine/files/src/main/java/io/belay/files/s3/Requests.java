package io.belay.files.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;

import io.belay.files.store.AccessRefusedException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Sends the requests of one {@link S3Store} through the SDK, and translates the SDK's exceptions. */
final class Requests
{
    private final S3Config config;
    private S3Client s3;
    /** The destination of the last request, for error messages. */
    private String route = "";
    private AwsCredentials credentials;
    private boolean isClosed;

    /**
     * The result of one attempt.
     *
     * @param response the response, or null if the server returned an error.
     * @param errorResponse  an error that the caller expects, or null on success.
     */
    record Result<T>(T response, S3ErrorResponse errorResponse)
    {
        boolean isError(final Predicate<S3ErrorResponse> reason)
        {
            return null != errorResponse && reason.test(errorResponse);
        }
    }

    private final class RouteRecorder implements ExecutionInterceptor
    {
        @Override
        public void beforeTransmission(final Context.BeforeTransmission context, final ExecutionAttributes attributes)
        {
            route = " at " + config.clients().route(context.httpRequest().getUri());
        }
    }

    Requests(final S3Config config)
    {
        this.config = config;
    }

    S3Config config()
    {
        return config;
    }

    Retries retries(final Action action, final String key)
    {
        return new Retries(() -> errorPrefix(action, key) + route, config.limits().backOffMs());
    }

    /** Sends a request, and retries it until it succeeds, fails permanently, or has exhausted its retries. */
    <T> T call(final Action action, final String key, final Function<S3Client, T> request) throws IOException
    {
        return retries(action, key).run(() -> attempt(action, key, (errorResponse) -> false, request).response());
    }

    /** Makes one attempt to read a range. The result is an error response if the object is missing or ends before the range. */
    Result<ResponseInputStream<GetObjectResponse>> get(final String key, final String range) throws IOException
    {
        return attempt(Action.READ, key, (errorResponse) -> errorResponse.isMissing() ||
            errorResponse.isRangeNotSatisfiable(), (client) ->
            client.getObject((request) -> request.bucket(config.bucket()).key(key).range(range),
                ResponseTransformer.toInputStream(Duration.ZERO)));
    }

    /**
     * Sends a request once. Sends it a second time if its credentials were rejected and have changed since.
     *
     * @param isExpected selects the error responses that are returned instead of thrown.
     * @throws RetryableException if another attempt may succeed.
     */
    <T> Result<T> attempt(
        final Action action, final String key, final Predicate<S3ErrorResponse> isExpected, final Function<S3Client, T> request)
        throws IOException
    {
        final String errorPrefix = errorPrefix(action, key);
        open(errorPrefix);
        credentials = resolveCredentials(errorPrefix);
        for (boolean isReloaded = false; ; isReloaded = true)
        {
            try
            {
                return new Result<>(request.apply(s3), null);
            }
            catch (final AwsServiceException ex)
            {
                final S3ErrorResponse errorResponse = new S3ErrorResponse(ex, credentials);
                if (isExpected.test(errorResponse))
                {
                    return new Result<>(null, errorResponse);
                }

                if (errorResponse.isTransient())
                {
                    throw new RetryableException("the server returned " + errorResponse.reason());
                }

                final String message = errorPrefix + ": the server returned " + errorResponse.reason() +
                    errorResponse.advice(config, action);
                if (isReloaded || !reloadCredentials(errorResponse, errorPrefix, message))
                {
                    throw new AccessRefusedException(message);
                }
            }
            catch (final SdkException | UncheckedIOException ex)
            {
                throw connectionFailure(errorPrefix + route, ex);
            }
            catch (final IllegalArgumentException ex)
            {
                throw new IOException(errorPrefix + ": " + ex.getMessage()); // The proxy variable is invalid.
            }
        }
    }

    private void open(final String errorPrefix) throws IOException
    {
        throwIfClosed();
        Retries.throwIfInterrupted();
        try
        {
            if (null == s3)
            {
                s3 = config.clients().s3(() -> credentials, config.isPathStyle(), new RouteRecorder());
            }
        }
        catch (final SdkException | IllegalArgumentException | IllegalStateException ex)
        {
            throw new IOException(errorPrefix + ": " + ex.getMessage());
        }
    }

    private AwsCredentials resolveCredentials(final String errorPrefix) throws IOException
    {
        final String problem = "cannot obtain " + config.credentials();
        try
        {
            return config.credentials().resolve();
        }
        catch (final AwsServiceException ex)
        {
            final S3ErrorResponse errorResponse = new S3ErrorResponse(ex, null);
            final String reason = problem + ": STS returned " + errorResponse.reason();

            throw errorResponse.isTransient() ? new RetryableException(reason) :
                new AccessRefusedException(errorPrefix + ": " + reason);
        }
        catch (final SdkException | UncheckedIOException | IllegalArgumentException | IllegalStateException ex)
        {
            Retries.throwIfInterrupted();
            if (null == cause(ex, IOException.class))
            {
                throw new AccessRefusedException(errorPrefix + ": " + problem + ": " + RetryableException.rootMessage(ex));
            }

            final IOException failure = connectionFailure(errorPrefix + ": " + problem, ex);

            throw failure instanceof RetryableException ? new RetryableException(problem + ": " + failure.getMessage()) : failure;
        }
    }

    /** Reloads the credentials if the error suggests it. Returns whether they now differ from the rejected ones. */
    private boolean reloadCredentials(final S3ErrorResponse errorResponse, final String errorPrefix,
        final String message) throws IOException
    {
        if (!errorResponse.isCredentialError() && !(errorResponse.isForbidden() && config.credentials().areStatic()))
        {
            return false;
        }

        try
        {
            config.credentials().reload();
        }
        catch (final IllegalArgumentException ex)
        {
            throw new AccessRefusedException(message + "; " + ex.getMessage());
        }

        final AwsCredentials refused = credentials;
        credentials = resolveCredentials(errorPrefix);

        return !credentials.equals(refused);
    }

    private static IOException connectionFailure(final String errorPrefix, final RuntimeException failure)
    {
        if (Thread.currentThread().isInterrupted())
        {
            return Retries.interrupted();
        }

        if (null != cause(failure, CertificateException.class) || null != cause(failure, SSLPeerUnverifiedException.class))
        {
            return new AccessRefusedException(errorPrefix + ": the server's certificate is not trusted (" +
                RetryableException.rootMessage(failure) + "): check its host name and dates, and name the PEM file of a " +
                "private CA in " + TlsSockets.CA_SOURCES);
        }

        // HttpURLConnection reports a proxy's response to CONNECT only in this message text.
        if (RetryableException.rootMessage(failure).matches("Unable to tunnel.* 407\\b.*"))
        {
            return new AccessRefusedException(
                errorPrefix + ": the proxy returned 407: check the user and password in HTTPS_PROXY");
        }

        return null == cause(failure, IOException.class) ?
            new RetryableException("the server's response is not a valid S3 response (" +
            RetryableException.rootMessage(failure) + ')') :
            RetryableException.of(failure);
    }

    private static Throwable cause(final Throwable failure, final Class<? extends Throwable> type)
    {
        return null == failure || type.isInstance(failure) ? failure : cause(failure.getCause(), type);
    }

    /** Closes a response body that is no longer needed. */
    static void discard(final InputStream body)
    {
        try
        {
            body.close();
        }
        catch (final IOException | SdkException ignore)
        {
            // No data depends on a clean close.
        }
    }

    /** Returns the prefix of an error message for an action on a key. */
    String errorPrefix(final Action action, final String key)
    {
        return "could not " + action.verb + ' ' + config.url(key);
    }

    void throwIfClosed() throws IOException
    {
        if (isClosed)
        {
            throw new IOException(config.url() + " is closed");
        }
    }

    void close()
    {
        isClosed = true;
        if (null != s3)
        {
            s3.close();
            s3 = null;
        }
    }
}
