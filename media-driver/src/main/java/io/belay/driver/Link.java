package io.belay.driver;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.aeron.CounterProvider;
import io.belay.driver.seal.DatagramDecryptor;
import io.belay.driver.seal.DatagramEncryptor;
import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Refusal;
import io.belay.driver.seal.Role;
import io.belay.driver.seal.Secret;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Daemons;
import io.belay.transport.AcceptedSecrets;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * The secrets that a driver currently uses to encrypt and decrypt datagrams. A background thread reloads the secret file when it
 * changes. If the new content is invalid, the previous secrets stay in effect. The file is polled, because file system
 * notifications miss some changes, such as a swapped symbolic link or a write from another machine.
 * <p>
 * {@link BelayDriver} opens and closes its own instance; see {@link BelayDriver#link()}. An instance that was opened directly may
 * outlive one driver and be used for the next. The public methods are thread-safe.
 */
@PublicApi
public final class Link implements AutoCloseable
{
    private static final long POLL_INTERVAL_MS = 500;
    private static final int WARM_UP_DATAGRAMS = 12_000;
    private static final int WARM_UP_BYTES = 1_024;
    private static final String LIMITED_REASON = ". Or the secret's markets have just changed, and its client must reconnect. " +
        "Or the server at that port is too old to limit a secret to markets: upgrade and restart it";

    private final SecretFile file;
    private final AtomicLongArray refused = new AtomicLongArray(Refusal.values().length);
    private final List<DatagramEncryptor> encryptors = new CopyOnWriteArrayList<>();
    private final List<DatagramDecryptor> decryptors = new CopyOnWriteArrayList<>();
    /** The first forbidden stream id of each secret. A secret is reported once per reload of the file. */
    private final Map<Secret, Integer> forbiddenStreams = new ConcurrentHashMap<>();
    private final Set<Secret> reportedSecrets = new HashSet<>();
    private final Map<LinkCounters.Kind, AtomicCounter> counters = new EnumMap<>(LinkCounters.Kind.class);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Keyring keyring;
    private volatile boolean isFileRefused;
    private volatile System.Logger changes = Loggers.of(Link.class);
    private volatile System.Logger refusals = Loggers.of(Link.class);
    private volatile List<String> warnings;
    private Path driverDirectory;
    private AcceptedSecrets published;
    private FileContent applied;
    private FileContent last;

    /** The content of the secret file, or the reason that it could not be read. */
    private record FileContent(String text, String refusal)
    {
    }

    Link(final LinkConfig config)
    {
        file = new SecretFile(config);
        applied = new FileContent(file.text(), null);
        last = applied;
        keyring = file.parse(applied.text);
        warnings = file.warnings(applied.text);
        exercise(1); // Loading the cipher takes about 100 ms, which would otherwise stall the running driver.
    }

    /**
     * Reads the secret file and starts a daemon thread that polls it for changes every 500 ms.
     *
     * @param config the encryption settings.
     * @return the secrets, which the caller must close; or null if no secret file is configured.
     * @throws DriverRefusedException if the file is unreadable or invalid, or if encryption is required and no file is
     *         configured.
     */
    public static Link open(final LinkConfig config)
    {
        config.requireFileWhereSealed();
        if (null == config.secretFile())
        {
            return null;
        }

        final Link link = new Link(config);
        Daemons.create("belay-link", link::watch).start();

        return link;
    }

    /**
     * Exercises the cipher so that the JIT compiler compiles it. Blocks for about 250 ms. Call it for a driver that will carry
     * appends: only compiled code uses the CPU's AES instructions, so the first thousand full datagrams would otherwise take 300
     * µs each instead of 10 µs.
     */
    public void warmUp()
    {
        exercise(WARM_UP_DATAGRAMS);
    }

    private static void exercise(final int count)
    {
        final Keyring any = new Keyring(List.of(new Secret(new byte[1], "")), true, false);
        final DatagramEncryptor datagramEncryptor = new DatagramEncryptor(() -> any, SystemEpochClock.INSTANCE);
        final DatagramDecryptor.Socket socket =
            new DatagramDecryptor(() -> any, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE, (refusal) -> {}).newSocket();
        final ByteBuffer frame = ByteBuffer.allocate(WARM_UP_BYTES);
        final UnsafeBuffer received = new UnsafeBuffer();
        for (int i = 0; i < count; i++)
        {
            final ByteBuffer datagram = datagramEncryptor.encrypt(frame.limit(i % WARM_UP_BYTES));
            received.wrap(datagram);
            socket.decrypt(received, datagram.remaining(), null);
        }
    }

    /**
     * Redirects log messages, which go to the {@link System.Logger} of this class by default. Both consumers are called on the
     * polling thread.
     *
     * @param changeLog  receives a message when the secret file is reloaded or rejected, and when a secret exceeds its role.
     * @param refusalLog receives a message when datagrams are being rejected persistently, and another when that stops.
     */
    public void reportTo(final Consumer<String> changeLog, final Consumer<String> refusalLog)
    {
        logTo(Loggers.to(changeLog), Loggers.to(refusalLog));
    }

    /**
     * Like {@link #reportTo}, with a level for each message.
     *
     * @param changeLog  the logger for the secret file and the roles.
     * @param refusalLog the logger for rejected datagrams.
     */
    public void logTo(final System.Logger changeLog, final System.Logger refusalLog)
    {
        changes = changeLog;
        refusals = refusalLog;
    }

    /** Returns an immutable snapshot of the secrets that are currently in use. */
    public Keyring keyring()
    {
        return keyring;
    }

    /** Returns one warning for each security weakness of the secrets in use. */
    public List<String> warnings()
    {
        return warnings;
    }

    DatagramEncryptor newEncryptor()
    {
        final DatagramEncryptor datagramEncryptor = new DatagramEncryptor(this::keyring, SystemEpochClock.INSTANCE);
        encryptors.add(datagramEncryptor);

        return datagramEncryptor;
    }

    DatagramDecryptor newDecryptor()
    {
        final DatagramDecryptor datagramDecryptor =
            new DatagramDecryptor(this::keyring, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE, this::count);
        decryptors.add(datagramDecryptor);

        return datagramDecryptor;
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is used only within this class.
    private void count(final Refusal refusal)
    {
        refused.incrementAndGet(refusal.ordinal());
    }

    /** Records a role violation, to be logged later. Called on the driver's threads, which must not block on logging. */
    void onForbidden(final Secret secret, final int streamId)
    {
        count(Refusal.FORBIDDEN);
        if (!forbiddenStreams.containsKey(secret))
        {
            forbiddenStreams.put(secret, streamId);
        }
    }

    private void reportForbidden()
    {
        forbiddenStreams.forEach((secret, streamId) ->
        {
            if (reportedSecrets.add(secret))
            {
                changes.log(WARNING, "secret " + secret + " was refused on stream " + streamId + ": " +
                    ClientStreams.refusalReason(secret.role(), streamId) + (secret.markets().isEmpty() ? "" : LIMITED_REASON) +
                    ". The roles are in " + file);
            }
        });
    }

    @SuppressWarnings("EnumOrdinal")
    long refused(final Refusal refusal)
    {
        return refused.get(refusal.ordinal());
    }

    private void watch() throws InterruptedException
    {
        final RefusalMonitor watch = new RefusalMonitor(true, this::refused, new RefusalMonitor.Listener()
        {
            @Override
            public void onProblem(final String trouble)
            {
                refusals.log(WARNING, trouble);
            }

            @Override
            public void onResolved(final String trouble, final String text)
            {
                refusals.log(INFO, text);
            }
        });
        for (long ms = POLL_INTERVAL_MS; !closed.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS); ms += POLL_INTERVAL_MS)
        {
            poll();
            if (0 == ms % TimeUnit.SECONDS.toMillis(1))
            {
                watch.poll();
            }
        }
    }

    /** Polls the file once. A change takes effect when two consecutive reads agree, so that a partial write is not applied. */
    void poll()
    {
        final FileContent now = read();
        if (now.equals(last) && !now.equals(applied))
        {
            applied = now;
            applyContent(now);
        }

        last = now;
        reportForbidden();
        updateCounters();
        publish();
    }

    private FileContent read()
    {
        try
        {
            return new FileContent(file.text(), null);
        }
        catch (final DriverRefusedException ex)
        {
            return new FileContent(null, ex.getMessage());
        }
    }

    private void applyContent(final FileContent content)
    {
        String refusal = content.refusal;
        try
        {
            keyring = null == refusal ? file.parse(content.text) : keyring;
        }
        catch (final DriverRefusedException ex)
        {
            refusal = ex.getMessage();
        }

        isFileRefused = null != refusal;
        changes.log(isFileRefused ? WARNING : INFO,
                isFileRefused ? refusal + ". Until then the media driver keeps its previous secrets: it " + keyring :
            file + " was reloaded: the media driver " + keyring);
        if (!isFileRefused)
        {
            forbiddenStreams.clear();
            reportedSecrets.clear();
            warnings = file.warnings(content.text);
            warnings.forEach((warning) -> changes.log(WARNING, "WARNING " + warning));
        }
    }

    /** Publishes the ids of the secrets in a driver's directory, and keeps them up to date. */
    synchronized void publishIn(final Path directory)
    {
        driverDirectory = directory;
        published = null;
        publish();
    }

    private synchronized void publish()
    {
        final Keyring current = keyring;
        final AcceptedSecrets accepted = new AcceptedSecrets(Secret.nameOf(current.sealingId()),
            Stream.concat(
                current.secrets().stream().map((secret) -> entryOf(secret.id(), secret.role(), secret.name())),
                Stream.of(entryOf(Secret.PLAIN, Role.NODE, "")).filter((plain) -> current.takesPlain())).toList(),
            isFileRefused ? "the secret file was refused, see the media driver's log" : "");
        try
        {
            if (null != driverDirectory && !accepted.equals(published))
            {
                accepted.write(driverDirectory);
                published = accepted;
            }
        }
        catch (final IOException ex)
        {
            published = null; // Until a later attempt succeeds, 'belay cluster status' shows the secrets as unknown.
        }
    }

    private static AcceptedSecrets.Entry entryOf(final int id, final Role role, final String name)
    {
        return new AcceptedSecrets.Entry(Secret.nameOf(id), role.toString(), name);
    }

    /** Allocates the link counters in a driver and keeps them up to date. This link must be closed before that driver. */
    synchronized void registerCounters(final CounterProvider provider)
    {
        for (final LinkCounters.Kind kind : EnumSet.range(LinkCounters.Kind.SEALING_ID, LinkCounters.Kind.FAILED_AUTHENTICATIONS))
        {
            counters.put(kind, kind.allocate(provider));
        }

        updateCounters();
    }

    private synchronized void updateCounters()
    {
        if (!counters.isEmpty())
        {
            counters.get(LinkCounters.Kind.SEALING_ID).set(keyring.sealingId());
            counters.get(LinkCounters.Kind.SECRETS).set(keyring.secrets().size());
            counters.get(LinkCounters.Kind.TAKES_PLAIN).set(keyring.takesPlain() ? 1 : 0);
            counters.get(LinkCounters.Kind.FILE_REFUSED).set(isFileRefused ? 1 : 0);
            counters.get(LinkCounters.Kind.SEALED).set(encryptors.stream().mapToLong(DatagramEncryptor::count).sum());
            counters.get(LinkCounters.Kind.REKEYS).set(encryptors.stream().mapToLong(DatagramEncryptor::rekeyCount).sum());
            counters.get(LinkCounters.Kind.FAILED_AUTHENTICATIONS)
                .set(decryptors.stream().mapToLong(DatagramDecryptor::failureCount).sum());
            for (final Refusal refusal : Refusal.values())
            {
                counters.get(LinkCounters.Kind.of(refusal)).set(refused(refusal));
            }
        }
    }

    /** Stops polling the file. Does not wait for the polling thread, which may be blocked on disk I/O. */
    @Override
    public synchronized void close()
    {
        driverDirectory = null;
        counters.clear();
        encryptors.clear();
        decryptors.clear();
        closed.countDown();
    }
}
