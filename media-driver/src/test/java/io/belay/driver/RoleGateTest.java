package io.belay.driver;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.belay.driver.seal.DatagramEncryptor;
import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Role;
import io.belay.driver.seal.Secret;
import io.belay.transport.internal.SenderNames;
import io.belay.transport.internal.SessionIds;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which frames a driver accepts, and which secret it answers with. {@code RolesTest} of the node tries the real ports. */
class RoleGateTest
{
    private static final Secret NODE = secret("node", null, "");
    private static final Secret RISK = secret("risk", Role.READ, "risk");
    private static final Secret NEXT_RISK = secret("next", Role.READ, "risk");
    private static final Secret AUDIT = secret("audit", Role.READ, "audit");
    private static final int WAL = 1001;
    private static final int APPENDS = 1005;
    private static final int READS = 1101;
    private static final int FRAMES = 1102;
    private static final int REQUEST_SESSION = 7;
    private static final int REPLY_SESSION = 8;
    private static final long TIMEOUT_NS = 1_000;
    private static final String DROPPED = "dropped";

    private Keyring keyring = keyring(NODE, RISK, NEXT_RISK, AUDIT);
    private long nowNs;
    private final DatagramEncryptor datagramEncryptor = new DatagramEncryptor(() -> keyring, () -> 0);
    private int refusalCount;
    @TempDir
    private Path directory;
    private RoleGate gate;
    private RoleGate.Publications publications;

    @BeforeEach
    void createGate()
    {
        gate =
            new RoleGate(() -> keyring, new RequestSessions(() -> nowNs, TIMEOUT_NS, directory), (secret, id) -> refusalCount++);
        publications = gate.new Publications();
    }

    private static Secret secret(final String text, final Role role, final String name)
    {
        return new Secret(text.getBytes(US_ASCII), "", role, name);
    }

    private static Keyring keyring(final Secret... secrets)
    {
        return new Keyring(List.of(secrets), true, false);
    }

    private static ByteBuffer setup(final int sessionId, final int streamId, final int initialTermId)
    {
        final ByteBuffer frame = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
        new SetupFlyweight(frame).sessionId(sessionId).streamId(streamId).initialTermId(initialTermId)
            .headerType(HeaderFlyweight.HDR_TYPE_SETUP);

        return frame;
    }

    private static ByteBuffer data(final int sessionId, final int streamId)
    {
        final ByteBuffer frame = ByteBuffer.allocate(DataHeaderFlyweight.HEADER_LENGTH);
        new DataHeaderFlyweight(frame).sessionId(sessionId).streamId(streamId).headerType(HeaderFlyweight.HDR_TYPE_DATA);

        return frame;
    }

    private static ByteBuffer status(final int sessionId, final int streamId)
    {
        final ByteBuffer frame = ByteBuffer.allocate(StatusMessageFlyweight.HEADER_LENGTH);
        new StatusMessageFlyweight(frame).sessionId(sessionId).streamId(streamId).headerType(HeaderFlyweight.HDR_TYPE_SM);

        return frame;
    }

    private boolean admits(final Secret secret, final int sessionId, final int streamId)
    {
        return gate.admits(secret, new UnsafeBuffer(data(sessionId, streamId)), DataHeaderFlyweight.HEADER_LENGTH, true);
    }

    private boolean admitsFeedback(final Secret secret, final int sessionId, final int streamId)
    {
        return publications.admitsFeedback(
            secret, new UnsafeBuffer(status(sessionId, streamId)), StatusMessageFlyweight.HEADER_LENGTH);
    }

    /** Returns the id in the header of a datagram. */
    private static String idOf(final ByteBuffer datagram)
    {
        return null == datagram ? DROPPED : Secret.nameOf(new UnsafeBuffer(datagram).getInt(4, LITTLE_ENDIAN) >>> Byte.SIZE);
    }

