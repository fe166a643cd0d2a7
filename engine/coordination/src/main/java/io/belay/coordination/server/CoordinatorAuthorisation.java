package io.belay.coordination.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Set;

import io.aeron.archive.codecs.ArchiveIdRequestDecoder;
import io.aeron.archive.codecs.BoundedReplayRequestDecoder;
import io.aeron.archive.codecs.KeepAliveRequestDecoder;
import io.aeron.archive.codecs.ListRecordingRequestDecoder;
import io.aeron.archive.codecs.RecordingPositionRequestDecoder;
import io.aeron.archive.codecs.ReplayRequestDecoder;
import io.aeron.archive.codecs.StartPositionRequestDecoder;
import io.aeron.archive.codecs.StopPositionRequestDecoder;
import io.aeron.archive.codecs.StopReplayRequestDecoder;
import io.aeron.cluster.codecs.AdminRequestDecoder;
import io.aeron.cluster.codecs.AdminRequestType;
import io.aeron.cluster.codecs.BackupQueryDecoder;
import io.aeron.security.Authenticator;
import io.aeron.security.AuthorisationService;
import io.aeron.security.CredentialsSupplier;
import io.aeron.security.SimpleAuthenticator;
import org.agrona.collections.ArrayUtil;

/**
 * Defines the requests that a coordinator's consensus module and archive accept. All others are rejected.
 * <p>
 * For compatibility with released versions, nodes, tools and other coordinators present no credentials: the link's shared secret
 * authenticates them. They may read the archive, but only the local coordinator may modify it. The local coordinator presents a
 * random token that never leaves its media driver.
 */
final class CoordinatorAuthorisation implements CredentialsSupplier
{
    /** The leader requests snapshots through a client session, and a coordinator that rejoins sends a backup query. */
    static final AuthorisationService CONSENSUS = (protocolId, actionId, type, principal) ->
        AdminRequestDecoder.SCHEMA_ID == protocolId && (BackupQueryDecoder.TEMPLATE_ID == actionId ||
            (AdminRequestDecoder.TEMPLATE_ID == actionId && AdminRequestType.SNAPSHOT == type));

    private static final byte[] SELF = "self".getBytes(US_ASCII);
    private static final byte[] PEER = "peer".getBytes(US_ASCII);
    private static final int TOKEN_BYTES = 16;

    /** The requests that another coordinator needs to copy the log and the snapshots. */
    private static final Set<Integer> ARCHIVE_READS = Set.of(
        ArchiveIdRequestDecoder.TEMPLATE_ID, KeepAliveRequestDecoder.TEMPLATE_ID, ListRecordingRequestDecoder.TEMPLATE_ID,
        StartPositionRequestDecoder.TEMPLATE_ID, RecordingPositionRequestDecoder.TEMPLATE_ID,
        StopPositionRequestDecoder.TEMPLATE_ID, ReplayRequestDecoder.TEMPLATE_ID, BoundedReplayRequestDecoder.TEMPLATE_ID,
        StopReplayRequestDecoder.TEMPLATE_ID);

    static final AuthorisationService ARCHIVE =
        (protocolId, actionId, type, principal) -> Arrays.equals(SELF, principal) || ARCHIVE_READS.contains(actionId);

    private final byte[] token = new byte[TOKEN_BYTES];

    CoordinatorAuthorisation()
    {
        new SecureRandom().nextBytes(token);
    }

    Authenticator archiveAuthenticator()
    {
        return new SimpleAuthenticator.Builder().principal(SELF, token).principal(PEER, ArrayUtil.EMPTY_BYTE_ARRAY).newInstance();
    }

    @Override
    public byte[] encodedCredentials()
    {
        return token.clone();
    }

    @Override
    public byte[] onChallenge(final byte[] challenge)
    {
        return ArrayUtil.EMPTY_BYTE_ARRAY; // The authenticator sends no challenge.
    }
}
