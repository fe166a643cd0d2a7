package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Secret;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.RemoteNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** These tests trigger each reload of the secret file themselves. */
class LinkTest
{
    private final String secret = SecretFile.newSecret();
    private final String next = SecretFile.newSecret();
    private final List<String> logged = new ArrayList<>();
    @TempDir
    private Path folder;
    private Path file;
    private Link link;
    private Keyring first;

    @BeforeEach
    void open() throws IOException
    {
        file = folder.resolve("secret");
        link = new Link(SecretFiles.write(file, secret));
        link.reportTo(logged::add, logged::add);
        first = link.keyring();
    }

    private void poll(final int times)
    {
        IntStream.range(0, times).forEach((i) -> link.poll());
    }

    @Test
    void shouldKeepSecretsAndWarnOnceWhenFileBecomesInvalid() throws IOException
    {
        SecretFiles.write(file, "short");
        poll(5);
        Files.delete(file);
        poll(5);

        assertSame(first, link.keyring());
        assertEquals(2, logged.size(), logged::toString);
        assertTrue(logged.get(0).contains("less than 32 bytes") &&
            logged.get(0).endsWith("keeps its previous secrets: it " + first),
            logged::toString);
        assertTrue(logged.get(1).contains("does not exist"), logged::toString);

        SecretFiles.write(file, secret);
        poll(2);
        assertTrue(logged.get(2).endsWith("was reloaded: the media driver " + first), logged::toString);
    }

    @Test
    void shouldWarnWhenAnUnsafeLineIsAdded() throws IOException
    {
        SecretFiles.write(file, secret, "password".repeat(4));
        poll(5);

        assertEquals(2, logged.size(), logged::toString);
        assertTrue(logged.get(1).startsWith("WARNING the secret file " + file + " has a secret in line 2"), logged::toString);
    }

    @Test
    void shouldNameAClientOnceThatExceedsItsRole() throws IOException
    {
        SecretFiles.write(file, secret, "read risk " + next);
        poll(2);
        for (int i = 0; i < 3; i++)
        {
            link.onForbidden(link.keyring().secrets().get(1), RemoteNode.REQUEST_STREAM_ID);
            poll(1);
        }

        assertEquals(2, logged.size(), logged::toString);
        assertTrue(logged.get(1).contains("(read risk) was refused on stream 1005: the role read may not append"),
            logged::toString);
    }

    @Test
    void shouldPublishTheIdsInUseAndThatTheFileWasRefused() throws IOException
    {
        link.publishIn(folder);
        SecretFiles.write(file, "short");
        poll(2);

        final AcceptedSecrets published = AcceptedSecrets.read(folder);
        assertEquals(List.of(new AcceptedSecrets.Entry(Secret.nameOf(first.sealingId()), "node", "")), published.accepts());
        assertTrue(published.problem().contains("was refused"), published::toString);
    }

    @Test
    void shouldIgnorePartiallyWrittenSecretFile() throws IOException
    {
        SecretFiles.write(file, next);
        poll(1);
        SecretFiles.write(file, next, secret);
        poll(1);
        assertSame(first, link.keyring());

        poll(5);
        assertNotEquals(first.sealingId(), link.keyring().sealingId());
        assertTrue(link.keyring().takes(first.sealingId()));
        assertEquals(1, logged.size(), logged::toString);
    }

    /** Container platforms update mounted secrets in this way. */
    @Test
    void shouldFollowSwappedSymlink() throws IOException
    {
        SecretFiles.write(folder.resolve("second"), secret, next);
        final Path swapped = Files.createSymbolicLink(folder.resolve("link"), folder.resolve("second"));
        Files.move(swapped, file, StandardCopyOption.ATOMIC_MOVE);
        poll(2);

        assertEquals(2, link.keyring().secrets().size());
    }
}
