package io.belay.redis.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsersTest
{
    private static final String ABC_HASH = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

    @TempDir
    private Path directory;

    private static Users users(final byte[] content)
    {
        return new Users(Path.of("users"), content, false);
    }

    private Path write(final String content, final String mode) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("users"), content);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private static WatchedFiles<Users> watch(final Path file)
    {
        return new WatchedFiles<>(List.of(file), (contents, previous) -> new Users(file, contents.get(0), null != previous));
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "anna secret", "anna rw secret", "anna read-only sha256:secret", "\u00e4 read-only secret"})
    void shouldNameTheInvalidLineWithoutQuotingIt(final String line)
    {
        final String message =
            assertThrows(IllegalArgumentException.class, () -> users(("# users\n" + line).getBytes(UTF_8))).getMessage();
        assertTrue(message.startsWith("users, line 2: ") && !message.contains("secret"), message);
    }

    @Test
    void shouldRefuseAFileThatIsEmptyMissingMisencodedOrPublic() throws IOException
    {
        assertThrows(IllegalArgumentException.class, () -> users(new byte[0]));
        assertThrows(IllegalArgumentException.class, () -> users("a read-only p\u00e4ss".getBytes(ISO_8859_1)));
        assertThrows(IllegalArgumentException.class, () -> watch(directory.resolve("missing")));
        assertThrows(IllegalArgumentException.class, () -> watch(directory));

        final Path file = write("a read-only p", "rw-r--r--");
        assertTrue(assertThrows(IllegalArgumentException.class, () -> watch(file)).getMessage().contains("chmod o="));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadAFileAsEditorsSaveIt(final String encoding) throws IOException
    {
        final Users users = users(("\ufeffanna\tread-write  two #w\u00f6rds \r\n\r\n # ben\r\nanna read-only sha256:" +
            ABC_HASH.toUpperCase(Locale.ROOT)).getBytes(Charset.forName(encoding)));

        assertTrue(users.authenticate("anna", "two #w\u00f6rds".getBytes(UTF_8)).mayWrite());
        assertFalse(users.authenticate("anna", "abc".getBytes(UTF_8)).mayWrite());
        assertNull(users.authenticate("anna", ("sha256:" + ABC_HASH).getBytes(UTF_8)));
        assertNull(users.authenticate("ben", "abc".getBytes(UTF_8)));
    }

    @Test
    void shouldReadAHashInCapitalsOrWithACommentAndWarnOfPasswordsThatLookLikeEither()
    {
        final Users users = users(("anna read-only SHA256:" + ABC_HASH + "\nben read-only sha256:" + ABC_HASH + " # risk desk\n" +
            "cleo read-only secret # risk desk\ndan read-only SHA256:secret\neve read-only secret#1").getBytes(UTF_8));

        assertEquals("anna", users.authenticate("anna", "abc".getBytes(UTF_8)).name());
        assertEquals("ben", users.authenticate("ben", "abc".getBytes(UTF_8)).name());
        assertEquals("dan", users.authenticate("dan", "SHA256:secret".getBytes(UTF_8)).name());
        assertEquals(List.of("users, line 3", "users, line 4"),
            users.warnings().stream().map((warning) -> warning.substring(0, warning.indexOf(':'))).toList());
        assertFalse(users.warnings().toString().contains("secret"));
    }

    @Test
    void shouldAdmitNobodyOnceTheFileStaysEmpty() throws IOException
    {
        final WatchedFiles<Users> watched = watch(write("anna read-only a", "rw-------"));
        final System.Logger log = Loggers.to((line) -> { });
        write("", "rw-------");
        for (int i = 0; i < 3; i++)
        {
            watched.reload(log);
            assertTrue(watched.get().hasName("anna"), "the file may be being rewritten");
        }

        watched.reload(log);
        assertFalse(watched.get().hasName("anna"));
    }

    @Test
    void shouldKeepUsersAndWarnOnceWhileFileIsInvalid() throws IOException
    {
        final WatchedFiles<Users> watched = watch(write("anna read-only a", "rw-------"));
        final List<String> log = new ArrayList<>();
        write("anna", "rw-------");
        watched.reload(Loggers.to(log::add));
        watched.reload(Loggers.to(log::add));
        assertTrue(watched.get().hasName("anna"));

        write("ben read-only b", "rw-r-----");
        watched.reload(Loggers.to(log::add));
        watched.reload(Loggers.to(log::add));
        assertFalse(watched.get().hasName("anna"));
        assertEquals(List.of("WARNING ", "reloaded"), log.stream().map((line) -> line.substring(0, 8)).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"read-only:", "read-only:*", "read-only:a, b", "read-only:a?", "read-only:[ab]*", "read-only:*a"})
    void shouldRejectAMalformedLimit(final String role)
    {
        final String message =
            assertThrows(IllegalArgumentException.class, () -> users(("anna " + role + " hunter2").getBytes(UTF_8))).getMessage();

        assertTrue(message.contains("line 1") && message.contains("limit/*") && !message.contains("hunter2"), message);
    }

    @Test
    void shouldNeverTakeADamagedLimitForNone()
    {
        final Random random = new Random(7);
        final String noise = ",*:#?\0\u00e4a";
        for (int i = 0; i < 3_000; i++)
        {
            final StringBuilder role = new StringBuilder("read-write:user:1:*,b");
            random.ints(random.nextInt(3), 0, 18).forEach((at) -> role.replace(
                at, at + random.nextInt(3), String.valueOf(noise.charAt(random.nextInt(noise.length())))));
            try
            {
                final User user = users(("anna " + role + " abc").getBytes(UTF_8)).authenticate("anna", "abc".getBytes(UTF_8));
                assertFalse(user.keys().matches("other"), role::toString);
            }
            catch (final IllegalArgumentException ex)
            {
                assertTrue(ex.getMessage().startsWith("users, line 1: "), ex::getMessage);
            }
        }
    }
}
