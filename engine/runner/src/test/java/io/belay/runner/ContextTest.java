package io.belay.runner;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.nio.file.Path;
import java.time.Duration;

/** Settings that are refused before anything is started. */
class ContextTest
{
    private static void assertRefused(final String expected, final Executable call)
    {
        final String message = assertThrows(IllegalArgumentException.class, call).getMessage();

        assertTrue(message.contains(expected), message);
    }

    private static void assertRefused(final String expected, final Replica.Context context)
    {
        assertRefused(expected, () -> Replica.start(context, new TestReplica()).close());
    }

    @Test
    void shouldRefuseInvalidSettingsOfAReplica()
    {
        assertRefused("has no market", new Replica.Context());
        assertRefused("must not be the state machine's own market", new Replica.Context().market("M").outputMarket("M"));
        assertRefused("set readOnly", new Replica.Context().market("M").from("localhost:1"));
        assertRefused("remove listen", new Replica.Context().market("M").readOnly("").listen("localhost:1"));
        assertRefused("'7:x' in the list of commands to skip", new Replica.Context().market("M").skip("3,7:x"));
        assertRefused("does not exist", new Replica.Context().market("M").temporaryDirectory(Path.of("no-such-directory")));
        assertRefused("specify host and port", () -> new Replica.Context().listen("20140"));
        assertRefused("version is 0", () -> new Replica.Context().version(0));
        assertRefused("at least 1 ms", () -> new Replica.Context().takeoverAfter(Duration.ofSeconds(-1)));
    }

    @Test
    void shouldRefuseInvalidSettingsOfAGateway()
    {
        assertRefused("has no market", () -> Gateway.connect(new Gateway.Context()).close());
        assertRefused("needs a name", () ->
            ConcurrentGateway.connect(new Gateway.Context().market("M").firstSequence(2)).close());
        assertRefused("name is 'a b'", () -> new Gateway.Context().name("a b"));
        assertRefused("'b' is not a valid address", () -> new Gateway.Context().replicas("a:1, b"));
    }
}
