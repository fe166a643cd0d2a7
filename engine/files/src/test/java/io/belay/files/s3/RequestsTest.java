package io.belay.files.s3;

import static io.belay.files.s3.FaultyProxy.HANG_UP;
import static io.belay.files.s3.FaultyProxy.SILENCE;
import static io.belay.files.s3.FaultyProxy.answer;
import static io.belay.files.s3.FaultyProxy.cut;
import static io.belay.files.s3.FaultyProxy.error;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.belay.files.store.AccessRefusedException;
import io.belay.files.store.StoredObject;

class RequestsTest extends FaultRig
{
    @TempDir
    private Path directory;

    private Path keysFile(final String secret) throws IOException
    {
        final Path file =
            Files.writeString(directory.resolve("keys"), "aws_access_key_id=" + S3Proxy.ID + "\naws_secret_access_key=" + secret);

        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private void useSecret(final String secret) throws IOException
    {
        store = store(Limits.DEFAULT, Map.of(AwsEnvironment.KEYS_FILE, keysFile(secret).toString()));
    }

    @Test
    void shouldDiagnoseInvalidCredentials() throws IOException
    {
        useSecret("wrong");

        assertRefused("the keys in " + directory.resolve("keys") + " are wrong", store::init);
        assertRefused("are wrong", () -> written(PART_BYTES));
        assertEquals(2, proxy.heads("").size());

        Files.delete(directory.resolve("keys"));
        assertRefused("does not exist", store::init);
    }

    @Test
    void shouldDiagnoseClockSkew()
    {
        proxy.plan("", error(403, "RequestTimeTooSkewed"));

        assertRefused("the clock of this machine", store::init);
    }

    @Test
    void shouldReportMissingPermission()
    {
        proxy.plan("", error(403, "AccessDenied"), error(403, "AccessDenied"), error(403, "AccessDenied"));

        assertRefused("have s3:ListBucket", store::init);
        assertRefused("have s3:PutObject", () -> written(1));
        assertRefused("have s3:DeleteObject", () -> store.delete("a"));
    }

    @Test
    void shouldReportReasonForHttp403WithoutBlamingOtherPermission()
    {
        final String reason = "User: arn:aws:sts::0:assumed-role/" + "r".repeat(200) + " may not perform kms:GenerateDataKey";
        proxy.plan("",
            answer(403, "", "<Error><Code>AccessDenied</Code><Message>" + reason + "</Message></Error>"),
            answer(403, "", "<Error><Code>InvalidObjectState</Code><Message>it is archived</Message></Error>"));

        final String write = assertThrows(AccessRefusedException.class, () -> written(1)).getMessage();
        final String read = assertThrows(AccessRefusedException.class, this::read).getMessage();

        assertTrue(write.endsWith("403 AccessDenied (" + reason + ')'), write);
        assertTrue(read.contains("403 InvalidObjectState (it is archived): restore"), read);
        assertFalse(read.contains("s3:GetObject"), read);
    }

    @Test
    void shouldJitterBackoffOverHalfItsLimit()
    {
        final LongSummaryStatistics pauses = LongStream.range(0, 1000).map((i) -> Retries.pauseMs(400, 2)).summaryStatistics();

        assertTrue(pauses.getMin() >= 800 && pauses.getMin() < 1000, pauses::toString);
        assertTrue(pauses.getMax() > 1400 && pauses.getMax() <= 1600, pauses::toString);
    }

    @Test
    void shouldNameTheRegionAndFollowNoRedirect()
    {
        final String location = "Location: " + proxy.endpoint() + "/elsewhere\r\n";
        proxy.plan("",
            answer(301, location + "x-amz-bucket-region: eu-west-1\r\n", ""),
            answer(400, "", "<Error><Code>AuthorizationHeaderMalformed</Code><Message>expecting 'eu-west-2'</Message></Error>"),
            answer(307, location, ""));

        assertRefused("set belay.files.s3.region to eu-west-1", store::init);
        assertRefused("set belay.files.s3.region to eu-west-2", store::init);
        assertRefused("not followed", store::init);
        assertEquals(3, proxy.heads("").size());
    }

    @Test
    void shouldRedactKeysEchoedByServer()
    {
        proxy.plan("", answer(400, "", "<Error><Code>Odd</Code><Message>" + S3Proxy.ID + " is odd</Message></Error>"));

        assertRefused("400 Odd (*** is odd)", store::init);
    }

    @Test
    void shouldRejectNonS3ResponseAndDtd()
    {
        final FaultyProxy.Fault page = answer(200, "", "<html>Welcome");
        final FaultyProxy.Fault dtd = answer(200, "", "<!DOCTYPE a [<!ENTITY b \"c\">]><ListBucketResult>&b;</ListBucketResult>");
        proxy.plan("", page, dtd, answer(200, "", "<html><body/></html>"), answer(200, "", ""), answer(404, "", "Not found"));

        assertUnavailable("not a valid S3 response", () -> store.list("", ""));
        assertRefused("not a valid S3 response", this::read);
    }

    @Test
    void shouldFailAfterThreeRetriesWithExponentialBackoff()
    {
        store = store(40, Limits.DEFAULT.stallMs());
        proxy.plan("", error(500, "InternalError"), answer(502, "", "<html>"), error(503, "SlowDown"), error(503, "SlowDown"));
        final long startNs = System.nanoTime();

        assertUnavailable("in 4 attempts: the server returned 503 SlowDown", store::init);
        assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(20 + 40 + 80));
        assertEquals(4, proxy.heads("").size());
    }

