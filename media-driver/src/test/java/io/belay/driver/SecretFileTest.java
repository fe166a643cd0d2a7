package io.belay.driver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Role;
import io.belay.driver.seal.Secret;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class SecretFileTest
{
    private final String secret = SecretFile.newSecret();
    private final String other = SecretFile.newSecret();
    @TempDir
    private Path folder;
    private Path file;

    @BeforeEach
    void name()
    {
        file = folder.resolve("secret");
    }

    private void assertRefused(final LinkConfig config, final String what, final String remedy)
    {
        final String words = assertThrows(DriverRefusedException.class, () -> new SecretFile(config).read()).getMessage();

        assertTrue(words.contains(config.secretFile() + " " + what) && words.contains(remedy), words);
        assertFalse(words.contains(secret.substring(13, 25)), words);
    }

    private Keyring read(final String... lines) throws IOException
    {
        return new SecretFile(SecretFiles.write(file, lines)).read();
    }

    @Test
    void shouldRejectPathThatIsNotAPrivateFile() throws IOException
    {
        assertRefused(LinkConfig.of(file), "does not exist", "belay link new > " + file);
        assertRefused(LinkConfig.of(folder), "is not a regular file", "belay link new");
        assertRefused(LinkConfig.of(Path.of("/dev/zero")), "is not a regular file", "belay link new");
        for (final String mode : List.of("rw----r--", "rw-----w-"))
        {
            final LinkConfig config = SecretFiles.write(file, secret);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
            assertRefused(config, "is accessible to all users", "chmod o= " + file);
        }
    }

    @Test
    void shouldRejectInvalidSecret() throws IOException
    {
        assertRefused(SecretFiles.write(file, new byte[0]), "is empty", "belay link new");
        assertRefused(SecretFiles.write(file, "# soon", " "), "is empty", "belay link new");
        assertRefused(SecretFiles.write(file, other, secret.substring(13, 44)), "has a secret of less than 32 bytes in line 2",
            "belay link new");
        assertRefused(SecretFiles.write(file, secret.substring(0, 70)), "has a truncated or altered secret in line 1",
            "copy the line again");
        assertRefused(SecretFiles.write(file, secret + other), "has a truncated or altered secret in line 1",
            "copy the line again");
        assertRefused(SecretFiles.write(file, secret + " " + other), "has white space in line 1", "belay link new");
        assertRefused(SecretFiles.write(file, "\u00e4".repeat(40).getBytes(ISO_8859_1)), "has white space",
            "non-ASCII characters");
        assertRefused(SecretFiles.write(file, IntStream.range(0, 257).mapToObj((i) -> "x".repeat(32) + i).toArray(String[]::new)),
            "has more than 256", "remove");
    }

    @Test
    void shouldRefuseAMalformedRoleOrName() throws IOException
    {
        for (final String line : List.of(secret + " read risk", "read risk desk " + secret))
        {
            assertRefused(SecretFiles.write(file, other, line), "has white space in line 2", "[ROLE [NAME]] SECRET");
        }

        assertRefused(SecretFiles.write(file, "reader risk " + secret), "has an unknown role in line 1", "node, append and read");
        assertRefused(SecretFiles.write(file, "read " + secret + " risk"), "has an invalid name in line 1", "precedes");
        assertRefused(SecretFiles.write(file, other, "read risk"), "has a secret of less than 32 bytes", "belay link new");
        assertRefused(SecretFiles.write(file, other, "read plain"), "has a secret of less than 32 bytes", "belay link new");
        assertRefused(SecretFiles.write(file, secret, "read risk " + secret), "repeats line 1 in line 2", "remove one");
    }

    @Test
    void shouldRefuseToEncryptTheTrafficOfOthersWithAClientsSecret() throws IOException
    {
        for (final String second : List.of(other, "read audit " + other, "append risk " + other))
        {
            assertRefused(SecretFiles.write(file, "read risk " + secret, second), "begins with a client's", "node's secret");
        }

        assertEquals(2, read("read risk " + secret, "read risk " + other).secrets().size());
    }

    @Test
    void shouldWarnOfASecretThatMayBeGuessedWithoutShowingIt() throws IOException
    {
        final String guessable = "password".repeat(4);
        final List<String> warnings =
            new SecretFile(SecretFiles.write(file, secret, "read risk " + guessable + " # not " + other)).warnings();

        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("line 2") && !warnings.get(0).contains("password"), warnings::toString);
        assertEquals(List.of(), new SecretFile(SecretFiles.write(file, secret, "read risk " + other)).warnings());
    }

    @Test
    void shouldWarnOfPlaintextCombinedWithEncryptionOrRoles() throws IOException
    {
        assertEquals(List.of(), new SecretFile(SecretFiles.write(file, secret, "plain")).warnings());
        assertEquals(List.of(SecretFile.PLAINTEXT_ACCEPTED_WARNING),
            new SecretFile(new LinkConfig(LinkConfig.Mode.SEALED, file, "")).warnings());
        assertTrue(new SecretFile(SecretFiles.write(file, secret, "read " + other, "plain")).warnings().get(0)
            .contains("a client that sends plaintext may do everything"));
    }

    @Test
    void shouldDeriveTheSameKeysWithAndWithoutARole() throws IOException
    {
        final String id = Secret.nameOf(read(secret).sealingId());

        assertEquals(Role.NODE, read(secret).encryptionSecret().role());
        assertEquals(id + " (read)", read("read " + secret).encryptionSecret().toString());
        assertEquals(id + " (append desk-1)", read("APPEND\tdesk-1  '" + secret + "' # new").encryptionSecret().toString());
    }

    @Test
    void shouldRejectDuplicateLine() throws IOException
    {
        assertRefused(SecretFiles.write(file, secret, other, "", secret), "repeats line 1 in line 4", "remove one");
        assertRefused(SecretFiles.write(file, secret, "plain", "PLAIN"), "repeats line 2 in line 3", "remove one");
    }

    @Test
    void shouldRefuseToSendPlaintextWhenEncryptionIsRequired() throws IOException
    {
        final LinkConfig sealed = new LinkConfig(LinkConfig.Mode.SEALED, file, "");
        SecretFiles.write(file, "plain");
        assertRefused(sealed, "begins with 'plain'", "put a secret first");
        SecretFiles.write(file, "plain", secret);
        assertRefused(sealed, "begins with 'plain'", "put a secret first");
    }

    @Test
    void shouldNotRevealMisplacedSecret() throws IOException
    {
        SecretFiles.write(file, "# the new one", secret);
        final Path byHand = SecretFiles.write(folder.resolve("by-hand"), secret.substring(13) + "=").secretFile();
        final DriverConfig config = DriverConfig.embedded();
        for (final Executable mistake : List.<Executable>of(
            () -> config.withFile(file.toString()),
            () -> config.withFile(byHand.toString()),
            () -> config.with(LinkConfig.FILE_KEY, secret, "-D").link(),
            () -> config.with(LinkConfig.MODE_KEY, secret, "-D").link(),
            () -> config.with("belay.link.secret", secret, "-D").link()))
        {
            final String words = assertThrows(DriverRefusedException.class, mistake).getMessage();
            assertTrue(words.contains(LinkConfig.FILE_KEY) && !words.contains(secret.substring(13, 25)), words);
        }
    }

    @Test
    void shouldEncryptWithFirstSecretAndDecryptWithAny() throws IOException
    {
        final String id = Secret.nameOf(read(secret).sealingId());
        final String otherId = Secret.nameOf(read(other).sealingId());

        assertEquals("seals with " + id + "; takes " + id + ", " + otherId, read(secret, other).toString());
        assertEquals("seals with " + id + "; takes " + id + ", plain", read(secret, "plain").toString());
        assertEquals("sends plain; takes " + id + ", plain", read("plain", secret).toString());
        assertEquals("sends plain; takes plain", read("plain").toString());
    }

    @Test
    void shouldReadTheSameSecretHoweverItWasSaved() throws IOException
    {
        final String expected = read(secret).toString();
        for (final byte[] saved : List.of(
            secret.getBytes(UTF_8),
            ("\uFEFF" + secret + "\r\n\r\n").getBytes(UTF_8),
            ("\uFEFF" + secret + "\r\n").getBytes(StandardCharsets.UTF_16LE),
            ("# since f\u00e9vrier\r \t\"" + secret + "\"  # prod\r").getBytes(ISO_8859_1),
            (secret + "\u00a0\n").getBytes(UTF_8)))
        {
            assertEquals(expected, new SecretFile(SecretFiles.write(file, saved)).read().toString());
        }
    }

    @Test
    void shouldRefuseAMalformedLimit() throws IOException
    {
        for (final String list : List.of("*", "BTC,", "BTC;ETH", "B*C", "fx/**", "-a", secret, "a,".repeat(2048) + "a"))
        {
            assertRefused(SecretFiles.write(file, "markets " + list + " read risk " + secret), "has an invalid list", "fx/*");
        }

        for (final String start : List.of("markets BTC node a ", "markets BTC ", "markets BTC ETH read ", "markets read risk "))
        {
            assertRefused(SecretFiles.write(file, start + secret), "limits line 1 to markets", "--markets LIST");
        }

        assertThrows(IllegalArgumentException.class, () -> SecretFile.newLine(Role.NODE, "a", "BTC"));
        assertThrows(IllegalArgumentException.class, () -> SecretFile.newLine(Role.READ, "a", ""));
    }

    @Test
    void shouldNeverTakeADamagedLimitedLineForAnUnlimitedOne() throws IOException
    {
        final String markets = "BTC-USD,ETH-USD,SOL-USD,XRP-USD,fx/*";
        final String line = "markets " + markets + " read risk belay-secret-" + "5a".repeat(32);
        final SecretFile parser = new SecretFile(LinkConfig.of(file));
        assertEquals(markets, parser.parse(line + " # the risk desk").secrets().get(0).markets());
        assertTrue(read(line).toString().contains("(read risk, only " + markets + ")"));
        for (int length = 0; length < line.length(); length++)
        {
            final String truncated = line.substring(0, length);
            assertThrows(DriverRefusedException.class, () -> parser.parse(truncated), truncated);
        }

        final Random random = new Random(7);
        final String noise = " \t,*#\"'\n\0\u00a0aM/";
        for (int i = 0; i < 3_000; i++)
        {
            final StringBuilder damaged = new StringBuilder(line);
            random.ints(1 + random.nextInt(3), 0, 64).forEach((at) -> damaged.replace(
                at, at + random.nextInt(3), String.valueOf(noise.charAt(random.nextInt(noise.length())))));
            try
            {
                parser.parse(damaged.toString()).secrets().stream()
                    .filter((parsed) -> parsed.markets().isEmpty() && damaged.indexOf("\n") < 0)
                    .forEach((parsed) -> fail(damaged.toString()));
            }
            catch (final DriverRefusedException ex)
            {
                assertFalse(ex.getMessage().contains("5a5a"), ex::getMessage);
            }
        }
    }
}
