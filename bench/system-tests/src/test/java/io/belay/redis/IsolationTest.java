package io.belay.redis;

import static io.belay.redis.Gateways.PLAIN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.redis.command.RedisStatistic;
import io.belay.transport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Small requests that would cost the gateway much time or memory, or end one of its threads. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class IsolationTest
{
    @RegisterExtension
    final Gateways gateways = new Gateways();

    @TempDir
    private Path directory;

    private static Reply exec(final RespClient client, final int count, final String command)
    {
        client.expect("MULTI", "+OK");
        client.pipeline(Collections.nCopies(count, command).toArray(new String[0]));
        return client.run("EXEC");
    }

    @Test
    void shouldRefuseTransactionsThatAreCheapToSendAndExpensiveToRun()
    {
        final RespClient client = gateways.connect(gateways.emptied(PLAIN));

        RespClient.assertError(exec(client, 1_000, "COMMAND"), "ERR", "not executed", "2 MiB");
        RespClient.assertError(exec(client, 300, "DBSIZE"), "ERR", "not executed");
        RespClient.assertError(exec(client, 1_000, "INCRBYFLOAT k 1e-4932"), "ERR", "not executed");
        RespClient.assertError(exec(client, 100, "SETRANGE k 1000000 x"), "ERR", "not executed");
        client.expect("EXISTS k", ":0");
    }

    @Test
    void shouldEndAReadOfManyKeysAtTheTimeout()
    {
        gateways.emptied(PLAIN);
        final RespClient client = gateways.connect(gateways.start(gateways.config(PLAIN).timeout(Duration.ofMillis(100))));
        final String keys = IntStream.range(0, 130_000).mapToObj(Integer::toString).collect(Collectors.joining(" "));

        RespClient.assertError(client.run("MGET " + keys), "TRYAGAIN");
    }

    @Test
    void shouldAbortATransactionWhoseWatchWasRefused()
    {
        final RespClient client = gateways.connect(gateways.emptied(PLAIN));

        for (final String keys :
            List.of("k".repeat(501), ("k".repeat(400) + " ").repeat(5_500) + "k", "k ".repeat(131_072) + "k"))
        {
            client.expectError("watch a " + keys, "ERR");
            assertEquals("*nil", exec(client, 1, "SET a 1").toString());
            client.expect("EXISTS a", ":0");
        }

        client.expectError("SET a " + "v".repeat(3 << 20), "ERR", "too large");
        assertEquals("*[+OK]", exec(client, 1, "SET a 1").toString());
    }

    @Test
    void shouldEvictClientsThatHaveNotAuthenticatedBeforeALargerUser() throws IOException
    {
        gateways.emptied(PLAIN);
        final Path users = AccessTest.replace(directory.resolve("users"), "default read-write secret");
        final RedisGateway gateway = gateways.start(gateways.config(PLAIN).passwordFile(users).memoryBytes(1 << 20));
        final RespClient user = gateways.connect(gateway);
        user.pipeline("AUTH secret", "MULTI", "SET a " + "x".repeat(400_000));

        final String unfinished = "*10\r\n" + ("$16000\r\n" + "x".repeat(16_000) + "\r\n").repeat(9);
        for (int i = 0; i < 10; i++)
        {
            gateways.connect(gateway).tryWrite(unfinished);
        }

        Gateways.await(gateway, RedisStatistic.EVICTED_CONNECTIONS, 6);
        user.run("EXEC");
        user.expect("STRLEN a", ":400000");
    }

    /** Prefixes hexadecimal digits with their length in bytes. */
    private static String sized(final int lengthBytes, final String hex)
    {
        return HexFormat.of().toHexDigits(hex.length() / 2, 2 * lengthBytes) + hex;
    }

    @Test
    void shouldCountTheMemoryOfUnfinishedHandshakes() throws IOException, InterruptedException, GeneralSecurityException
    {
        gateways.emptied(PLAIN);
        final TestCertificate certificate = TestCertificate.create(directory, "EC");
        final RedisGateway gateway =
            gateways.start(gateways.config(PLAIN).tls(certificate.certificate(), certificate.key()).memoryBytes(1 << 20));

        // A whole record with the first half of a ClientHello of 32,000 bytes.
        final byte[] half = HexFormat.of().parseHex("160301" + sized(2, "01007d00" + "00".repeat(16_000)));
        for (int i = 0; i < 40; i++)
        {
            gateways.socket(gateway).getOutputStream().write(half);
        }

        Await.until("connections are closed", () -> gateway.get(RedisStatistic.EVICTED_CONNECTIONS) > 0);
    }

    /** JDK 17 reports an invalid name in the extension certificate_authorities with an unchecked exception. */
    @Test
    void shouldCloseOnlyTheConnectionOfAMalformedHandshake() throws IOException, InterruptedException, GeneralSecurityException
    {
        gateways.emptied(PLAIN);
        final TestCertificate certificate = TestCertificate.create(directory, "EC");
        final RedisGateway gateway = gateways.start(gateways.config(PLAIN).tls(certificate.certificate(), certificate.key()));
        final String extensions =
            "002b" + sized(2, sized(1, "0304")) + // supported_versions
            "000a" + sized(2, sized(2, "001d")) + // supported_groups
            "000d" + sized(2, sized(2, "0403")) + // signature_algorithms
            "0033" + sized(2, sized(2, "001d" + sized(2, "09" + "00".repeat(31)))) + // key_share
            "002f" + sized(2, sized(2, sized(2, "ffffff"))); // certificate_authorities
        final String hello = "0303" + "01".repeat(32) + "00" + sized(2, "1301") + sized(1, "00") + sized(2, extensions);

        gateways.socket(gateway).getOutputStream().write(HexFormat.of().parseHex("160301" + sized(2, "01" + sized(3, hello))));

        Gateways.await(gateway, RedisStatistic.PROTOCOL_ERRORS, 1);
        Gateways.await(gateway, RedisStatistic.CONNECTIONS, 0);
    }
}