    @Test
    void shouldReportUnreachableEndpoint()
    {
        proxy.plan("", HANG_UP, HANG_UP, HANG_UP, HANG_UP);

        assertUnavailable("at " + proxy.endpoint().substring(7) + " in 4 attempts: the connection failed", () -> written(1));
    }

    @Test
    void shouldStopWhenInterruptedDuringRequestOrBackoff() throws Exception
    {
        proxy.plan("", SILENCE, error(500, "InternalError"));
        assertInterrupted("", 1, store::init);

        store = store(TimeUnit.HOURS.toMillis(1), Limits.DEFAULT.stallMs());
        assertInterrupted("", 2, store::init);
    }

    @Test
    void shouldRefuseAListingThatNeverEnds()
    {
        final FaultyProxy.Fault page = answer(200, "", "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>");
        proxy.plan("", page, page);

        assertFails("the same page", () -> store.list("", ""));
    }

    @Test
    void shouldContinueListingAfterEmptyPage() throws IOException
    {
        proxy.plan("",
            answer(200, "", "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>t=</NextContinuationToken>" +
                "</ListBucketResult>"),
            answer(200, "", "<ListBucketResult><Contents><Key>b</Key><Size>7</Size></Contents></ListBucketResult>"));

        assertEquals(List.of(new StoredObject("b", 7)), store.list("", ""));
        assertEquals(1, proxy.heads("continuation-token=t%3D").size());
    }

    @Test
    void shouldReloadCredentialsFileWhenKeysAreRejected() throws IOException
    {
        useSecret("old");
        keysFile(S3Proxy.SECRET);
        assertArrayEquals(written(10), read());

        useSecret("old");
        keysFile(S3Proxy.SECRET);
        proxy.plan("", error(400, "ExpiredToken"));
        store.init();
    }

    @Test
    @Tag("slow")
    void shouldRetryListingOnTruncatedStalledOrMissingResponse() throws IOException
    {
        written(10);
        store = store(1, SHORT_STALL_MS);

        for (final FaultyProxy.Fault fault : List.of(cut(20, HANG_UP), cut(20, SILENCE), SILENCE))
        {
            proxy.plan("", fault);
            assertEquals(List.of(10L), store.list("", "").stream().map(StoredObject::length).toList());
        }
    }
}
