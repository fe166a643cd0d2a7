package io.belay.files.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class S3ConfigTest
{
    private static final String URL = "s3://cold";
    private static final String LINES = "aws_access_key_id = HUSH1\naws_secret_access_key = HUSH2\n";

    private final Map<String, String> environment =
        new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "HUSH3", "AWS_SECRET_ACCESS_KEY", "HUSH4"));

    @TempDir
    private Path folder;

    private S3Config config(final String url, final String endpoint, final String region)
    {
        return S3Config.of(url, endpoint, region, null, environment);
    }

    private Credentials keys(final String text, final String permissions) throws IOException
    {
        final Path file = Files.writeString(folder.resolve("keys"), text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));

        return S3Config.of(URL, "", "", file, environment).keys().current();
    }

    private Credentials keys(final String text) throws IOException
    {
        return keys(text, "rw-r-----");
    }

    private static void assertRefused(final String words, final Executable call)
    {
        final IllegalArgumentException refusal = assertThrows(IllegalArgumentException.class, call);

        assertTrue(refusal.getMessage().contains(words), refusal.getMessage());
        assertFalse(refusal.getMessage().contains("HUSH"), refusal.getMessage());
        assertNull(refusal.getCause());
    }

    @Test
    void shouldRefuseWhatIsNoUrlEndpointOrRegion()
    {
        for (final String url : List.of("", "cold", "https://cold", "s3://", "s3://Cold", "s3://a..b", "s3://a:HUSH@cold"))
        {
            assertRefused("s3://bucket/prefix", () -> config(url, "", ""));
        }

        for (final String prefix : List.of("/a", "a//b", "a/../b", ".", "a\nb", "a".repeat(257)))
        {
            assertRefused("the prefix", () -> config(URL + '/' + prefix, "", ""));
        }

        for (final String endpoint : List.of("host:9000", "ftp://h", "http://", "http://a:HUSH@h", "http://h?HUSH", "HUSH h"))
        {
            assertRefused("belay.files.s3.endpoint", () -> config(URL, endpoint, ""));
        }

        assertRefused("belay.files.s3.region", () -> config(URL, "", "elsewhere.example/"));
    }

    @Test
    void shouldRefuseAnEnvironmentWithoutUsableKeys()
    {
        environment.put("AWS_SESSION_TOKEN", "HUSH\nHUSH");
        assertRefused("copy it again", () -> config(URL, "", ""));

        environment.remove("AWS_SECRET_ACCESS_KEY");
        assertRefused("belay.files.s3.keys.file", () -> config(URL, "", ""));
    }

    @Test
    void shouldRefuseAFileOfKeysRatherThanTakeThoseOfTheEnvironment()
    {
        assertRefused("is not there", () -> S3Config.of(URL, "", "", folder.resolve("none"), environment));
        assertRefused("no ordinary file", () -> S3Config.of(URL, "", "", folder, environment));
        assertRefused("chmod o=", () -> keys(LINES, "rw-r--r--"));
        assertRefused("'aws_access_key_id = ...'", () -> keys(""));
        assertRefused("'aws_secret_access_key = ...'", () -> keys("aws_access_key_id = HUSH"));
        assertRefused("line 3", () -> keys(LINES + "HUSH"));
        assertRefused("copy it again", () -> keys(LINES + "aws_session_token = HUSH # new"));
        assertRefused("[default]", () -> keys("[a]\n" + LINES + "[b]\n" + LINES));
    }

    @Test
    void shouldReadTheOnlySectionOrElseTheDefault() throws IOException
    {
        final Credentials expected = new Credentials("HUSH1", "HUSH2", "");

        assertEquals(expected, keys(LINES));
        assertEquals(expected, keys("\uFEFF[mine]\r\n# note\r\n" + LINES.replace("\n", "\r\n")));
        assertEquals(expected, keys("[a]\naws_session_token=a\n[default]\n" + LINES + "[b]\naws_access_key_id=b"));
        assertEquals("a==", keys(LINES + "aws_session_token=a==").token());
    }

    @Test
    void shouldTakeFromTheEnvironmentWhatIsNotSet()
    {
        assertEquals("us-east-1", config(URL, null, null).region());
        assertNull(config(URL, null, null).endpoint());

        environment.putAll(Map.of("AWS_DEFAULT_REGION", "c", "AWS_ENDPOINT_URL", "http://c", "AWS_REGION", ""));
        assertEquals("http://c c", config(URL, "", "").endpoint() + " " + config(URL, "", "").region());

        environment.putAll(Map.of("AWS_REGION", "b", "AWS_ENDPOINT_URL_S3", "http://b"));
        assertEquals("http://b b", config(URL, "", "").endpoint() + " " + config(URL, "", "").region());
        assertEquals("http://a a", config(URL, "http://a", "a").endpoint() + " " + config(URL, "http://a", "a").region());
    }

    @Test
    void shouldPutTheBucketIntoTheHostOnlyForAws()
    {
        assertEquals("https://cold.s3.eu-west-1.amazonaws.com/a%20b/c", config(URL, "", "eu-west-1").address("a b/c"));
        assertEquals("https://cold.s3.cn-north-1.amazonaws.com.cn/", config(URL, "", "cn-north-1").address(""));
        assertEquals("https://s3.us-east-1.amazonaws.com/co.ld/a", config("s3://co.ld", "", "").address("a"));
        assertEquals("http://host:9000/cold/a", config(URL, "http://host:9000/", "").address("a"));
        assertEquals("https://host/s3/cold", config(URL, "https://host:443/s3", "").address(""));
    }

    @Test
    void shouldShowTheUrlAndNoKey()
    {
        final S3Config config = config("s3://cold/a/b/", "", "");

        assertEquals("a/b", config.prefix());
        assertEquals("s3://cold/a/b", new S3Store(config).toString());
        assertFalse((config + " " + config.keys().current()).contains("HUSH"));
    }
}
