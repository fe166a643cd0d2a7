package io.belay.files.s3;

import static io.belay.files.s3.FaultyProxy.HANG_UP;
import static io.belay.files.s3.FaultyProxy.SILENCE;
import static io.belay.files.s3.FaultyProxy.answer;
import static io.belay.files.s3.FaultyProxy.cut;
import static io.belay.files.s3.FaultyProxy.error;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.belay.files.store.StoredObject;

class S3ClientTest extends FaultRig
{
    @TempDir
    private Path folder;

    private Path keysFile(final String secret) throws IOException
    {
        final Path file =
            Files.writeString(folder.resolve("keys"), "aws_access_key_id=" + S3Proxy.ID + "\naws_secret_access_key=" + secret);

        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private void useSecret(final String secret) throws IOException
    {
        store = store(S3Config.of(config.url(), proxy.endpoint(), "", keysFile(secret), Map.of()), 1, Limits.USUAL.stallMs());
    }

    @Test
    void shouldSayWhenItIsTheKeys() throws IOException
    {
        useSecret("wrong");

        assertFails("the keys in " + folder.resolve("keys") + " are wrong", store::init);
        assertFails("are wrong", () -> written(PART_BYTES));
        assertEquals(2, proxy.heads("").size());

        Files.delete(folder.resolve("keys"));
        assertFails("is not there", store::init);
    }

    @Test
    void shouldSayWhenItIsTheClock()
    {
        store = new S3Store(config, Limits.USUAL, Clock.offset(Clock.systemUTC(), Duration.ofMinutes(-20)));

        assertFails("the clock of this machine", store::init);
    }

    @Test
    void shouldSayWhichRightIsMissing()
    {
        proxy.plan("", error(403, "AccessDenied"), error(403, "AccessDenied"), error(403, "AccessDenied"));

        assertFails("grant them s3:ListBucket", store::init);
        assertFails("grant them s3:PutObject", () -> written(1));
        assertFails("grant them s3:DeleteObject", () -> store.delete("a"));
    }

    @Test
    void shouldNameTheRegionAndFollowNoRedirect()
    {
        final String location = "Location: " + proxy.endpoint() + "/elsewhere\r\n";
        proxy.plan("",
            answer(301, location + "x-amz-bucket-region: eu-west-1\r\n", ""),
            answer(400, "", "<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-2</Region></Error>"),
            answer(307, location, ""));

        assertFails("set belay.files.s3.region to eu-west-1", store::init);
        assertFails("set belay.files.s3.region to eu-west-2", store::init);
        assertFails("not followed", store::init);
        assertEquals(3, proxy.heads("").size());
    }

    @Test
    void shouldShowNoKeyThatTheServerRepeats()
    {
        proxy.plan("", answer(400, "", "<Error><Code>Odd</Code><Message>" + S3Proxy.ID + " is odd</Message></Error>"));

        assertFails("400 Odd (*** is odd)", store::init);
    }

    @Test
    void shouldRefuseAServerThatIsNoS3OrSendsADtd()
    {
        final FaultyProxy.Fault page = answer(200, "", "<html>Welcome");
        final FaultyProxy.Fault dtd = answer(200, "", "<!DOCTYPE a [<!ENTITY b \"c\">]><ListBucketResult>&b;</ListBucketResult>");
        proxy.plan("", page, dtd, page, dtd, answer(404, "", "Not found"));

        assertFails("as S3 does", store::init);
        assertFails("as S3 does", this::read);
    }

    @Test
    void shouldGiveUpAfterThreeRepetitionsWithPausesThatDouble()
    {
        store = store(config, 40, Limits.USUAL.stallMs());
        proxy.plan("", error(500, "InternalError"), answer(502, "", "<html>"), error(503, "SlowDown"), error(503, "SlowDown"));
        final long startNs = System.nanoTime();

        assertFails("in 4 attempts: the server answers 503 SlowDown", store::init);
        assertTrue(System.nanoTime() - startNs >= TimeUnit.MILLISECONDS.toNanos(40 + 80 + 160));
        assertEquals(4, proxy.heads("").size());
    }

    @Test
    void shouldSayWhereNobodyAnswers()
    {
        proxy.plan("", HANG_UP, HANG_UP, HANG_UP, HANG_UP);

        assertFails("at " + config.endpoint().getAuthority() + " in 4 attempts: the connection failed", () -> written(1));
    }

    @Test
    void shouldEndWhenInterruptedWhileItAwaitsAnAnswerOrPauses() throws Exception
    {
        proxy.plan("", SILENCE, error(500, "InternalError"));
        assertInterrupted("", 1, store::init);

        store = store(config, TimeUnit.HOURS.toMillis(1), Limits.USUAL.stallMs());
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
    void shouldGoOnBehindAnEmptyPage() throws IOException
    {
        proxy.plan("",
            answer(200, "", "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>t=</NextContinuationToken>" +
                "</ListBucketResult>"),
            answer(200, "", "<ListBucketResult><Contents><Key>b</Key><Size>7</Size></Contents></ListBucketResult>"));

        assertEquals(List.of(new StoredObject("b", 7)), store.list("", ""));
        assertEquals(1, proxy.heads("continuation-token=t%3D&").size());
    }

    @Test
    void shouldTakeNewKeysFromTheFileWhenTheOldOnesAreRefused() throws IOException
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
    void shouldListWhenAnAnswerIsCutStallsOrDoesNotCome() throws IOException
    {
        written(10);
        store = store(config, 1, SHORT_STALL_MS);

        for (final FaultyProxy.Fault fault : List.of(cut(20, HANG_UP), cut(20, SILENCE), SILENCE))
        {
            proxy.plan("", fault);
            assertEquals(List.of(new StoredObject("a", 10)), store.list("", ""));
        }
    }
}