    private void assertRepliesWith(final Secret secret)
    {
        final String expected = null == secret ? DROPPED : Secret.nameOf(secret.id());

        assertEquals(expected, idOf(publications.encrypt(data(REPLY_SESSION, FRAMES), datagramEncryptor)));
        assertEquals(expected, idOf(gate.encryptFeedback(status(REQUEST_SESSION, READS), datagramEncryptor)));
    }

    private void openSession(final Secret secret)
    {
        assertTrue(admits(secret, REQUEST_SESSION, READS));
        publications.encrypt(setup(REPLY_SESSION, FRAMES, REQUEST_SESSION), datagramEncryptor);
    }

    @Test
    void shouldRefuseAClientOnAnyOtherStreamAndInATruncatedFrame()
    {
        for (final int streamId : new int[]{WAL, APPENDS, FRAMES, 0, -1, 0x4000_0001, 0x6000_0001, 0xA000_0001})
        {
            assertFalse(admits(RISK, streamId, streamId), "stream " + streamId);
            assertTrue(admits(NODE, streamId, streamId), "stream " + streamId);
        }

        assertFalse(gate.admits(RISK, new UnsafeBuffer(data(REQUEST_SESSION, READS)), 19, true));
    }

    @Test
    void shouldRejectOtherSendersInASession()
    {
        openSession(RISK);

        assertFalse(admits(AUDIT, REQUEST_SESSION, READS));
        assertFalse(admitsFeedback(AUDIT, REPLY_SESSION, FRAMES));
        assertTrue(admitsFeedback(RISK, REPLY_SESSION, FRAMES));
        assertRepliesWith(RISK);
    }

    @Test
    void shouldNotBlameAClientForAcknowledgingAStreamThatWasClosed()
    {
        openSession(RISK);
        publications.onRemoved(REPLY_SESSION, FRAMES);

        assertFalse(admitsFeedback(RISK, REPLY_SESSION, FRAMES));
        assertEquals(0, refusalCount);
        assertFalse(admitsFeedback(RISK, REPLY_SESSION, WAL));
        assertEquals(1, refusalCount);
    }

    @Test
    void shouldKeepAClientOutOfTheSessionsOfANode()
    {
        openSession(NODE);

        assertFalse(admits(RISK, REQUEST_SESSION, READS));
        assertFalse(admitsFeedback(RISK, REPLY_SESSION, FRAMES));
        assertRepliesWith(NODE);
    }

    @Test
    void shouldNeverEncryptReplicationForAClient()
    {
        assertTrue(admits(RISK, REQUEST_SESSION, READS));

        assertEquals(NODE.toString(), idOf(publications.encrypt(setup(REPLY_SESSION, WAL, REQUEST_SESSION), datagramEncryptor)));
        assertFalse(admitsFeedback(RISK, REPLY_SESSION, WAL));
    }

    /** As on a node that was given a client's file by mistake. */
    @Test
    void shouldSendOnlyRequestsAndAcceptOnlyRepliesWhenItsOwnSecretIsAClients()
    {
        keyring = keyring(RISK);

        assertEquals(DROPPED, idOf(publications.encrypt(data(1, WAL), datagramEncryptor)));
        assertEquals(DROPPED, idOf(publications.encrypt(data(1, APPENDS), datagramEncryptor)));
        assertEquals(Secret.nameOf(RISK.id()), idOf(publications.encrypt(data(1, READS), datagramEncryptor)));
        assertFalse(admits(RISK, 2, WAL));
        assertTrue(admits(RISK, 2, FRAMES));
        assertTrue(admitsFeedback(RISK, 1, READS));
    }

    @Test
    void shouldSendNothingMoreToARevokedClient()
    {
        openSession(RISK);
        keyring = keyring(NODE, AUDIT);

        assertRepliesWith(null);
    }

    @Test
    void shouldApplyAChangedRoleToAnOpenSession()
    {
        assertTrue(admits(secret("risk", Role.APPEND, "risk"), REQUEST_SESSION, APPENDS));

        assertFalse(admits(RISK, REQUEST_SESSION, APPENDS));
    }

