package io.belay.files.s3;

import static io.belay.files.s3.FaultyProxy.LOSE_RESPONSE;
import static io.belay.files.s3.FaultyProxy.PASS;
import static io.belay.files.s3.FaultyProxy.SILENCE;
import static io.belay.files.s3.FaultyProxy.answer;
import static io.belay.files.s3.FaultyProxy.error;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.belay.files.store.Content;
import io.belay.transport.Await;
import software.amazon.awssdk.services.s3.S3Client;

class UploadTest extends FaultRig
{
    private static final int LARGE = PART_BYTES + 1000;
    private static final String PART = "PUT .*partNumber";
    private static final String COMPLETE = "POST .*uploadId";
    private static final String ABORT = "DELETE .*uploadId";

    private static Content content(final long length, final Function<Integer, InputStream> byCountOfOpens)
    {
        final AtomicInteger opens = new AtomicInteger();

        return new Content()
        {
            @Override
            public long length()
            {
                return length;
            }

            @Override
            public InputStream open(final long offset)
            {
                return byCountOfOpens.apply(opens.incrementAndGet());
            }
        };
    }

    private static InputStream zeros(final int length)
    {
        return new ByteArrayInputStream(new byte[length]);
    }

    private void assertNothingIsLeft() throws IOException
    {
        try (S3Client s3 = server.client())
        {
            assertEquals(List.of(), s3.listMultipartUploads((request) -> request.bucket(url.substring(5))).uploads());
        }

        assertEquals(List.of(), store.list("", ""));
    }

    @Test
    void shouldNotRetryWhenContentFailsOrHasWrongLength() throws IOException
    {
        assertFails("ends before", () -> store.write("a", content(10, (opens) -> zeros(9))));
        assertFails("is longer than", () -> store.write("a", content(10, (opens) -> zeros(11))));
        assertFails("ends before", () -> store.write("a", content(200_000, (opens) -> zeros(2 == opens ? 150_000 : 200_000))));
        assertNothingIsLeft();
    }

    @Test
    void shouldFailWhenContentChangesAfterHashing() throws IOException
    {
        assertRefused("400",
            () -> store.write("a", content(1, (opens) -> new ByteArrayInputStream(new byte[]{opens.byteValue()}))));
        assertNothingIsLeft();
    }

    @Test
    void shouldKeepTheReasonWhenTheServerRefusesBeforeItHasTheBody()
    {
        store = store(new Limits(1, Limits.DEFAULT.stallMs(), Long.MAX_VALUE, 1000), Map.of());
        final String error = "<Error><Code>AccessDenied</Code><Message>no kms:GenerateDataKey</Message></Error>";
        proxy.plan("PUT", (call) -> call.send("HTTP/1.1 403 X\r\nContent-Length: " + error.length() + "\r\n\r\n" + error));
        proxy.plan("POST", answer(403, "", error));

        assertRefused("403 AccessDenied (no kms:GenerateDataKey)", () -> written(20 << 20));
    }

    /** Object Lock needs a checksum. Many servers other than AWS reject the SDK's default, or store its trailer as data. */
    @Test
    void shouldSendContentMd5AndNoOtherChecksum() throws IOException
    {
        for (final int length : List.of(0, 10, LARGE))
        {
            store.delete("a");
            assertArrayEquals(written(length), read());
        }

        assertEquals(4, proxy.heads("PUT").stream().filter((head) -> head.matches("(?is).*\r\ncontent-md5: .*")).count());
        assertEquals(List.of(), proxy.heads("").stream()
            .filter((head) -> head.matches("(?is).*\r\n(x-amz-(sdk-)?checksum|x-amz-trailer|x-amz-te:|x-amz-decoded|expect:).*"))
            .toList());
    }

    @Test
    void shouldAskForEncryptionInSingleAndMultipartUploads()
    {
        store = store(new Limits(1, Limits.DEFAULT.stallMs(), PART_BYTES, 1000),
            Map.of(AwsEnvironment.ENCRYPTION, "aws:kms", AwsEnvironment.KMS_KEY, "alias/belay"));
        proxy.plan("PUT|POST", error(400, "KMS.NotFoundException"), error(400, "KMS.NotFoundException"));

        assertRefused("KMS.NotFoundException", () -> written(10));
        assertRefused("KMS.NotFoundException", () -> written(LARGE));
        assertEquals(2, proxy.heads("PUT|POST").stream().filter((head) -> head.contains("server-side-encryption: aws:kms\r") &&
            head.contains("server-side-encryption-aws-kms-key-id: alias/belay\r")).count());
    }

