package io.belay.redis.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files are written by OpenSSL, which Debian installs with the JDK. */
@Timeout(120)
class PemFilesTest
{
    @TempDir
    private Path directory;

    private void openssl(final String arguments) throws IOException, InterruptedException
    {
        final Process process = new ProcessBuilder(("openssl " + arguments).split(" "))
            .directory(directory.toFile()).redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    private void create(final String name, final String algorithm) throws IOException, InterruptedException
    {
        openssl("req -x509 -nodes -subj /CN=test -newkey " + algorithm + " -keyout " + name + ".key -out " + name + ".crt");
    }

    private SSLContext load(final String certificate, final String key) throws IOException
    {
        return PemFiles.parse(Path.of(certificate), Files.readAllBytes(directory.resolve(certificate)),
            Path.of(key), Files.readAllBytes(directory.resolve(key))).context();
    }

    private void assertRefused(final String reason, final String certificate, final String key)
    {
        final String message = assertThrows(IllegalArgumentException.class, () -> load(certificate, key)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldExplainWhatIsWrongWithTheFiles() throws IOException, InterruptedException
    {
        create("a", "ec -pkeyopt ec_paramgen_curve:P-256");
        create("b", "ec -pkeyopt ec_paramgen_curve:P-256");
        openssl("pkey -in a.key -aes256 -passout pass:secret -out encrypted.key");
        openssl("pkey -in a.key -traditional -aes256 -passout pass:secret -out old-encrypted.key");
        final String certificate = Files.readString(directory.resolve("a.crt"));
        Files.writeString(directory.resolve("cut.crt"), certificate.replaceFirst("\n.*\n", "\n"));

        assertRefused("belongs to another certificate", "a.crt", "b.key");
        create("c", "ed25519");
        assertRefused("c.key has no valid EC key", "a.crt", "c.key");
        assertRefused("a.key has no certificate", "a.key", "a.crt");
        assertRefused("cut.crt has an invalid certificate", "cut.crt", "a.key");
        assertRefused("no unencrypted private key", "a.crt", "encrypted.key");
        assertRefused("no unencrypted private key", "a.crt", "old-encrypted.key");
    }

    private static ServerCertificate validBetween(final long fromSeconds, final long toSeconds)
    {
        return new ServerCertificate(
            Path.of("a.crt"), null, Instant.ofEpochSecond(fromSeconds), Instant.ofEpochSecond(toSeconds));
    }

    @Test
    void shouldReplaceAValidCertificateOnlyWithAValidOne()
    {
        final Instant now = Instant.ofEpochSecond(100);
        final ServerCertificate valid = validBetween(0, 200);
        final ServerCertificate expired = validBetween(0, 99);
        final ServerCertificate early = validBetween(101, 300);

        assertThrows(IllegalArgumentException.class, () -> expired.replacing(valid, now));
        assertThrows(IllegalArgumentException.class, () -> early.replacing(valid, now));
        assertEquals(early, early.replacing(valid, now.plusSeconds(1)));
        assertEquals(early, early.replacing(expired, now));
        assertEquals(expired, expired.replacing(null, now));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa:2048", "ec -pkeyopt ec_paramgen_curve:P-256", "ec -pkeyopt ec_paramgen_curve:P-521"})
    void shouldReadBothFormsOfAKeyAlsoFromOneWindowsFile(final String algorithm) throws IOException, InterruptedException
    {
        create("a", algorithm);
        openssl("pkey -in a.key -traditional -out old.key");
        final String both = Files.readString(directory.resolve("old.key")) + Files.readString(directory.resolve("a.crt"));
        Files.writeString(directory.resolve("both.pem"), "\ufeff" + both.replace("\n", "\r\n"));

        assertFalse(both.contains("BEGIN PRIVATE KEY"));
        assertNotNull(load("a.crt", "a.key").createSSLEngine());
        assertNotNull(load("both.pem", "both.pem").createSSLEngine());
    }
}
