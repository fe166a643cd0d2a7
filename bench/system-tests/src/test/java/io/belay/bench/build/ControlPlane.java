package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.belay.transport.UdpPorts;

/** A real Kubernetes control plane on loopback: etcd, API server, controller manager and scheduler, found on the path. */
final class ControlPlane implements AutoCloseable
{
    static final ObjectMapper JSON = new ObjectMapper();

    private static final String LOOPBACK = "127.0.0.1";
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Path directory;
    private final String token = UUID.randomUUID().toString();
    private final Deque<Process> processes = new ArrayDeque<>();
    private String server;
    private HttpClient http;

    ControlPlane(final Path directory)
    {
        this.directory = directory;
    }

    void start() throws IOException, GeneralSecurityException
    {
        final String etcd = "http://" + LOOPBACK + ":" + freePort();
        final String peer = "http://" + LOOPBACK + ":" + freePort();
        launch("etcd", "--data-dir=" + file("etcd"), "--listen-client-urls=" + etcd, "--advertise-client-urls=" + etcd,
            "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer, "--initial-cluster=default=" + peer);
        startApiServer(etcd);

        final String kubeconfig = "--kubeconfig=" + Files.writeString(file("kubeconfig"), String.join("\n", "---",
            "{apiVersion: v1, kind: Config, current-context: test,",
            " clusters: [{name: test, cluster: {server: '" + server + "', certificate-authority: '" + certificate() + "'}}],",
            " users: [{name: test, user: {token: '" + token + "'}}],",
            " contexts: [{name: test, context: {cluster: test, user: test, namespace: belay}}]}"));
        // No kubelet renews its lease, so the node controllers stay off. Each controller has its own account, as under kubeadm.
        launch("kube-controller-manager", kubeconfig, "--secure-port=0", "--leader-elect=false",
            "--use-service-account-credentials",
            "--controllers=statefulset,disruption,endpointslice,serviceaccount,persistentvolume-binder");
        launch("kube-scheduler", kubeconfig, "--secure-port=0", "--leader-elect=false");
    }

    private void startApiServer(final String etcd) throws IOException, GeneralSecurityException
    {
        final Path key = Files.writeString(file("accounts.key"), "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder()
            .encodeToString(KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded()) +
            "\n-----END PRIVATE KEY-----\n");
        final int port = freePort();
        server = "https://" + LOOPBACK + ":" + port;
        launch("kube-apiserver", "--etcd-servers=" + etcd, "--bind-address=" + LOOPBACK, "--advertise-address=" + LOOPBACK,
            "--secure-port=" + port, "--cert-dir=" + directory, "--endpoint-reconciler-type=none",
            "--token-auth-file=" + Files.writeString(file("tokens"), token + ",admin,admin,system:masters\n"),
            "--authorization-mode=RBAC", "--service-account-issuer=" + server, "--service-account-key-file=" + key,
            "--service-account-signing-key-file=" + key, "--service-cluster-ip-range=198.51.100.0/24",
            "--disable-admission-plugins=TaintNodesByCondition");
        await("the API server's certificate", () -> Files.exists(file("apiserver.key")), () -> directory);
        http = HttpClient.newBuilder().sslContext(trusting(certificate())).build();
        await("the API server", this::isServing, () -> directory);
    }

    private boolean isServing()
    {
        try
        {
            return 200 == send("GET", "/readyz", "").statusCode();
        }
        catch (final UncheckedIOException notListeningYet)
        {
            return false;
        }
    }

    private static SSLContext trusting(final Path certificates) throws IOException, GeneralSecurityException
    {
        final KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(certificates))
        {
            for (final Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in))
            {
                store.setCertificateEntry("certificate-" + store.size(), each);
            }
        }

        final TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);

        return context;
    }

    /** From this process's block, but never its first port, which a TCP socket holds. */
    private static int freePort()
    {
        return UdpPorts.free(2) + 1;
    }

    private Path certificate()
    {
        return file("apiserver.crt");
    }

    private Path file(final String name)
    {
        return directory.resolve(name);
    }

    private void launch(final String... command) throws IOException
    {
        try
        {
            processes.push(
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(file(command[0] + ".log").toFile()).start());
        }
        catch (final IOException ex)
        {
            throw new IOException(
                "cannot run " + command[0] + "; engine/docs/design/contributing.md says how to install it", ex);
        }
    }

    /** Runs {@code kubectl} in the namespace {@code belay}, requires success, and returns its output. */
    String kubectl(final String... arguments)
    {
        final List<String> command =
            new ArrayList<>(List.of("kubectl", "--kubeconfig=" + file("kubeconfig"), "--cache-dir=" + file("cache")));
        command.addAll(List.of(arguments));
        try
        {
            final Path output = file("kubectl.log");
            final int status = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start()
                .onExit().join().exitValue();
            assertEquals(0, status, List.of(arguments) + ": " + Files.readString(output));

            return Files.readString(output);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    JsonNode get(final String path)
    {
        final HttpResponse<String> response = send("GET", path, "");
        assertEquals(200, response.statusCode(), response::body);
        try
        {
            return JSON.readTree(response.body());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** The body is JSON, in which single quotes may stand for double ones. */
    HttpResponse<String> send(final String method, final String path, final String body)
    {
        try
        {
            return http.send(HttpRequest.newBuilder(URI.create(server + path)).timeout(Duration.ofMinutes(1))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "PATCH".equals(method) ? "application/strategic-merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'))).build(),
                HttpResponse.BodyHandlers.ofString());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + method + " " + path, ex);
        }
    }

    void create(final String path, final String body)
    {
        final HttpResponse<String> response = send("POST", path, body);
        assertEquals(201, response.statusCode(), response::body);
    }

    /** Waits for minutes, since restarted pods have to outlast cached DNS records and rare probes. */
    void await(final String what, final BooleanSupplier condition, final Supplier<Object> state)
    {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean())
        {
            if (!processes.stream().allMatch(Process::isAlive))
            {
                throw new AssertionError("a process of the control plane has exited; see the logs in " + directory);
            }

            if (System.nanoTime() - startNs > TIMEOUT_NS)
            {
                throw new AssertionError("timed out waiting for " + what + ": " + state.get());
            }

            LockSupport.parkNanos(POLL_NS);
        }
    }

    @Override
    public void close()
    {
        processes.forEach((process) -> process.destroyForcibly().onExit().join());
    }
}
