package io.belay.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.sbe.client.AppendDecoder;
import io.belay.sbe.journal.CycleHeaderDecoder;
import io.belay.sbe.wal.ReplicaStateDecoder;
import io.belay.sbe.wal.SnapshotResponseDecoder;
import io.belay.sbe.wal.WalFrameAckDecoder;
import io.belay.sbe.wal.WalFrameDecoder;
import org.junit.jupiter.api.Test;

class LayoutTest
{
    private static final int TEMPLATE_ID_MAX = 65_534; // 65535 is SBE's null value, but the generator accepts even more.

    private static final Map<String, Integer> OPCODES = Map.ofEntries(
        Map.entry("wal/WalFrame", 0xA020),
        Map.entry("wal/WalFrameAck", 0xA021),
        Map.entry("wal/SnapshotRequest", 0xA022),
        Map.entry("wal/SnapshotResponse", 0xA023),
        Map.entry("wal/EpochStart", 0xA024),
        Map.entry("wal/EpochEstablished", 0xA025),
        Map.entry("wal/Superseded", 0xA026),
        Map.entry("wal/SnapshotMark", 0xA027),
        Map.entry("wal/CeilingLease", 0xA028),
        Map.entry("wal/ClientSession", 0xA029),
        Map.entry("wal/HistoryBase", 0xA02A),
        Map.entry("wal/MarketOpen", 0xA030),
        Map.entry("wal/ReplicaState", 0xA031),
        Map.entry("wal/Match", 0xA032),
        Map.entry("wal/Pass", 0xA035),
        Map.entry("wal/TailRequest", 0xA036),
        Map.entry("wal/HandoverAnswer", 0xA037),
        Map.entry("wal/HandoverRequest", 0xA038),
        Map.entry("wal/OwnerHello", 0xA039),
        Map.entry("wal/HoldingRequest", 0xA03A),
        Map.entry("wal/Holding", 0xA03B),
        Map.entry("wal/WalFrameHeld", 0xA03C),
        Map.entry("wal/WalBatch", 0xA03D),
        Map.entry("wal/FeatureHeartbeat", 0xA03E),
        Map.entry("lease/ReadLeaseRequest", 0xA0D0),
        Map.entry("lease/ReadLeaseGrant", 0xA0D1),
        Map.entry("lease/ClockReport", 0xA0D2),
        Map.entry("lease/ForcedEpochNotice", 0xA0D3),
        Map.entry("lease/MarketListUpdate", 0xA0D4),
        Map.entry("lease/MarketUseRequest", 0xA0D5),
        Map.entry("lease/MarketUseResponse", 0xA0D6),
        Map.entry("repair/EntryBundle", 0xA03F),
        Map.entry("repair/RepairRequest", 0xA0D8),
        Map.entry("repair/RepairResponse", 0xA0D9),
        Map.entry("repair/FollowerStatus", 0xA0DA),
        Map.entry("repair/FollowerResponse", 0xA0DB),
        Map.entry("repair/FollowerEntries", 0xA0DC),
        Map.entry("runner/RunnerTerm", 0xA0E0),
        Map.entry("runner/RunnerTick", 0xA0E1),
        Map.entry("runner/RunnerOpen", 0xA0E2),
        Map.entry("runner/RunnerClose", 0xA0E3),
        Map.entry("runner/RunnerCommand", 0xA0E4),
        Map.entry("runner/RunnerSnapshot", 0xA0E5),
        Map.entry("runner/RunnerHello", 0xA0E8),
        Map.entry("runner/RunnerStatus", 0xA0E9),
        Map.entry("runner/RunnerReply", 0xA0EA),
        Map.entry("runner/RunnerReplica", 0xA0EB),
        Map.entry("runner/RunnerTimedTick", 0xA0E6),
        Map.entry("runner/RunnerSnapshotRequest", 0xA0E7),
        Map.entry("runner/RunnerSessionOpen", 0xA0EC),
        Map.entry("runner/RunnerSessionCommand", 0xA0ED),
        Map.entry("runner/RunnerConfirm", 0xA0EE),
        Map.entry("runner/RunnerTimeout", 0xA0EF),
        Map.entry("runner/RunnerSessionHello", 0xA0F0),
        Map.entry("runner/RunnerSessionStatus", 0xA0F1),
        Map.entry("runner/RunnerOrderedReply", 0xA0F2),
        Map.entry("runner/RunnerMessage", 0xA0F3),
        Map.entry("runner/RunnerQuery", 0xA0F4),
        Map.entry("runner/RunnerAnswer", 0xA0F5),
        Map.entry("runner/RunnerReadiness", 0xA0F6),
        Map.entry("wal/Heartbeat", 0xA033),
        Map.entry("wal/ReplicaHeartbeat", 0xA034),
        Map.entry("journal/CycleHeader", 0xA040),
        Map.entry("journal/CycleSummary", 0xA041),
        Map.entry("journal/ClientWindows", 0xA042),
        Map.entry("journal/MarketClients", 0xA043),
        Map.entry("journal/SnapshotHead", 0xA044),
        Map.entry("client/OpenSession", 0xA050),
        Map.entry("client/SessionOpened", 0xA051),
        Map.entry("client/OpenMarket", 0xA052),
        Map.entry("client/MarketOpened", 0xA053),
        Map.entry("client/Append", 0xA054),
        Map.entry("client/Outcome", 0xA055),
        Map.entry("client/CloseSession", 0xA056),
        Map.entry("client/SessionClosed", 0xA057),
        Map.entry("client/CommandRequest", 0xA058),
        Map.entry("client/CommandAnswer", 0xA059),
        Map.entry("client/SnapshotPut", 0xA05A),
        Map.entry("client/SnapshotPutAnswer", 0xA05B),
        Map.entry("client/OpenRemoteSession", 0xA05C),
        Map.entry("client/HeldRequest", 0xA05D),
        Map.entry("client/Held", 0xA05E),
        Map.entry("client/AppendBatch", 0xA0A0),
        Map.entry("client/OutcomeRange", 0xA0A1),
        Map.entry("client/SessionFeatures", 0xA0A2),
        Map.entry("reader/ReadRequest", 0xA060),
        Map.entry("reader/ReadStart", 0xA061),
        Map.entry("reader/ReadEnd", 0xA062),
        Map.entry("reader/ReadAlive", 0xA063),
        Map.entry("reader/ReadPlaces", 0xA064),
        Map.entry("reader/ReadFeatures", 0xA065),
        Map.entry("reader/ReadLagRequest", 0xA066),
        Map.entry("reader/ReadLag", 0xA067),
        Map.entry("reader/ReadSnapshotRequest", 0xA068),
        Map.entry("reader/ReadSnapshotStart", 0xA069),
        Map.entry("reader/ReadSnapshotChunk", 0xA06A),
        Map.entry("reader/ReadMarketChange", 0xA06B),
        Map.entry("files/PullRequest", 0xA070),
        Map.entry("files/PullResponse", 0xA071),
        Map.entry("files/FileAnnouncement", 0xA072),
        Map.entry("files/SegmentHead", 0xA073),
        Map.entry("group/RightRequest", 0xA080),
        Map.entry("group/RightAnswer", 0xA081),
        Map.entry("group/MemberApplied", 0xA082),
        Map.entry("group/Mark", 0xA083),
        Map.entry("group/GroupState", 0xA084),
        Map.entry("group/FileReport", 0xA085),
        Map.entry("group/FileAnswer", 0xA086),
        Map.entry("group/StateRequest", 0xA087),
        Map.entry("group/GroupFiles", 0xA088),
        Map.entry("group/NodeRemoval", 0xA089),
        Map.entry("group/NodeRemoved", 0xA08A),
        Map.entry("group/StatePart", 0xA08B),
        Map.entry("group/StateSecrets", 0xA08C),
        Map.entry("group/MarketRemoval", 0xA08D),
        Map.entry("group/MarketRemoved", 0xA08E),
        Map.entry("kv/KvCommand", 0xA090),
        Map.entry("kv/KvUpkeep", 0xA091),
        Map.entry("kv/KvAnswer", 0xA092),
        Map.entry("kv/KvHello", 0xA093),
        Map.entry("kv/KvStatus", 0xA094),
        Map.entry("kv/KvRead", 0xA095),
        Map.entry("kv/KvPage", 0xA096),
        Map.entry("kv/KvState", 0xA097),
        Map.entry("kv/KvBundle", 0xA098),
        Map.entry("kv/KvFormat", 0xA099),
        Map.entry("kv/KvTransaction", 0xA09A),
        Map.entry("kv/KvPin", 0xA09B),
        Map.entry("kv/KvTime", 0xA09C),
        Map.entry("kv/KvResult", 0xA09D),
        Map.entry("kv/KvReplicaInfo", 0xA09E),
        Map.entry("kv/KvWatch", 0xA09F),
        Map.entry("kv/KvStateExtension", 0xA0B0),
        Map.entry("kv/KvStatisticsRequest", 0xA0B1),
        Map.entry("kv/KvStatistics", 0xA0B2),
        Map.entry("kv/KvPrepare", 0xA0B3),
        Map.entry("kv/KvCommit", 0xA0B4),
        Map.entry("kv/KvAbort", 0xA0B5),
        Map.entry("kv/KvResolve", 0xA0B6),
        Map.entry("kv/KvForget", 0xA0B7),
        Map.entry("kv/KvAdvance", 0xA0B8),
        Map.entry("kv/KvRangeStep", 0xA0B9),
        Map.entry("kv/KvImport", 0xA0BA),
        Map.entry("kv/KvMap", 0xA0BB),
        Map.entry("kv/KvShardRequest", 0xA0BC),
        Map.entry("kv/KvRefusal", 0xA0BD),
        Map.entry("kv/KvShardInfo", 0xA0BE),
        Map.entry("kv/KvAddressedCommand", 0xA0BF));

