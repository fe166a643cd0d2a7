package io.belay.system;

import io.aeron.CommonContext;
import io.belay.driver.LinkConfig;
import io.belay.fanout.BelayReader;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;
import io.belay.runner.Gateway;
import io.belay.runner.Replica;
import io.belay.runner.StateMachine;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.internal.DevLookup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The lookup depends on the home directory and the user's name, so it runs in a child process that has its own. */
class DevLookupTest
{
    @Test
    void shouldNotRedirectAProgramWithASecretOrWithAStoppedNode(@TempDir final Path home) throws IOException
    {
        final Path state = Files.createDirectories(home.resolve(".local/state/belay"));
        Files.createSymbolicLink(state.resolve(DevLookup.DRIVER_LINK), home.resolve("dev-driver"));
        final ProcessBuilder builder = Child.java(Program.class.getName(), home.toString()).redirectErrorStream(true);
        builder.command().add(1, "-Duser.name=" + home.getFileName());
        builder.environment().put("HOME", home.toString());

        try (LivenessLocks.LockedFile lock = new LivenessLocks().tryLock(state.resolve(DevLookup.LOCK));
            Child program = Child.start(builder))
        {
            assertNotNull(lock);
            assertEquals(0, program.awaitExit(), program::output);
            assertEquals(List.of("redirected: plain reader"),
                program.output().lines().filter((line) -> line.startsWith("redirected: ")).toList(), program::output);
        }
    }

    /** No driver is running, so each connection fails with the directory that it has tried. */
    static final class Program
    {
        private Program()
        {
        }

        public static void main(final String[] args)
        {
            final Path home = Path.of(args[0]);
            final LinkConfig link = LinkConfig.of(home.resolve("secret"));
            final Duration timeout = Duration.ofMillis(1);
            final StateMachine machine = (StateMachine)Proxy.newProxyInstance(
                Program.class.getClassLoader(), new Class<?>[]{StateMachine.class}, (proxy, method, arguments) -> null);
            connect("plain reader", () -> BelayReader.connect(new BelayReader.Context()));
            connect("reader", () -> BelayReader.connect(new BelayReader.Context().link(link)));
            connect("store", () -> BelayStore.connect(new BelayStore.Context("risk").link(link).connectTimeoutNs(1_000_000)));
            connect("gateway", () -> Gateway.connect(new Gateway.Context().market("A").link(link).connectTimeout(timeout)));
            connect("replica", () -> Replica.open(new Replica.Context().market("A").link(link).connectTimeout(timeout), machine));

            try (Cluster cluster = Cluster.withoutDriver(home.resolve("real")))
            {
                cluster.with("aeron.dir", CommonContext.AERON_DIR_PROP_DEFAULT).with("belay.driver.embedded", "true")
                    .with("belay.markets", "A").start("alpha");
            }
            assertTrue(Files.notExists(Path.of(CommonContext.AERON_DIR_PROP_DEFAULT)));
            connect("reader of a stopped node", () -> BelayReader.connect(new BelayReader.Context()));
        }

        private static void connect(final String name, final Executable connection)
        {
            final String message = assertThrows(RuntimeException.class, connection).getMessage();
            if (!message.contains(CommonContext.AERON_DIR_PROP_DEFAULT))
            {
                System.out.println("redirected: " + name + "\n" + message);
            }
        }
    }
}
