<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages between nodes, and the entries stored in journals. The template id is the opcode. Entries (0xA020 and 0xA024 to
     0xA02A) share a prefix: market id, epoch, position, txid, committed txid, HLC timestamp, two 64-bit words and CRC32C.

     The description attributes are part of this schema's intermediate representation, which is stored in the header of every
     cycle file. Keep them short: their length determines the offset of the first entry in new files. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.wal" id="1" version="0" semanticVersion="1.0"
                   description="Belay: replication messages and log entries" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16" minValue="0" maxValue="65534"/>
    </composite>
    <composite name="bytesEncoding">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="textEncoding">
      <type name="length" primitiveType="uint32" maxValue="65535"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <enum name="BooleanType" encodingType="uint8">
      <validValue name="F">0</validValue>
      <validValue name="T">1</validValue>
    </enum>
    <enum name="ResponseCode" encodingType="uint8">
      <validValue name="OK">0</validValue>
      <validValue name="BAD_FRAME">1</validValue>
      <validValue name="UNKNOWN_MARKET">2</validValue>
      <validValue name="SERVER_INTERNAL">3</validValue>
      <validValue name="NOT_STANDBY">4</validValue>
    </enum>
    <!-- Which node may run degraded, at W=1. -->
    <enum name="Alone" encodingType="uint8">
      <validValue name="NONE">0</validValue>
      <validValue name="OWNER">1</validValue>
      <validValue name="STANDBY">2</validValue>
      <validValue name="ARBITER">3</validValue>
    </enum>
    <enum name="StateReason" encodingType="uint8">
      <validValue name="ANSWER">0</validValue>
      <validValue name="GAP">1</validValue>
      <validValue name="NO_SESSION">2</validValue>
      <validValue name="DIVERGED">3</validValue>
      <validValue name="FENCED">4</validValue>
      <validValue name="ENTRY_LENGTH">5</validValue>
      <validValue name="OWNED">6</validValue>
      <validValue name="NOT_ELIGIBLE">7</validValue>
      <validValue name="FOREIGN">8</validValue>
    </enum>
    <enum name="Claim" encodingType="uint8">
      <validValue name="OWNS">0</validValue>
      <validValue name="TOKEN">1</validValue>
      <validValue name="HANDED">2</validValue>
      <validValue name="FORCED">3</validValue>
      <validValue name="GRANTED">4</validValue>
    </enum>
    <enum name="HandoverCode" encodingType="uint8">
      <validValue name="ACCEPTED">0</validValue>
      <validValue name="NOT_OWNER">1</validValue>
      <validValue name="NOT_IN_SYNC">2</validValue>
      <validValue name="UNKNOWN_MARKET">3</validValue>
      <validValue name="BUSY">4</validValue>
      <validValue name="NOT_ELIGIBLE">5</validValue>
    </enum>
    <type name="Sha256" primitiveType="uint8" length="32"/>
  </types>
  <!-- 0xA020 -->
  <sbe:message name="WalFrame" id="40992" description="One appended event, with the same bytes on the wire and in every journal">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="committedTxid" id="5" type="uint64"/>
    <field name="hlc" id="6" type="uint64"/>
    <field name="clientId" id="7" type="uint64"/>
    <field name="clientSequence" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32"/>
    <data name="bytes" id="20" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA021 -->
  <sbe:message name="WalFrameAck" id="40993" description="Replica to owner: acknowledges that all entries of the market up to position are fsynced">
    <field name="code" id="1" type="ResponseCode"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64"/>
    <field name="position" id="4" type="uint64"/>
    <field name="txid" id="5" type="uint64"/>
    <field name="journalId" id="6" type="uint64"/>
    <field name="session" id="7" type="uint64"/>
  </sbe:message>
  <!-- 0xA022 -->
  <sbe:message name="SnapshotRequest" id="40994" description="Requests the newest snapshot at or after a txid, or its next chunks">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="fromTxid" id="3" type="uint64"/>
    <field name="journalId" id="4" type="uint64"/>
    <field name="session" id="5" type="uint64" description="A new session restarts at chunkOffset; the same session advances the window"/>
    <field name="chunkOffset" id="6" type="uint64" description="Offset before which the requester has all bytes"/>
    <field name="chunkLengthMax" id="7" type="uint32"/>
    <field name="windowLength" id="8" type="uint32" description="Number of bytes that may be sent from chunkOffset"/>
    <field name="fromNodeId" id="9" type="uint16"/>
    <field name="toNodeId" id="10" type="uint16"/>
    <field name="sha256" id="11" type="Sha256" description="Header digest of the partial snapshot to resume; zeros: none"/>
  </sbe:message>
  <!-- 0xA023 -->
  <sbe:message name="SnapshotResponse" id="40995" description="One chunk of a snapshot; OK without bytes: no snapshot is needed">
    <field name="code" id="1" type="ResponseCode"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64"/>
    <field name="position" id="4" type="uint64"/>
    <field name="txid" id="5" type="uint64"/>
    <field name="journalId" id="6" type="uint64"/>
    <field name="session" id="7" type="uint64"/>
    <field name="chunkOffset" id="8" type="uint64"/>
    <field name="headLength" id="9" type="uint32"/>
    <field name="fromNodeId" id="10" type="uint16"/>
    <field name="framesRetired" id="11" type="BooleanType" description="Whether retention has deleted the requested frames"/>
    <field name="crc32c" id="12" type="uint32" description="Checksum, at the same offset as in an entry"/>
    <field name="toNodeId" id="13" type="uint16"/>
    <field name="totalLength" id="14" type="uint64" description="Length of the header and the application's data"/>
    <field name="sha256" id="15" type="Sha256" description="Digest of the header, which contains that of the data"/>
    <data name="bytes" id="20" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA024 -->
  <sbe:message name="EpochStart" id="40996" description="Control entry: starts an epoch; txid is the first that it may assign">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="committedTxid" id="5" type="uint64"/>
    <field name="hlc" id="6" type="uint64"/>
    <field name="ownerJournalId" id="7" type="uint64"/>
    <field name="standbyJournalId" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32"/>
    <field name="previousEpoch" id="10" type="uint64"/>
    <field name="ceiling" id="11" type="uint64" description="Upper bound of timestamps, in Unix milliseconds; 0: none"/>
    <field name="ownerNodeId" id="12" type="uint16"/>
    <field name="standbyNodeId" id="13" type="uint16"/>
    <field name="w" id="14" type="uint8"/>
    <field name="alone" id="15" type="Alone"/>
    <field name="lossAccepted" id="16" type="BooleanType"/>
    <field name="vouched" id="17" type="BooleanType" description="Whether an operator confirmed that the old standby's disk is wiped"/>
    <group name="chain" id="20" dimensionType="groupSizeEncoding">
      <field name="epoch" id="21" type="uint64"/>
      <field name="position" id="22" type="uint64"/>
      <field name="firstTxid" id="23" type="uint64"/>
      <field name="established" id="24" type="BooleanType"/>
    </group>
  </sbe:message>
  <!-- 0xA025 -->
  <sbe:message name="EpochEstablished" id="40997" description="Control entry: the EpochStart is fsynced on W replicas; txid is the last assigned">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="committedTxid" id="5" type="uint64"/>
    <field name="hlc" id="6" type="uint64"/>
    <field name="ownerJournalId" id="7" type="uint64"/>
    <field name="standbyJournalId" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32"/>
  </sbe:message>
  <!-- 0xA026 -->
  <sbe:message name="Superseded" id="40998" description="Local to one journal: logically truncates the market's log from position onward">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="committedTxid" id="5" type="uint64"/>
    <field name="hlc" id="6" type="uint64"/>
    <field name="lastPosition" id="7" type="uint64"/>
    <field name="lastTxid" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32"/>
  </sbe:message>
  <!-- 0xA027 -->
  <sbe:message name="SnapshotMark" id="40999" description="Control entry: the application has stored a snapshot; txid is the last assigned">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="committedTxid" id="5" type="uint64"/>
    <field name="hlc" id="6" type="uint64"/>
    <field name="snapshotTxid" id="7" type="uint64"/>
    <field name="bytesLength" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32"/>
    <field name="snapshotPosition" id="10" type="uint64"/>
    <field name="snapshotEpoch" id="11" type="uint64"/>
    <field name="sha256" id="12" type="Sha256"/>
  </sbe:message>
  <!-- 0xA028 -->
  <sbe:message name="CeilingLease" id="41000" description="Control entry: raises the upper bound of timestamps; txid is the last assigned">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="committedTxid" id="5" type="uint64"/>
    <field name="hlc" id="6" type="uint64"/>
    <field name="ceiling" id="7" type="uint64" description="Upper bound of timestamps, in Unix milliseconds"/>
    <field name="reserved" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32"/>
  </sbe:message>
  <!-- 0xA029 -->
  <sbe:message name="ClientSession" id="41001" description="Control entry: starts an incarnation of a client; txid is the last assigned">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="committedTxid" id="5" type="uint64"/>
    <field name="hlc" id="6" type="uint64"/>
    <field name="clientId" id="7" type="uint64"/>
    <field name="incarnation" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32"/>
  </sbe:message>
  <!-- 0xA02A -->
  <sbe:message name="HistoryBase" id="41002" description="Local to one journal: the market's log continues from a snapshot, after position">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="committedTxid" id="5" type="uint64"/>
    <field name="hlc" id="6" type="uint64"/>
    <field name="ceiling" id="7" type="uint64"/>
    <field name="reserved" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32"/>
    <data name="head" id="20" type="bytesEncoding" description="The snapshot's header, a SnapshotHead"/>
  </sbe:message>
  <!-- 0xA030 -->
  <sbe:message name="MarketOpen" id="41008" description="Owner to replica: opens a market's replication session, with the owner's epoch chain">
    <field name="session" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64"/>
    <field name="lastPosition" id="4" type="uint64"/>
    <field name="lastTxid" id="5" type="uint64"/>
    <field name="committedTxid" id="6" type="uint64"/>
    <field name="ownerJournalId" id="7" type="uint64"/>
    <field name="ownerInstance" id="8" type="uint64"/>
    <field name="ownerNodeId" id="9" type="uint16"/>
    <field name="replicaNodeId" id="10" type="uint16"/>
    <field name="entryLengthMax" id="11" type="uint32" description="Maximum length of the owner's entries"/>
    <field name="claim" id="12" type="Claim" description="Why the sender is the market's owner"/>
    <field name="originJournalId" id="13" type="uint64" description="Journal in which the sender's history started; 0: unknown"/>
    <group name="chain" id="20" dimensionType="groupSizeEncoding">
      <field name="epoch" id="21" type="uint64"/>
      <field name="position" id="22" type="uint64"/>
      <field name="firstTxid" id="23" type="uint64"/>
      <field name="ownerJournalId" id="25" type="uint64" description="Journal of the epoch's owner"/>
      <field name="established" id="24" type="BooleanType"/>
    </group>
  </sbe:message>
  <!-- 0xA031 -->
  <sbe:message name="ReplicaState" id="41009" description="Replica to owner: the status of its log; never an acknowledgement">
    <field name="code" id="1" type="ResponseCode"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64"/>
    <field name="position" id="4" type="uint64"/>
    <field name="txid" id="5" type="uint64"/>
    <field name="journalId" id="6" type="uint64"/>
    <field name="session" id="7" type="uint64"/>
    <field name="fenceEpoch" id="8" type="uint64"/>
    <field name="lastEpoch" id="9" type="uint64"/>
    <field name="durablePosition" id="10" type="uint64"/>
    <field name="durableTxid" id="11" type="uint64"/>
    <field name="durableEpoch" id="12" type="uint64"/>
    <field name="committedTxid" id="13" type="uint64"/>
    <field name="lastHlc" id="14" type="uint64"/>
    <field name="replicaInstance" id="15" type="uint64"/>
    <field name="replicaNodeId" id="16" type="uint16"/>
    <field name="reason" id="17" type="StateReason"/>
    <field name="entryLengthMax" id="18" type="uint32" description="Maximum entry length that the replica accepts"/>
    <group name="chain" id="20" dimensionType="groupSizeEncoding">
      <field name="epoch" id="21" type="uint64"/>
      <field name="position" id="22" type="uint64"/>
      <field name="firstTxid" id="23" type="uint64"/>
      <field name="ownerJournalId" id="25" type="uint64" description="Journal of the epoch's owner"/>
      <field name="established" id="24" type="BooleanType"/>
    </group>
  </sbe:message>
  <!-- 0xA032 -->
  <sbe:message name="Match" id="41010" description="Owner to replica: the last entry that both logs share; later ones are superseded">
    <field name="session" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64"/>
    <field name="commonPosition" id="4" type="uint64"/>
    <field name="commonTxid" id="5" type="uint64"/>
    <field name="replicaNodeId" id="6" type="uint16"/>
  </sbe:message>
  <!-- 0xA033 -->
  <sbe:message name="Heartbeat" id="41011" description="Owner to replica: heartbeat, with each market's session, epoch and last position">
    <field name="ownerInstance" id="1" type="uint64"/>
    <field name="ownerNodeId" id="2" type="uint16"/>
    <group name="markets" id="20" dimensionType="groupSizeEncoding">
      <field name="marketId" id="21" type="uint64"/>
      <field name="session" id="22" type="uint64"/>
      <field name="epoch" id="23" type="uint64"/>
      <field name="position" id="24" type="uint64"/>
      <field name="txid" id="25" type="uint64"/>
      <field name="committedTxid" id="26" type="uint64"/>
    </group>
  </sbe:message>
  <!-- 0xA034 -->
  <sbe:message name="ReplicaHeartbeat" id="41012" description="Replica to owner: heartbeat">
    <field name="replicaInstance" id="1" type="uint64"/>
    <field name="journalId" id="2" type="uint64"/>
    <field name="ownerInstance" id="3" type="uint64"/>
    <field name="replicaNodeId" id="4" type="uint16"/>
  </sbe:message>
  <!-- 0xA035 -->
  <sbe:message name="Pass" id="41013" description="Owner to node: completes a hand-over of the market to the receiver">
    <field name="handover" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64"/>
    <field name="lastPosition" id="4" type="uint64"/>
    <field name="lastTxid" id="5" type="uint64"/>
    <field name="ceiling" id="6" type="uint64"/>
    <field name="fromNodeId" id="7" type="uint16"/>
    <field name="toNodeId" id="8" type="uint16"/>
  </sbe:message>
  <!-- 0xA036 -->
  <sbe:message name="TailRequest" id="41014" description="Owner to replica: requests the entries that the owner's journal lacks">
    <field name="session" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64"/>
    <field name="fromPosition" id="4" type="uint64"/>
    <field name="replicaNodeId" id="5" type="uint16"/>
  </sbe:message>
  <!-- 0xA037 -->
  <sbe:message name="HandoverAnswer" id="41015" description="The response to a HandoverRequest or a Pass">
    <field name="code" id="1" type="HandoverCode"/>
    <field name="handover" id="2" type="uint64"/>
    <field name="marketId" id="3" type="uint64"/>
    <field name="epoch" id="4" type="uint64"/>
    <field name="fromNodeId" id="5" type="uint16"/>
    <field name="toNodeId" id="6" type="uint16"/>
  </sbe:message>
  <!-- 0xA038 -->
  <sbe:message name="HandoverRequest" id="41016" description="Node to owner: requests a hand-over to the sender">
    <field name="handover" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="fromNodeId" id="3" type="uint16"/>
    <field name="toNodeId" id="4" type="uint16"/>
  </sbe:message>
  <!-- 0xA039 -->
  <sbe:message name="OwnerHello" id="41017" description="Node to the owner recorded in its journal: no heartbeats arrive for the market">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="fromNodeId" id="3" type="uint16"/>
    <field name="toNodeId" id="4" type="uint16"/>
    <field name="originJournalId" id="5" type="uint64" description="Journal in which the sender's history started; 0: unknown"/>
  </sbe:message>
  <!-- 0xA03A -->
  <sbe:message name="HoldingRequest" id="41018" description="Node to node: requests the status of the receiver's replica">
    <field name="inquiry" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="fromNodeId" id="3" type="uint16"/>
    <field name="toNodeId" id="4" type="uint16"/>
  </sbe:message>
  <!-- 0xA03B -->
  <sbe:message name="Holding" id="41019" description="Node to node: the response to a HoldingRequest">
    <field name="inquiry" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64" description="Newest epoch known to be established; 0: none"/>
    <field name="lastPosition" id="4" type="uint64"/>
    <field name="lastTxid" id="5" type="uint64"/>
    <field name="fromNodeId" id="6" type="uint16"/>
    <field name="toNodeId" id="7" type="uint16"/>
  </sbe:message>
  <!-- 0xA03C -->
  <sbe:message name="WalFrameHeld" id="41020" description="Replica to owner: early acknowledgement; entries up to position are received, not fsynced">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="journalId" id="4" type="uint64"/>
    <field name="session" id="5" type="uint64"/>
  </sbe:message>
  <!-- 0xA03D -->
  <sbe:message name="WalBatch" id="41021" description="Consecutive WalFrames of one market and client; the fields are those of the first">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="committedTxid" id="5" type="uint64"/>
    <field name="hlc" id="6" type="uint64"/>
    <field name="clientId" id="7" type="uint64"/>
    <field name="clientSequence" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32"/>
    <field name="frameCount" id="10" type="uint16"/>
    <field name="compact" id="11" type="BooleanType" description="Whether a journal may store the batch as one record"/>
    <data name="frames" id="20" type="bytesEncoding" description="For each frame: payload length, CRC32C of the payload, payload"/>
  </sbe:message>
  <!-- 0xA03E -->
  <sbe:message name="FeatureHeartbeat" id="41022" description="Replica to owner: replaces ReplicaHeartbeat when the owner asks for features">
    <field name="replicaInstance" id="1" type="uint64"/>
    <field name="journalId" id="2" type="uint64"/>
    <field name="ownerInstance" id="3" type="uint64"/>
    <field name="replicaNodeId" id="4" type="uint16"/>
    <field name="features" id="5" type="uint64" description="Bit set of the protocol features that the sender supports"/>
  </sbe:message>
</sbe:messageSchema>
