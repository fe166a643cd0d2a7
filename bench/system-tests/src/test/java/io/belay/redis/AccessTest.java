package io.belay.redis;

import static io.belay.redis.Gateways.PLAIN;
import static io.belay.redis.RespClient.assertError;
import static io.belay.redis.RespClient.request;
import static io.belay.redis.command.RedisStatistic.AUTHENTICATION_FAILURES;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.redis.command.RedisStatistic;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Addresses, passwords, roles and TLS. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class AccessTest
{
    private static final String WRONG_PASSWORD = "-WRONGPASS invalid username-password pair or user is disabled.";
    private static final String AS_TRADER = "AUTH trader secret-of-the-trader";
    private static final String AS_RISK = "AUTH risk secret-of-the-risk-desk";

    @TempDir
    private static Path certificates;
    private static TestCertificate elliptic;
    private static TestCertificate rsa;

    @RegisterExtension
    final Gateways gateways = new Gateways();

    @TempDir
    private Path directory;
    private Path users;
    private final List<String> log = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void createCertificates() throws IOException, InterruptedException, GeneralSecurityException
    {
        elliptic = TestCertificate.create(certificates, "EC");
        rsa = TestCertificate.create(certificates, "RSA");
    }

    @BeforeEach
    void writeUsers() throws IOException, GeneralSecurityException
    {
        gateways.emptied(PLAIN);
        final byte[] hash = MessageDigest.getInstance("SHA-256").digest("secret-of-the-risk-desk".getBytes(UTF_8));
        users = replace(directory.resolve("users"), "default read-write secret-of-the-default\n" +
            "trader read-write secret-of-the-trader\nrisk read-only sha256:" + HexFormat.of().formatHex(hash) + "\n");
    }

    /** Replaces a file atomically with one that only its owner can read. */
    static Path replace(final Path file, final String content) throws IOException
    {
        return Files.move(
            Files.writeString(Files.createTempFile(file.getParent(), "next", ""), content), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private RedisConfig config()
    {
        return gateways.config(PLAIN).log(Loggers.to(log::add));
    }

    private RedisGateway startWithUsers()
    {
        return gateways.start(config().passwordFile(users));
    }

    private RespClient connectWithTls(final RedisGateway gateway, final TestCertificate trusted, final String protocol)
        throws IOException
    {
        final SSLSocket socket = (SSLSocket)trusted.clientContext().getSocketFactory()
            .createSocket(gateways.socket(gateway), Programs.host(gateway), gateway.address().getPort(), true);
        socket.setEnabledProtocols(new String[]{ protocol });
        final RespClient client = RespClient.of(socket);
        socket.startHandshake();

        return client;
    }

    private void assertRefused(final RedisConfig config, final String words)
    {
        final String message = assertThrows(IllegalArgumentException.class, () -> gateways.start(config)).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void shouldListenBeyondLoopbackOnlyWithPasswordsAndEitherTlsOrATrustedNetwork()
    {
        final InetSocketAddress any = new InetSocketAddress(0);
        assertTrue(new RedisConfig().address.getAddress().isLoopbackAddress());

        assertRefused(config().address(any), "password");
        assertRefused(config().address(any).trustedNetwork(true), "password");
        assertRefused(config().address(any).tls(elliptic.certificate(), elliptic.key()), "password");
        assertRefused(config().address(any).passwordFile(users), "TLS");

        gateways.connect(gateways.start(config().address(any).passwordFile(users).trustedNetwork(true))).expect(AS_TRADER, "+OK");
        gateways.start(config().address(any).passwordFile(users).tls(elliptic.certificate(), elliptic.key()));
    }

    @Test
    void shouldNotStartWithFilesThatCannotBeUsed() throws IOException
    {
        assertRefused(config().passwordFile(directory.resolve("missing")), "missing");
        assertRefused(config().passwordFile(replace(directory.resolve("roles"), "trader admin secret-of-the-trader\n")), "roles");
        assertRefused(config().tls(users, elliptic.key()), "users");
        assertRefused(config().tls(elliptic.certificate(), rsa.key()), "RSA.key");
    }

    @Test
    void shouldRunNothingBeforeAuthentication()
    {
        final RedisGateway gateway = startWithUsers();
        final RespClient client = gateways.connect(gateway);
        final Runnable expectNoAccess = () -> Stream.of("SET a 1", "GET a", "PING", "INFO", "MULTI", "WATCH a", "FLUSHALL",
            "HELLO 3", "COMMAND", "CLIENT ID", "XLEN ticks", "XADD ticks * data 1", "SCAN 0")
            .forEach((command) -> client.expectError(command, "NOAUTH"));

        expectNoAccess.run();
        Stream.of("AUTH wrong", "AUTH trader secret-of-the-default", "AUTH nobody secret-of-the-trader", "AUTH trader ",
            "HELLO 3 AUTH trader wrong").forEach((command) -> client.expect(command, WRONG_PASSWORD));
        expectNoAccess.run();
        assertEquals(5, gateway.get(AUTHENTICATION_FAILURES));

        client.send("AUTH secret-of-the-default", "GET a", "AUTH wrong", "SET a 1", "RESET");
        client.expectReplies("+OK", "$nil", WRONG_PASSWORD, "+OK", "+RESET");
        expectNoAccess.run();
        assertEquals("_nil", client.pipeline("HELLO 3 AUTH trader secret-of-the-trader", "GET b").toString());
        assertFalse(log.toString().contains("secret-of"), log::toString);
    }

    @Test
    void shouldAcceptOnlySmallRequestsBeforeAuthentication()
    {
        final RedisGateway gateway = startWithUsers();
        for (final String start : List.of("*11\r\n", "*2\r\n$4\r\nAUTH\r\n$16385\r\n"))
        {
            final RespClient client = gateways.connect(gateway);
            client.write(start);
            assertError(client.read(), "ERR Protocol error: unauthenticated");
            client.expectClose();
        }

        final RespClient client = gateways.connect(gateway);
        client.send("AUTH " + "p".repeat(16_384), AS_TRADER, "SET a " + "v".repeat(20_000), "EXISTS" + " a".repeat(20));
        client.expectReplies(WRONG_PASSWORD, "+OK", "+OK", ":20");
    }

    @Test
    void shouldCloseClientsThatDoNotAuthenticateInTime()
    {
        final RedisGateway gateway = gateways.start(config().passwordFile(users).stallTimeout(Duration.ofMillis(500)));
        final RespClient withoutHandshake = gateways.connect(gateways.start(
            config().tls(elliptic.certificate(), elliptic.key()).stallTimeout(Duration.ofMillis(500))));
        final RespClient silent = gateways.connect(gateway);
        final RespClient talkative = gateways.connect(gateway);

        Await.until("a client that only sends PING is closed",
            () -> !talkative.tryWrite("PING\r\n") || null == talkative.readUnlessClosed());
        silent.expectClose();
        withoutHandshake.expectClose();
        Gateways.await(gateway, RedisStatistic.STALLED_CONNECTIONS, 2);
    }

    @Test
    void shouldLetAReadOnlyUserReadButNotWrite()
    {
        final RespClient client = gateways.connect(startWithUsers());
        assertEquals("+OK", client.pipeline(AS_TRADER, "SET a 1 EX 1000", AS_RISK).toString());

        Stream.of("SET a 2", "SETNX b 1", "SETEX a 9 2", "PSETEX a 9 2", "GETSET a 2", "GETDEL a", "GETEX a PERSIST", "MSET a 2",
            "MSETNX b 1", "DEL a", "UNLINK a", "INCR a", "DECR a", "INCRBY a 1", "DECRBY a 1", "INCRBYFLOAT a 1", "APPEND a 1",
            "SETRANGE a 0 2", "EXPIRE a 0", "PEXPIRE a 0", "EXPIREAT a 1", "PEXPIREAT a 1", "PERSIST a", "FLUSHALL", "FLUSHDB",
            "XADD empty * data 1").forEach((command) -> client.expectError(command, "NOPERM"));
        client.expect("MULTI", "+OK");
        client.expectError("DEL a", "NOPERM");
        client.expectError(AS_TRADER, "ERR");
        client.expectError("HELLO 3 AUTH trader secret-of-the-trader", "ERR");
        client.expectError("EXEC", "EXECABORT");
        client.expectError("DEL a", "NOPERM");

        assertEquals("*[$1, :1]", client.pipeline("WATCH a", "MULTI", "GET a", "DBSIZE", "EXEC").toString());
        assertTrue(client.run("TTL a").number() > 800);
        assertEquals(List.of("a"), client.scan());
        client.expect("XLEN empty", ":0");
    }

    @Test
    void shouldFlushOnlyWithTheOption()
    {
        final RespClient client = gateways.connect(gateways.start(config().allowFlush(false)));
        client.expect("SET a 1", "+OK");

        Stream.of("FLUSHALL", "FLUSHDB", "FLUSHALL ASYNC").forEach((command) -> client.expectError(command, "ERR"));
        client.send("MULTI", "FLUSHALL", "EXEC");
        Stream.generate(client::read).limit(3).forEach((reply) -> assertFalse("*[+OK]".equals(reply.toString())));

        client.expect("GET a", "$1");
    }

    @Test
    void shouldThrottleWrongPasswordsAcrossConnectionsWithoutDelayingOtherUsers()
    {
        final RedisGateway gateway = startWithUsers();
        final long startNs = System.nanoTime();
        final List<RespClient> guessers = Stream.generate(() -> gateways.connect(gateway)).limit(5).toList();
        guessers.forEach((guesser) -> guesser.write(request("AUTH", "trader", "wrong").repeat(4)));

        gateways.connect(gateway).expect(AS_RISK, "+OK");
        guessers.forEach((guesser) -> Stream.generate(guesser::read).limit(4).forEach((reply) -> assertError(reply, "")));

        final long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        final long checked = gateway.get(AUTHENTICATION_FAILURES);
        assertTrue(checked >= 10 && checked <= 11 + elapsedMs / 100, () -> checked + " guesses in " + elapsedMs + " ms");
        Await.until("the right password is accepted", () -> !gateways.connect(gateway).run(AS_TRADER).isError());
    }

    @Test
    void shouldKeepALimitedUserFromOtherKeysAndStreams() throws IOException
    {
        final String others = "trader read-write secret-of-the-trader\n";
        replace(users, others + "fx read-write:fx:*,rate,empty secret-of-fx\n");
        final RedisGateway gateway = startWithUsers();
        final RespClient trader = gateways.connect(gateway);
        final RespClient client = gateways.connect(gateway);
        assertEquals("+OK", trader.pipeline(AS_TRADER, "MSET a 1 fx 1 rates 1").toString());
        client.expect("AUTH fx secret-of-fx", "+OK");

        Stream.of("GET a", "GET fx", "GET rates", "GET FX:1", "TTL a", "EXPIRE a 1", "SET a 2", "MGET fx:1 a", "MSET fx:1 1 a 2",
            "DEL fx:1 a", "EXISTS fx:1 a", "KEYS *", "KEYS fx*", "KEYS rate*", "KEYS [af]x:*", "SCAN 0", "SCAN 0 COUNT match",
            "SCAN 0 MATCH fx:* MATCH *", "DBSIZE", "FLUSHALL", "FLUSHDB", "XADD ticks * data 1", "XPRODUCER ticks", "XLEN ticks",
            "XRANGE ticks - +", "XINFO STREAM ticks", "XREAD COUNT 1 STREAMS empty ticks 0 0", "WATCH fx:1 a",
            "XADD ticks IDMP fx:1 1 * data 1", "DELIFEQ a 1", "SET a 2 IFEQ 1")
            .forEach((command) -> client.expectError(command, "NOPERM"));
        client.pipeline("UNWATCH", "MULTI", "SET fx:1 1", "SET a 2");
        client.expectError("EXEC", "EXECABORT");
        client.expect("EXISTS fx:1", ":0");
        assertEquals(trader.run("GET fx").toString(), trader.run("GET a").toString());

        Stream.of("MSET fx:1 a rate a", "GET rate", "KEYS fx:*", "SCAN 0 MATCH fx:1* COUNT 5", "XLEN empty", "PING",
            "XREAD STREAMS empty 0").forEach((command) -> assertTrue(!client.run(command).isError(), command));

        replace(users, others + "fx read-write:rate secret-of-fx\n");
        client.expectClose();
        trader.expect("PING", "+PONG");
    }

    @Test
    void shouldApplyAChangedPasswordFile() throws IOException
    {
        final RedisGateway gateway = startWithUsers();
        final RespClient client = gateways.connect(gateway);
        client.expect(AS_RISK, "+OK");

        replace(users, "risk read-write another-secret-of-risk\n");

        Await.until("the new password is accepted",
            () -> !gateways.connect(gateway).run("AUTH risk another-secret-of-risk").isError());
        gateways.connect(gateway).expect(AS_TRADER, WRONG_PASSWORD);
        client.expectClose();

        // A file with an error must neither lock everybody out nor let everybody in.
        log.clear();
        replace(users, "risk\n");
        Await.until("the error is logged", () -> log.toString().contains(users.toString()), () -> log);
        final RespClient later = gateways.connect(gateway);
        later.expectError("GET a", "NOAUTH");
        assertEquals("+OK", later.pipeline("AUTH risk another-secret-of-risk", "SET a 1").toString());

        replace(users, "# risk read-write another-secret-of-risk\n");
        later.expectClose();
        gateways.connect(gateway).expect("AUTH risk another-secret-of-risk", WRONG_PASSWORD);
        gateways.connect(gateway).expectError("GET a", "NOAUTH");
        Await.until("the warning is logged", () -> log.toString().contains("nobody can log in"), () -> log);
    }

    @Test
    void shouldEndTheTlsSessionOfAStalledClient() throws IOException
    {
        final RedisGateway gateway =
            gateways.start(config().tls(elliptic.certificate(), elliptic.key()).stallTimeout(Duration.ofSeconds(2)));
        // The first handshake of a JVM can take longer than that timeout.
        connectWithTls(gateways.start(config().tls(elliptic.certificate(), elliptic.key())), elliptic, "TLSv1.3")
            .expect("PING", "+PONG");
        final Socket socket = gateways.socket(gateway);
        final RespClient client = RespClient.of(
            elliptic.clientContext().getSocketFactory().createSocket(socket, Programs.host(gateway), socket.getPort(), true));
        client.expect("PING", "+PONG");

        client.write("*2\r\n");

        // Java's client accepts an end without close_notify, so this looks for the record itself.
        assertTrue(socket.getInputStream().readAllBytes().length > 0);
        Gateways.await(gateway, RedisStatistic.STALLED_CONNECTIONS, 1);
    }

    @Test
    void shouldKeepAValidCertificateInsteadOfAnExpiredOne() throws IOException, InterruptedException, GeneralSecurityException
    {
        final TestCertificate expired = TestCertificate.create(directory, "EC", 100);
        final Path both = replace(
            directory.resolve("both.pem"), Files.readString(elliptic.certificate()) + Files.readString(elliptic.key()));
        final RedisGateway gateway = gateways.start(config().tls(both, both));

        replace(both, Files.readString(expired.certificate()) + Files.readString(expired.key()));

        Await.until("the warning is logged", () -> log.toString().contains("has expired"), () -> log);
        connectWithTls(gateway, elliptic, "TLSv1.3").expect("PING", "+PONG");
        Await.until("the expiry is exported", () -> 88 == TimeUnit.SECONDS.toDays(
            gateway.get(RedisStatistic.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS) - System.currentTimeMillis() / 1000 - 7200));
    }

    @Test
    void shouldServeLargeValuesAndPipelinesOverTls() throws IOException
    {
        final RedisGateway gateway = gateways.start(config().passwordFile(users).tls(elliptic.certificate(), elliptic.key()));
        final String value = "0123456789".repeat(50_000);
        for (final String protocol : List.of("TLSv1.3", "TLSv1.2"))
        {
            // Encryption is slow without the C2 compiler, so only one of the two fills the socket's buffers.
            final int gets = "TLSv1.3".equals(protocol) ? 10 : 1;
            final RespClient client = connectWithTls(gateway, elliptic, protocol);
            client.send(AS_TRADER, "SET a " + value);
            client.write(request("GET", "a").repeat(gets) + request("PING").repeat(3000) + request("QUIT"));

            client.expectReplies("+OK", "+OK");
            Stream.generate(client::read).limit(gets).forEach((reply) -> assertEquals(value, reply.text()));
            Stream.generate(client::read).limit(3000).forEach((reply) -> assertEquals("PONG", reply.text()));
            client.expectReplies("+OK");
            client.expectClose();
        }
    }

    @Test
    void shouldServeRedisCliOverTlsAndRejectPlaintext() throws IOException, InterruptedException
    {
        final RedisGateway gateway = gateways.start(config().passwordFile(users).tls(rsa.certificate(), rsa.key()));
        final RespClient plain = gateways.connect(gateway);
        plain.send(AS_TRADER, "SET a plain");
        Gateways.await(gateway, RedisStatistic.PROTOCOL_ERRORS, 1);
        Gateways.await(gateway, RedisStatistic.CONNECTIONS, 0);

        assertEquals("5\n", Programs.run(directory, Programs.tool("cli", gateway,
            "--tls", "--cacert", rsa.certificate().toString(), "--user", "trader",
            "--pass", "secret-of-the-trader", "--no-auth-warning", "append", "a", "value"), ""));
    }

    @Test
    void shouldPresentARenewedCertificateAndKeepOpenConnections() throws IOException
    {
        final Path certificate = replace(directory.resolve("tls.crt"), Files.readString(elliptic.certificate()));
        final Path key = replace(directory.resolve("tls.key"), Files.readString(elliptic.key()));
        final RedisGateway gateway = gateways.start(config().tls(certificate, key));
        final RespClient old = connectWithTls(gateway, elliptic, "TLSv1.3");
        assertThrows(SSLException.class, () -> connectWithTls(gateway, rsa, "TLSv1.3"));

        replace(certificate, Files.readString(rsa.certificate()));
        replace(key, Files.readString(rsa.key()));

        Await.until("the new certificate is presented", () ->
        {
            try (RespClient client = connectWithTls(gateway, rsa, "TLSv1.3"))
            {
                return "PONG".equals(client.run("PING").text());
            }
            catch (final IOException ex)
            {
                return false;
            }
        }, () -> log);
        old.expect("PING", "+PONG");
    }
}
