package io.belay.driver;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumMap;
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
import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Opener;
import io.belay.driver.seal.Refusal;
import io.belay.driver.seal.Role;
import io.belay.driver.seal.Sealer;
import io.belay.driver.seal.Secret;
import io.belay.support.thread.Daemons;
import io.belay.transport.AcceptedSecrets;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The secrets that a driver uses now. A thread reads their file again and again, since no file system tells of all changes: not
 * of links that are swapped, nor of what another machine writes. A file that is bad changes nothing.
 * <p>
 * It may outlive a driver and serve the next one.
 */
public final class Link implements AutoCloseable
{
    private static final long LOOK_INTERVAL_MS = 500;
    private static final int WARM_UP_DATAGRAMS = 12_000;
    private static final int WARM_UP_BYTES = 1_024;

    private final SecretFile file;
    private final AtomicLongArray refused = new AtomicLongArray(Refusal.values().length);
    private final List<Sealer> sealers = new CopyOnWriteArrayList<>();
    private final List<Opener> openers = new CopyOnWriteArrayList<>();
    /** Each secret is reported once after each reading of the file. */
    private final Map<Secret, Integer> forbiddenStreams = new ConcurrentHashMap<>();
    private final Set<Secret> reportedSecrets = new HashSet<>();
    private final Map<LinkCounters.Kind, AtomicCounter> counters = new EnumMap<>(LinkCounters.Kind.class);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Keyring keyring;
    private volatile boolean isFileRefused;
    private volatile Consumer<String> changes = Link::print;
    private volatile Consumer<String> refusals = Link::print;
    private volatile List<String> warnings;
    private Path driverDirectory;
    private AcceptedSecrets published;
    private Reading used;
    private Reading last;

    /** The text of the file, or why there is none. */
    private record Reading(String text, String refusal)
    {
    }

    Link(final LinkConfig config)
    {
        file = new SecretFile(config);
        used = new Reading(file.text(), null);
        last = used;
        keyring = file.parse(used.text);
        warnings = file.warnings(used.text);
        exercise(1); // Loading the cipher takes a tenth of a second, in which a driver would serve nobody.
    }

    /**
     * Reads the secret file, and watches it from now on.
     *
     * @param config of the links.
     * @return null where there is no secret file.
     * @throws DriverRefusedException when the file is bad, or is needed and not named.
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
     * For a driver that is to carry appends; takes a quarter of a second. Only compiled code uses the processor's instructions
     * for AES: else the first thousand full datagrams would take 300 µs each, in place of 10.
     */
    public void warmUp()
    {
        exercise(WARM_UP_DATAGRAMS);
    }

    private static void exercise(final int count)
    {
        final Keyring any = new Keyring(List.of(new Secret(new byte[1], "")), true, false);
        final Sealer sealer = new Sealer(() -> any, SystemEpochClock.INSTANCE);
        final Opener.Socket socket =
            new Opener(() -> any, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE, (refusal) -> {}).newSocket();
        final ByteBuffer frame = ByteBuffer.allocate(WARM_UP_BYTES);
        final UnsafeBuffer received = new UnsafeBuffer();
        for (int i = 0; i < count; i++)
        {
            final ByteBuffer datagram = sealer.seal(frame.limit(i % WARM_UP_BYTES));
            received.wrap(datagram);
            socket.open(received, datagram.remaining(), null);
        }
    }

    /**
     * Says who is told, in place of standard error.
     *
     * @param ofChanges  that the file has changed, or is bad.
     * @param ofRefusals that datagrams keep being refused, and that this is over.
     */
    public void reportTo(final Consumer<String> ofChanges, final Consumer<String> ofRefusals)
    {
        changes = ofChanges;
        refusals = ofRefusals;
    }

    private static void print(final String text)
    {
        System.err.println("belay: " + text);
    }

    /** What is used now. */
    public Keyring keyring()
    {
        return keyring;
    }

    /** Returns what is unsafe about the secrets in use, one sentence for each problem. */
    public List<String> warnings()
    {
        return warnings;
    }

    Sealer newSealer()
    {
        final Sealer sealer = new Sealer(this::keyring, SystemEpochClock.INSTANCE);
        sealers.add(sealer);

        return sealer;
    }

    Opener newOpener()
    {
        final Opener opener = new Opener(this::keyring, SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE, this::count);
        openers.add(opener);

        return opener;
    }