    @Test
    void shouldLimitSessionsPerClientUntilTheyTimeOut()
    {
        for (int id = 0; id < RequestSessions.SESSIONS_PER_CLIENT_MAX; id++)
        {
            assertTrue(admits(RISK, id, READS));
        }

        assertFalse(admits(RISK, -1, READS));
        assertTrue(admits(AUDIT, -2, READS));
        nowNs += TIMEOUT_NS - 1;
        assertTrue(admits(RISK, 0, READS));
        nowNs++;
        assertTrue(admits(RISK, -1, READS));
        assertFalse(admits(AUDIT, 0, READS), "this one was not silent");
    }

    @Test
    void shouldFollowAClientThatReplacesItsSecret()
    {
        openSession(RISK);
        assertTrue(admits(NEXT_RISK, REQUEST_SESSION, READS));
        keyring = keyring(NODE, NEXT_RISK);

        assertRepliesWith(NEXT_RISK);
        assertTrue(admitsFeedback(NEXT_RISK, REPLY_SESSION, FRAMES));
    }

    @Test
    void shouldKeepTheSessionWhenASecretWithoutARoleGetsOne()
    {
        openSession(secret("risk", null, ""));

        assertTrue(admits(RISK, REQUEST_SESSION, READS));
        assertRepliesWith(RISK);
    }

    @Test
    void shouldFollowASessionAndItsSecretThroughAnyNumberOfPublications()
    {
        openSession(RISK);
        int requests = REQUEST_SESSION;
        for (int i = 0; i <= RequestSessions.SESSIONS_PER_CLIENT_MAX; i++)
        {
            nowNs += TIMEOUT_NS / 2;
            requests = SessionIds.next(requests);
            assertTrue(admits(RISK, requests, READS));
        }
        final int replies = SessionIds.next(REPLY_SESSION);
        publications.encrypt(setup(replies, FRAMES, REQUEST_SESSION), datagramEncryptor);
        publications.onRemoved(REPLY_SESSION, FRAMES);

        assertTrue(admits(NEXT_RISK, requests, READS));
        assertTrue(admits(AUDIT, SessionIds.next(requests), READS), "another holder gets a session of its own");

        assertEquals(Secret.nameOf(NEXT_RISK.id()), idOf(publications.encrypt(data(replies, FRAMES), datagramEncryptor)));
    }

    private static Secret limited(final String markets)
    {
        return new Secret("risk".getBytes(US_ASCII), "", Role.READ, "risk", markets);
    }

    @Test
    void shouldRefuseALimitedSecretAtAServerThatWouldNotEnforceTheLimit()
    {
        final UnsafeBuffer frame = new UnsafeBuffer(data(REQUEST_SESSION, READS));

        assertFalse(gate.admits(limited("fx/*"), frame, frame.capacity(), false));
        assertTrue(gate.admits(RISK, frame, frame.capacity(), false));
    }

    @Test
    void shouldInterruptASessionWhoseMarketsChangeUntilItsServerHasLostIt()
    {
        final SenderNames names = new SenderNames(directory);
        openSession(RISK);
        assertEquals(new SenderNames.Sender("risk", ""), names.read(REQUEST_SESSION));

        final Secret limited = limited("fx/*");
        keyring = keyring(NODE, limited);
        assertRepliesWith(null);
        nowNs += TIMEOUT_NS - 1;
        assertFalse(admits(limited, REQUEST_SESSION, READS));
        assertFalse(admits(limited, SessionIds.next(REQUEST_SESSION), READS), "the stream's next publication");

        nowNs++;
        assertTrue(admits(limited, REQUEST_SESSION, READS));
        assertEquals(new SenderNames.Sender("risk", "fx/*"), names.read(REQUEST_SESSION));
        assertEquals(DROPPED, idOf(publications.encrypt(data(REPLY_SESSION, FRAMES), datagramEncryptor)), "the old replies");

        keyring = keyring(NODE, limited("fx/*"));
        assertTrue(admits(limited("fx/*"), REQUEST_SESSION, READS), "a reload without a change");
    }
}