    @Test
    void shouldAbortWhenAPartOrTheCompletionFails() throws IOException
    {
        proxy.plan(PART, PASS, error(403, "AccessDenied"));
        assertRefused("s3:PutObject", () -> written(LARGE));
        assertNothingIsLeft();

        proxy.plan(COMPLETE, error(200, "InvalidPart"));
        assertRefused("InvalidPart", () -> written(LARGE));
        assertNothingIsLeft();
    }

    @Test
    void shouldAbortWhenInterrupted() throws Exception
    {
        proxy.plan(PART, SILENCE);

        assertInterrupted(PART, 1, () -> written(LARGE));
        Await.until("the upload is aborted", () -> 1 == proxy.heads(ABORT).size());
    }

    @Test
    void shouldReturnFalseAndLeaveCompleteObjectWhenResponseIsLost() throws IOException
    {
        for (final int length : List.of(1000, 1_000_000, LARGE))
        {
            store.delete("a");
            proxy.plan(LARGE == length ? COMPLETE : "PUT", LOSE_RESPONSE);
            final boolean isWritten = store.write("a", Content.of(bytes(length)));

            // A server may also report success for an upload that it has already completed.
            assertTrue(!isWritten || LARGE == length);
            assertArrayEquals(bytes(length), read());
        }
    }

    @Test
    void shouldLookForTheObjectWhenItsUploadIsGone() throws IOException
    {
        proxy.plan(COMPLETE, LOSE_RESPONSE, error(404, "NoSuchUpload"));

        assertFalse(store.write("a", Content.of(bytes(LARGE))));
        assertArrayEquals(bytes(LARGE), read());
    }

    @Test
    void shouldKeepObjectWrittenByAnotherClientDuringMultipartUpload() throws IOException
    {
        final byte[] first = written(10);
        assertFalse(store.write("a", Content.of(bytes(LARGE))));
        assertEquals(List.of(), proxy.heads("POST"));

        proxy.plan("GET", error(404, "NoSuchKey"));
        assertFalse(store.write("a", Content.of(bytes(LARGE))));
        assertArrayEquals(first, read());
        assertEquals(1, proxy.heads(ABORT).size());
    }

    @Test
    void shouldPutAgainAfterAConflictOrAFailure() throws IOException
    {
        proxy.plan("PUT", error(409, "ConditionalRequestConflict"), error(500, "InternalError"), (call) -> call.take(1000));

        assertArrayEquals(written(PART_BYTES), read());
    }

    @Test
    void shouldRetryOnlyFailedPartOrCompletion() throws IOException
    {
        proxy.plan(PART, PASS, error(503, "SlowDown"));
        proxy.plan(COMPLETE,
            answer(200, "", " \n<?xml version=\"1.0\"?><Error><Code>InternalError</Code></Error>"), answer(200, "", "  "));

        assertArrayEquals(written(2 * PART_BYTES + 1), read());
        assertEquals(List.of(4, 3, 0),
            List.of(proxy.heads(PART).size(), proxy.heads(COMPLETE).size(), proxy.heads(ABORT).size()));
    }

    @Test
    void shouldResendAllPartsAfterConflictAtCompletion() throws IOException
    {
        proxy.plan(COMPLETE, error(409, "ConditionalRequestConflict"));

        assertArrayEquals(written(LARGE), read());
        assertEquals(List.of(4, 1), List.of(proxy.heads(PART).size(), proxy.heads(ABORT).size()));
    }

    @Test
    @Tag("slow")
    void shouldAbortStalledUploadButNotSlowOne() throws IOException
    {
        store = store(new Limits(1, LONG_STALL_MS, Long.MAX_VALUE, 1000), Map.of());
        proxy.plan("GET", error(404, "NoSuchKey"));
        proxy.plan("PUT", SILENCE);
        proxy.plan("POST", error(503, "SlowDown"));
        proxy.plan("GET", error(404, "NoSuchKey"));
        proxy.plan("PUT", (call) ->
        {
            // Socket buffers hold several megabytes, whose progress the client cannot see.
            for (int i = 0; i < 15; i++)
            {
                call.discard(2 << 20);
                delay(LONG_STALL_MS / 10);
            }

            call.discard(Integer.MAX_VALUE);
            answer(200, "", "").inject(call);
        });

        written(40 << 20);
        assertEquals(2, proxy.heads("PUT").size());
    }
}