    @SuppressWarnings("EnumOrdinal") // It never leaves this class.
    private void count(final Refusal refusal)
    {
        refused.incrementAndGet(refusal.ordinal());
    }

    /** Called on the driver's threads, which must not wait for a log. */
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
                changes.accept("secret " + secret + " was refused on stream " + streamId + ": " +
                    ClientStreams.whyRefused(secret.role(), streamId) + ". The roles are in " + file);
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
        final RefusalWatch watch = new RefusalWatch(true, this::refused, new RefusalWatch.Listener()
        {
            @Override
            public void onTrouble(final String trouble)
            {
                refusals.accept(trouble);
            }

            @Override
            public void onEnd(final String trouble, final String text)
            {
                refusals.accept(text);
            }
        });
        for (long ms = LOOK_INTERVAL_MS; !closed.await(LOOK_INTERVAL_MS, TimeUnit.MILLISECONDS); ms += LOOK_INTERVAL_MS)
        {
            look();
            if (0 == ms % TimeUnit.SECONDS.toMillis(1))
            {
                watch.look();
            }
        }
    }

    /** What two looks in a row find is no file that is just being written. */
    void look()
    {
        final Reading now = read();
        if (now.equals(last) && !now.equals(used))
        {
            used = now;
            use(now);
        }

        last = now;
        reportForbidden();
        show();
        publish();
    }

    private Reading read()
    {
        try
        {
            return new Reading(file.text(), null);
        }
        catch (final DriverRefusedException ex)
        {
            return new Reading(null, ex.getMessage());
        }
    }

    private void use(final Reading reading)
    {
        String refusal = reading.refusal;
        try
        {
            keyring = null == refusal ? file.parse(reading.text) : keyring;
        }
        catch (final DriverRefusedException ex)
        {
            refusal = ex.getMessage();
        }

        isFileRefused = null != refusal;
        changes.accept(isFileRefused ? refusal + ". Until then the media driver goes on as before: it " + keyring :
            file + " was read again: the media driver " + keyring);
        if (!isFileRefused)
        {
            forbiddenStreams.clear();
            reportedSecrets.clear();
            warnings = file.warnings(reading.text);
            warnings.forEach((warning) -> changes.accept("WARNING " + warning));
        }
    }

    /** Keeps the ids of the secrets in a driver's directory from now on. */
    synchronized void publishIn(final Path directory)
    {
        driverDirectory = directory;
        published = null;
        publish();
    }

    private synchronized void publish()
    {
        final Keyring present = keyring;
        final AcceptedSecrets accepted = new AcceptedSecrets(Secret.nameOf(present.sealingId()),
            Stream.concat(
                present.secrets().stream().map((secret) -> entryOf(secret.id(), secret.role(), secret.name())),
                Stream.of(entryOf(Secret.PLAIN, Role.NODE, "")).filter((plain) -> present.takesPlain())).toList(),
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

    /** Shows it all by counters of one driver, which is closed after this. */
    synchronized void showBy(final CounterProvider provider)
    {
        for (final LinkCounters.Kind kind : LinkCounters.Kind.values())
        {
            counters.put(kind, kind.allocate(provider));
        }

        show();
    }

    private synchronized void show()
    {
        if (!counters.isEmpty())
        {
            counters.get(LinkCounters.Kind.SEALING_ID).set(keyring.sealingId());
            counters.get(LinkCounters.Kind.SECRETS).set(keyring.secrets().size());
            counters.get(LinkCounters.Kind.TAKES_PLAIN).set(keyring.takesPlain() ? 1 : 0);
            counters.get(LinkCounters.Kind.FILE_REFUSED).set(isFileRefused ? 1 : 0);
            counters.get(LinkCounters.Kind.SEALED).set(sealers.stream().mapToLong(Sealer::count).sum());
            counters.get(LinkCounters.Kind.REKEYS).set(sealers.stream().mapToLong(Sealer::rekeyCount).sum());
            counters.get(LinkCounters.Kind.FAILED_AUTHENTICATIONS).set(openers.stream().mapToLong(Opener::failureCount).sum());
            for (final Refusal refusal : Refusal.values())
            {
                counters.get(LinkCounters.Kind.of(refusal)).set(refused(refusal));
            }
        }
    }

    /** Does not wait for the thread, whose disk may hang. */
    @Override
    public synchronized void close()
    {
        driverDirectory = null;
        counters.clear();
        sealers.clear();
        openers.clear();
        closed.countDown();
    }
}
