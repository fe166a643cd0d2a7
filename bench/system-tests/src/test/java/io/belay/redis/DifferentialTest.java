package io.belay.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends the same commands to a {@link ReferenceServer} and to a gateway, on two connections each, and compares the replies. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class DifferentialTest
{
    private static final long SEED = Long.getLong("belay.test.seed", 1);
    private static final int COMMANDS = Integer.getInteger("belay.test.redis.commands", 600);
    /** The two servers do not run a command at the same moment. */
    private static final long TOLERANCE_SECONDS = 100;

    @RegisterExtension
    final Gateways gateways = new Gateways();

    @TempDir
    private Path directory;
    private ReferenceServer server;
    private RandomCommands commands;
    private final List<String> history = new ArrayList<>();

    /** A connection to each of the two servers, and the commands that are queued on them. */
    private record Pair(RespClient reference, RespClient gateway, List<List<String>> queued)
    {
    }

    @BeforeEach
    void startServer() throws IOException
    {
        server = gateways.closeLater(new ReferenceServer(directory));
    }

    private Pair connect(final RedisGateway gateway, final int protocol) throws IOException
    {
        final Pair pair = new Pair(gateways.closeLater(server.connect()), gateways.connect(gateway), new ArrayList<>());
        Stream.of(pair.reference, pair.gateway)
            .forEach((client) -> assertEquals(protocol, client.run("HELLO " + protocol).field("proto").number()));

        return pair;
    }

    @ParameterizedTest
    @CsvSource({ "plain, 1", "plain, 30", "sharded, 1", "sharded, 30" })
    void shouldReplyLikeARealServer(final String store, final int pipelineMax) throws IOException
    {
        final Random random = new Random(SEED * 1000 + store.length() * 100L + pipelineMax);
        commands = new RandomCommands(random);
        final RedisGateway gateway = gateways.emptied(store);
        final List<Pair> pairs = List.of(connect(gateway, 2), connect(gateway, 3));
        while (history.size() < COMMANDS)
        {
            final int connection = random.nextInt(2);
            final Pair pair = pairs.get(connection);
            final List<List<String>> batch =
                Stream.generate(() -> commands.next(connection)).limit(1 + random.nextInt(pipelineMax)).toList();
            final String requests = batch.stream()
                .map((command) -> 0 == random.nextInt(5) ? inline(command, random) : RespClient.request(command))
                .collect(Collectors.joining());
            pair.reference.write(requests);
            pair.gateway.write(requests);
            batch.forEach((command) -> compareNext(connection, pair, command));

            if (!commands.isInTransaction(connection) && random.nextInt(100) < pipelineMax)
            {
                final String[] options = { "MATCH", commands.pattern(), "COUNT", Integer.toString(1 + random.nextInt(12)) };
                assertEquals(Set.copyOf(pair.reference.scan(options)), Set.copyOf(pair.gateway.scan(options)), options[1]);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({ "plain", "sharded" })
    void shouldReplyLikeARealServerToCommandsWithThousandsOfKeys(final String store) throws IOException
    {
        final Pair pair = connect(gateways.emptied(store), 2);
        final List<String> keys = IntStream.range(0, 1500).mapToObj((i) -> "amx".charAt(i % 3) + Integer.toString(i)).toList();
        final String all = String.join(" ", keys);
        final List<String> batch = new ArrayList<>(List.of("MSETNX " + String.join(" 1 ", keys.subList(0, 1000)) + " 1",
            "WATCH " + all, "MULTI"));
        keys.forEach((key) -> batch.add("INCR " + key));
        batch.addAll(List.of("EXEC", "MULTI"));
        keys.forEach((key) -> batch.add("INCR " + key));
        batch.addAll(List.of("EXEC", "MGET " + all, "EXISTS " + all, "KEYS *1*", "DBSIZE", "DEL " + all, "DBSIZE"));

        Stream.of(pair.reference, pair.gateway).forEach((client) -> client.send(batch.toArray(String[]::new)));

        batch.forEach((command) -> compareNext(0, pair, List.of(command.split(" ", 3))));
    }

    @Test
    void shouldRejectInvalidArgumentsAndMalformedRequestsLikeARealServer() throws IOException
    {
        final RedisGateway gateway = gateways.emptied(Gateways.PLAIN);
        final List<String> differences = new ArrayList<>();
        for (final String request : List.of(
            "SCAN x", "SCAN 0 COUNT 0", "SCAN 0 COUNT x", "SCAN 0 COUNT", "SCAN 0 MATCH", "SCAN 0 WHAT 1", "SCAN 0 TYPE list",
            "HELLO 1", "HELLO 4", "HELLO x", "HELLO 3 WHAT", "HELLO 3 AUTH default", "HELLO 3 SETNAME 'a b'", "AUTH",
            "AUTH a b c", "AUTH secret", "AUTH nobody secret", "SET b 1", "GETEX b EX 0", "GETEX b PXAT -1", "GETEX b PX x",
            "CLIENT", "CLIENT SETNAME", "CLIENT ID 1", "FLUSHALL WHAT",
            "FLUSHDB SYNC ASYNC", "FLUSHDB ASYNC", "TIME 1", "RESET", "RESET 1", "MULTI 1", "EXEC 1", "QUIT",
            "EXPIRE a 1 WHAT", "EXPIRE a x WHAT", "SET a 1 PXAT 1", "SETRANGE a 9223372036854775807 ''", "'' a",
            "NOSUCH " + "long ".repeat(50), "N".repeat(200), "ECHO \"\\x41\\n\\q\\x4\"", "ECHO 'a\\'b\\n'", "  PING  \t",
            "ECHO a\"b c\"", "ECHO \"a", "ECHO 'a",
            "*0\r\n*-1\r\nPING", "*x", "*", "*+1", "*01", "*99999999999", "*1\r\n:1", "*1\r\n*1", "*1\r\nPING",
            "*1\r\n$x", "*1\r\n$-1", "*1\r\n$", "*1\r\n$99999999999999999999"))
        {
            try (RespClient reference = server.connect(); RespClient client = gateways.connect(gateway))
            {
                reference.write(request + "\r\n");
                client.write(request + "\r\n");
                final Reply expected = reference.read();
                final Reply actual = client.readUnlessClosed();
                if (!expected.equals(actual))
                {
                    differences.add(printable(request) + ": expected " + expected + ", but got " + actual);
                }
            }
        }

        assertEquals("", String.join("\n", differences));
    }

    private void compareNext(final int connection, final Pair pair, final List<String> command)
    {
        final Reply expected = pair.reference.read();
        final Reply actual = pair.gateway.readUnlessClosed();
        history.add(connection + " " + command.stream().map(DifferentialTest::printable).toList() + " " +
            printable(expected.toString()));
        if (null == actual || !matches(command, expected, actual, pair.queued))
        {
            fail("seed " + SEED + ": the gateway replied " + printable(String.valueOf(actual)) + " to the last of\n" +
                String.join("\n", history.subList(Math.max(0, history.size() - 20), history.size())));
        }

        if ("+QUEUED".equals(expected.toString()))
        {
            pair.queued.add(command);
        }
        else if ("MULTI".equals(command.get(0)))
        {
            pair.queued.clear();
        }
    }

    private boolean matches(final List<String> command, final Reply expected, final Reply actual, final List<List<String>> queued)
    {
        if (expected.equals(actual))
        {
            return true;
        }

        if (expected.type() != actual.type() || expected.isNull() || actual.isNull() || expected.isError() ||
            expected.items().size() != actual.items().size())
        {
            return false;
        }

        return switch (command.get(0).toUpperCase(Locale.ROOT))
        {
            case "EXEC" -> IntStream.range(0, queued.size())
                .allMatch((i) -> matches(queued.get(i), expected.item(i), actual.item(i), List.of()));
            case "KEYS" -> new TreeSet<>(expected.texts()).equals(new TreeSet<>(actual.texts()));
            case "TTL" -> isNear(expected, actual, TOLERANCE_SECONDS);
            case "PTTL" -> isNear(expected, actual, TOLERANCE_SECONDS * 1000);
            case "EXPIRETIME" ->
                !commands.isAbsoluteTime(expected.number() * 1000) && isNear(expected, actual, TOLERANCE_SECONDS);
            case "PEXPIRETIME" ->
                !commands.isAbsoluteTime(expected.number()) && isNear(expected, actual, TOLERANCE_SECONDS * 1000);
            default -> false;
        };
    }

    private static boolean isNear(final Reply expected, final Reply actual, final long tolerance)
    {
        return expected.number() > 0 && Math.abs(expected.number() - actual.number()) <= tolerance;
    }

    private static String inline(final List<String> command, final Random random)
    {
        return command.stream().map((word) -> word.matches("[\\w:.+-]+") ? word : '"' + escape(word) + '"')
            .collect(Collectors.joining(random.nextBoolean() ? " " : " \t ", "", random.nextBoolean() ? "\r\n" : "\n"));
    }

    private static String escape(final String word)
    {
        return word.chars().mapToObj((c) -> c >= ' ' && c <= '~' && '"' != c && '\\' != c ?
            Character.toString(c) : "\\x" + HexFormat.of().toHexDigits((byte)c)).collect(Collectors.joining());
    }

    private static String printable(final String word)
    {
        return escape(word.replaceAll("(.)\\1{20,}", "$1..."));
    }
}
