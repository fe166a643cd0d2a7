package io.belay.files.s3;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.belay.files.store.Content;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;

/** Uploads one object unless its key already exists. */
record Upload(Requests requests, String key, Content content)
{
    private static final int PART_COUNT_MAX = 10_000;
    /**
     * Longer uploads are preceded by a small request. A server that rejects a long body may close the connection before it has
     * received all of it, and the HTTP client then loses the response. The small request also detects expired keys, and avoids
     * uploading an object that already exists.
     */
    private static final int SMALL_BYTES_MAX = 64 * 1024;
    private static final Duration ABORT_TIMEOUT_AFTER_INTERRUPT = Duration.ofSeconds(1);

    boolean run() throws IOException
    {
        final long length = content.length();
        final long partBytes = requests.config().limits().partBytes();
        if (length > partBytes)
        {
            return retries().run(() -> !exists() && uploadInParts(Math.max(partBytes, (length - 1) / PART_COUNT_MAX + 1)));
        }

        try (Payload payload = new Payload(content, 0, length))
        {
            final String md5 = payload.md5();

            return retries().run(() -> length <= SMALL_BYTES_MAX ? put(payload, md5) : !exists() && putLarge(payload, md5));
        }
    }

    private Retries retries()
    {
        return requests.retries(Action.WRITE, key);
    }

    private String bucket()
    {
        return requests.config().bucket();
    }

    private boolean exists() throws IOException
    {
        final var result = requests.get(key, "bytes=0-0");
        if (null != result.response())
        {
            Requests.discard(result.response());
        }

        return !result.isError(S3ErrorResponse::isMissing);
    }

    private boolean put(final Payload payload, final String md5) throws IOException
    {
        final S3Config config = requests.config();

        return null != payload.sentBy(
            () -> requests.attempt(Action.WRITE, key, S3ErrorResponse::isAlreadyPresent, (s3) -> s3.putObject(
            (request) -> request.bucket(bucket()).key(key).ifNoneMatch("*").contentMD5(md5)
                .serverSideEncryption(config.encryption()).ssekmsKeyId(config.kmsKey()),
            payload.body()))).response();
    }

    private boolean putLarge(final Payload payload, final String md5) throws IOException
    {
        try
        {
            return put(payload, md5);
        }
        catch (final RetryableException ex)
        {
            if (ex.isConnectionFailure())
            {
                throwIfForbidden();
            }

            throw ex;
        }
    }

    /**
     * Recovers the reason for a rejection whose response was lost, by starting a multipart upload. That request needs the same
     * permissions, but has no body.
     */
    private void throwIfForbidden() throws IOException
    {
        try
        {
            final var result = requests.attempt(Action.WRITE, key, (errorResponse) -> !errorResponse.isForbidden(), this::create);
            if (null != result.response())
            {
                abort(result.response().uploadId());
            }
        }
        catch (final RetryableException ignore)
        {
            // The caller reports the original failure.
        }
    }

    private CreateMultipartUploadResponse create(final S3Client s3)
    {
        final S3Config config = requests.config();

        return s3.createMultipartUpload((request) -> request.bucket(bucket()).key(key).contentType("application/octet-stream")
            .serverSideEncryption(config.encryption()).ssekmsKeyId(config.kmsKey()));
    }

    private boolean uploadInParts(final long partBytes) throws IOException
    {
        final String id = AwsEnvironment.first(requests.call(Action.WRITE, key, this::create).uploadId());
        if (id.isEmpty())
        {
            throw new RetryableException("the server's response is not a valid S3 response: a multipart upload has no id");
        }

        boolean isWritten = false;
        try
        {
            final List<CompletedPart> parts = new ArrayList<>();
            for (long offset = 0; offset < content.length(); offset += partBytes)
            {
                parts.add(putPart(id, parts.size() + 1, offset, Math.min(partBytes, content.length() - offset)));
            }

            isWritten = complete(id, parts);

            return isWritten;
        }
        finally
        {
            if (!isWritten)
            {
                abort(id);
            }
        }
    }

    private CompletedPart putPart(final String id, final int number, final long offset, final long length) throws IOException
    {
        try (Payload payload = new Payload(content, offset, length))
        {
            final String md5 = payload.md5();
            final var result = retries().run(() -> payload.sentBy(() ->
                requests.attempt(Action.WRITE, key, (errorResponse) -> false, (s3) -> s3.uploadPart(
                    (request) -> request.bucket(bucket()).key(key).uploadId(id).partNumber(number).contentMD5(md5),
                    payload.body()))));

            return CompletedPart.builder().partNumber(number).eTag(result.response().eTag()).build();
        }
    }

    private boolean complete(final String id, final List<CompletedPart> parts) throws IOException
    {
        final Requests.Result<CompleteMultipartUploadResponse> result = retries().run(() ->
        {
            final Requests.Result<CompleteMultipartUploadResponse> attempt = requests.attempt(
                Action.WRITE, key, (errorResponse) -> errorResponse.isAlreadyPresent() || errorResponse.isUploadGone(),
                (s3) -> s3.completeMultipartUpload((request) -> request.bucket(bucket()).key(key).uploadId(id).ifNoneMatch("*")
                    .multipartUpload((upload) -> upload.parts(parts))));
            if (null != attempt.response() && null == attempt.response().eTag() && null == attempt.response().key())
            {
                throw new RetryableException("the server did not confirm that the upload is complete");
            }

            return attempt;
        });

        // After a conflict, S3 requires all parts to be uploaded again. The upload id is also unknown if the upload was completed
        // but the response was lost.
        if (result.isError(S3ErrorResponse::isUploadGone) && !exists())
        {
            throw new RetryableException("the server returned " + result.errorResponse().reason());
        }

        return null != result.response();
    }

    /**
     * Tries once to abort a multipart upload, even on an interrupted thread. If that fails, the parts remain until a lifecycle
     * rule of the bucket removes them.
     */
    private void abort(final String id)
    {
        if (AwsEnvironment.first(id).isEmpty())
        {
            return; // Without an upload id, the server could treat the request as a delete of the object.
        }

        final boolean isInterrupted = Thread.interrupted();
        try
        {
            requests.attempt(Action.WRITE, key, (errorResponse) -> true, (s3) -> s3.abortMultipartUpload((request) ->
                request.bucket(bucket()).key(key).uploadId(id).overrideConfiguration(
                    (override) -> override.apiCallTimeout(isInterrupted ? ABORT_TIMEOUT_AFTER_INTERRUPT : null))));
        }
        catch (final IOException ignore)
        {
            // The caller reports the failure that caused the abort.
        }
        finally
        {
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }
}