    @Test
    void shouldUseEachOpcodeOnceOverAllSchemas()
    {
        final Map<Integer, String> byTemplateId = new TreeMap<>();
        final Map<String, Integer> byName = new TreeMap<>();

        for (final Class<?> encoder : GeneratedCodecs.messages("Encoder"))
        {
            final int templateId = GeneratedCodecs.constant(encoder, "TEMPLATE_ID");
            final String name = GeneratedCodecs.messageName(encoder);

            assertTrue(templateId > 0 && templateId <= TEMPLATE_ID_MAX, name + " has template id " + templateId);
            assertNull(byTemplateId.put(templateId, name), () -> name + " shares template id " + templateId);
            byName.put(name, templateId);
        }

        assertEquals(new TreeMap<>(OPCODES), byName);
    }

    @Test
    void shouldUseSameFieldOffsetsInAllResponses()
    {
        final List<Integer> expected = List.of(0, 1, 9, 17, 25, 33, 41);

        assertEquals(expected, List.of(
            WalFrameAckDecoder.codeEncodingOffset(), WalFrameAckDecoder.marketIdEncodingOffset(),
            WalFrameAckDecoder.epochEncodingOffset(), WalFrameAckDecoder.positionEncodingOffset(),
            WalFrameAckDecoder.txidEncodingOffset(), WalFrameAckDecoder.journalIdEncodingOffset(),
            WalFrameAckDecoder.sessionEncodingOffset()));
        assertEquals(expected, List.of(
            ReplicaStateDecoder.codeEncodingOffset(), ReplicaStateDecoder.marketIdEncodingOffset(),
            ReplicaStateDecoder.epochEncodingOffset(), ReplicaStateDecoder.positionEncodingOffset(),
            ReplicaStateDecoder.txidEncodingOffset(), ReplicaStateDecoder.journalIdEncodingOffset(),
            ReplicaStateDecoder.sessionEncodingOffset()));
        assertEquals(expected, List.of(
            SnapshotResponseDecoder.codeEncodingOffset(), SnapshotResponseDecoder.marketIdEncodingOffset(),
            SnapshotResponseDecoder.epochEncodingOffset(), SnapshotResponseDecoder.positionEncodingOffset(),
            SnapshotResponseDecoder.txidEncodingOffset(), SnapshotResponseDecoder.journalIdEncodingOffset(),
            SnapshotResponseDecoder.sessionEncodingOffset()));
    }

    @Test
    void shouldStoreSnapshotChunkChecksumAtSameOffsetAsEntryChecksum()
    {
        assertEquals(Entry.CRC_OFFSET, Entry.HEADER_LENGTH + SnapshotResponseDecoder.crc32cEncodingOffset());
    }

    @Test
    void shouldKeepTxidsInSixtyFourBits()
    {
        assertEquals(Long.BYTES, WalFrameDecoder.txidEncodingLength());
        assertEquals(Long.BYTES, WalFrameDecoder.committedTxidEncodingLength());
        assertEquals(Long.BYTES, WalFrameAckDecoder.txidEncodingLength());
    }

    @Test
    void shouldUseDistinctSchemaIds()
    {
        assertEquals(List.of(1, 2, 3),
            List.of(WalFrameDecoder.SCHEMA_ID, CycleHeaderDecoder.SCHEMA_ID, AppendDecoder.SCHEMA_ID));
    }
}
