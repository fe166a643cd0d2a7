package io.belay.files.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Map;

import io.belay.files.store.Content;

/** Writes one object unless its key is taken. */
record Upload(S3Client client, String key, Content content)
{
    private static final Map<String, String> IF_FREE = Map.of("if-none-match", "*");
    private static final Map<String, String> XML_IF_FREE = Map.of("if-none-match", "*", "content-type", "application/xml");
    private static final int PART_COUNT_MAX = 10_000;
    /**
     * A server that refuses a longer body may hang up before it has all, and the HTTP client then loses the answer. So a short
     * request goes first, which also learns of old keys, and saves sending what is there.
     */
    private static final int UNASKED_BYTES_MAX = 64 * 1024;

    boolean run(final long partBytes) throws IOException
    {
        final long length = content.length();
        if (length > partBytes)
        {
            final Request begin = Request.of("POST", key, Map.of("uploads", ""));
            final long stepBytes = Math.max(partBytes, (length - 1) / PART_COUNT_MAX + 1);

            return client.retries(begin).run(() -> !isThere() && inParts(begin, stepBytes));
        }

        final Request put = new Request("PUT", key, Map.of(), IF_FREE, Payload.of(content, 0, length));

        return client.retries(put).run(
            () -> (length <= UNASKED_BYTES_MAX || !isThere()) && client.attempt(put, Answer::isTaken).isSuccess());
    }

    private boolean isThere() throws IOException
    {
        final Answer answer = client.attempt(Request.range(key, 0, "0"), (other) -> other.isMissing() || other.isBehindTheEnd());
        if (null != answer.body())
        {
            answer.body().close();
        }

        return !answer.isMissing();
    }

    private boolean inParts(final Request begin, final long partBytes) throws IOException
    {
        final String id = client.document(begin, "InitiateMultipartUploadResult").text("UploadId");
        if (id.isEmpty())
        {
            // To abort an upload without a name might be taken for deleting the object.
            throw client.failure(begin, "the server gives an upload in parts no name");
        }

        boolean isWritten = false;
        try
        {
            final StringBuilder parts = new StringBuilder("<CompleteMultipartUpload>");
            int number = 1;
            for (long offset = 0; offset < content.length(); offset += partBytes, number++)
            {
                final Payload part = Payload.of(content, offset, Math.min(partBytes, content.length() - offset));
                final Map<String, String> query = Map.of("partNumber", Integer.toString(number), "uploadId", id);
                final String etag = client.call(new Request("PUT", key, query, Map.of(), part)).header("etag");
                parts.append("<Part><PartNumber>").append(number).append("</PartNumber><ETag>").append(Xml.escape(etag))
                    .append("</ETag></Part>");
            }

            isWritten = complete(id, parts.append("</CompleteMultipartUpload>").toString().getBytes(UTF_8));

            return isWritten;
        }
        finally
        {
            if (!isWritten)
            {
                client.tidy(Request.of("DELETE", key, Map.of("uploadId", id)));
            }
        }
    }

    private boolean complete(final String id, final byte[] parts) throws IOException
    {
        final Request request =
            new Request("POST", key, Map.of("uploadId", id), XML_IF_FREE, Payload.of(Content.of(parts), 0, parts.length));
        final Answer answer = client.retries(request).run(() ->
        {
            final Answer attempt = client.attempt(
                request, (other) -> other.isTaken() || other.isConflict() || "NoSuchUpload".equals(other.code()));
            if (attempt.isSuccess() && !attempt.xml().is("CompleteMultipartUploadResult"))
            {
                throw new RetryableException("the server did not say whether it has joined the parts");
            }

            return attempt;
        });

        // After a conflict S3 wants all parts anew. An upload is also gone when it was completed and that answer was lost.
        if (!answer.isSuccess() && !answer.isTaken() && !isThere())
        {
            throw new RetryableException("the server answers " + answer.status() + ' ' + answer.code());
        }

        return answer.isSuccess();
    }
}
