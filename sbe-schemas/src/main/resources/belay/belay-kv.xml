<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- The key-value store: the frames of a shard, client requests and their responses, and the state that a replica stores. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.kv" id="7" version="0" semanticVersion="1.0"
                   description="Belay: key-value store" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="bytesEncoding">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="textEncoding">
      <type name="length" primitiveType="uint32" maxValue="65535"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="groupSizeEncoding">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16" minValue="0" maxValue="65534"/>
    </composite>
    <enum name="BooleanType" encodingType="uint8">
      <validValue name="F">0</validValue>
      <validValue name="T">1</validValue>
    </enum>
    <enum name="OpKind" encodingType="uint8">
      <validValue name="EXPECT">0</validValue>
      <validValue name="READ_RANGE">1</validValue>
      <validValue name="PUT">2</validValue>
      <validValue name="EXPIRE">3</validValue>
      <validValue name="DELETE">4</validValue>
      <validValue name="DELETE_RANGE">5</validValue>
    </enum>
    <enum name="UpkeepKind" encodingType="uint8">
      <validValue name="TICK">0</validValue>
      <validValue name="COMPACT">1</validValue>
      <validValue name="CAPACITY">2</validValue>
    </enum>
    <enum name="ReadMode" encodingType="uint8">
      <validValue name="APPLIED">0</validValue>
      <validValue name="CURRENT">1</validValue>
      <validValue name="AT">2</validValue>
    </enum>
    <enum name="ReadKind" encodingType="uint8">
      <validValue name="GET">0</validValue>
      <validValue name="NEWEST">1</validValue>
      <validValue name="SCAN">2</validValue>
      <validValue name="REVERSE_SCAN">3</validValue>
    </enum>
    <enum name="KvCode" encodingType="uint8">
      <validValue name="DONE">0</validValue>
      <validValue name="CONFLICT">1</validValue>
      <validValue name="COMPACTED">2</validValue>
      <validValue name="FULL">3</validValue>
      <validValue name="TOO_LARGE">4</validValue>
      <validValue name="FUTURE">5</validValue>
    </enum>
    <enum name="Operation" encodingType="uint8">
      <validValue name="EXPECT">0</validValue>
      <validValue name="READ_RANGE">1</validValue>
      <validValue name="PUT">2</validValue>
      <validValue name="EXPIRE">3</validValue>
      <validValue name="DELETE">4</validValue>
      <validValue name="DELETE_RANGE">5</validValue>
      <validValue name="PUT_KEEPING_TTL">6</validValue>
      <validValue name="PUT_UNTIL">7</validValue>
      <validValue name="EXPIRE_AT">8</validValue>
      <validValue name="ADD">9</validValue>
    </enum>
    <enum name="ResultCode" encodingType="uint8">
      <validValue name="DONE">0</validValue>
      <validValue name="CONFLICT">1</validValue>
      <validValue name="COMPACTED">2</validValue>
      <validValue name="FULL">3</validValue>
      <validValue name="TOO_LARGE">4</validValue>
      <validValue name="FUTURE">5</validValue>
      <validValue name="OUT_OF_ORDER">6</validValue>
      <validValue name="OUT_OF_BOUNDS">7</validValue>
      <validValue name="NOT_A_NUMBER">8</validValue>
      <validValue name="OVERFLOW">9</validValue>
      <validValue name="LOCKED">10</validValue>
      <validValue name="WRONG_SHARD">11</validValue>
      <validValue name="UNROUTABLE">12</validValue>
      <validValue name="ABORTED">13</validValue>
    </enum>
    <enum name="RangeStep" encodingType="uint8">
      <validValue name="BEGIN">0</validValue>
      <validValue name="FENCE">1</validValue>
      <validValue name="RELEASE">2</validValue>
      <validValue name="ACQUIRE">3</validValue>
      <validValue name="CANCEL">4</validValue>
      <validValue name="DISCARD">5</validValue>
      <validValue name="PURGE">6</validValue>
      <validValue name="RULES">7</validValue>
      <validValue name="RECLAIM" description="Repair: holds a released range again">8</validValue>
      <validValue name="ADOPT" description="Repair: holds a range with the keys imported so far; the timestamp is a floor">9</validValue>
      <validValue name="ABANDON" description="Repair: deletes a fenced range; the peer is its holder">10</validValue>
      <validValue name="REDIRECT" description="Repair: makes the peer the successor of a range">11</validValue>
    </enum>
    <enum name="ReadSubject" encodingType="uint8">
      <validValue name="KEYS">0</validValue>
      <validValue name="EXPORT">1</validValue>
      <validValue name="CLOCK">2</validValue>
      <validValue name="RANGES">3</validValue>
      <validValue name="MAP">4</validValue>
      <validValue name="LOCKS">5</validValue>
      <validValue name="DECISIONS">6</validValue>
      <validValue name="HEAT">7</validValue>
      <validValue name="UNROUTABLE">8</validValue>
    </enum>
  </types>
  <!-- 0xA090 -->
  <sbe:message name="KvCommand" id="41104" description="Payload of a frame in a shard: one transaction">
    <field name="session" id="1" type="int64" description="Session that receives the response"/>
    <field name="ticket" id="2" type="int64" description="Request id within the session, repeated in the response"/>
    <field name="client" id="3" type="int64" description="Identifies the command, together with sequence and start"/>
    <field name="sequence" id="4" type="int64"/>
    <field name="start" id="5" type="int64" description="Timestamp at which the transaction's ranges were read"/>
    <group name="ops" id="20" dimensionType="groupSizeEncoding">
      <field name="number" id="21" type="int64" description="EXPECT: timestamp of the expected version, 0 for none; otherwise time to live in milliseconds"/>
      <field name="valueLength" id="22" type="uint32" description="Length of the value; for a range, length of its end key, 0 for none"/>
      <field name="keyLength" id="23" type="uint16"/>
      <field name="kind" id="24" type="OpKind"/>
    </group>
    <data name="bytes" id="30" type="bytesEncoding" description="Key and value of each operation"/>
  </sbe:message>
  <!-- 0xA091 -->
  <sbe:message name="KvUpkeep" id="41105" description="Payload of a frame in a shard: a maintenance command, which is safe to apply twice">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="number" id="3" type="int64" description="COMPACT: the compaction limit; CAPACITY: the capacity in bytes; TICK: as KvTransaction.sent, or 0"/>
    <field name="kind" id="4" type="UpkeepKind"/>
  </sbe:message>
  <!-- 0xA092 -->
  <sbe:message name="KvAnswer" id="41106" description="The result of applying a frame">
    <field name="ticket" id="1" type="int64"/>
    <field name="start" id="2" type="int64" description="Start timestamp of the command; 0 for a KvUpkeep"/>
    <field name="timestamp" id="3" type="int64" description="Commit timestamp of the first attempt; COMPACT: the compaction limit"/>
    <field name="count" id="4" type="uint32" description="Number of keys changed; COMPACT: number of entries removed"/>
    <field name="code" id="5" type="KvCode"/>
    <data name="key" id="30" type="bytesEncoding" description="CONFLICT, TOO_LARGE: the offending key"/>
  </sbe:message>
  <!-- 0xA093 -->
  <sbe:message name="KvHello" id="41107" description="Opens a session and requests a KvStatus">
    <field name="session" id="1" type="int64" description="Random session id"/>
    <field name="streamId" id="2" type="int32" description="Stream id for responses"/>
    <field name="follows" id="3" type="BooleanType" description="Whether this replica sends the responses to the session's commands"/>
    <data name="endpoint" id="30" type="textEncoding" description="Endpoint for responses; empty on the same host"/>
  </sbe:message>
  <!-- 0xA094 -->
  <sbe:message name="KvStatus" id="41108" description="The status of a replica, and what it has applied">
    <field name="conflicts" id="1" type="int64" description="Number of conflicts since the replica's process started"/>
    <field name="snapshotTxid" id="2" type="int64" description="Txid of the newest snapshot at the replica's node"/>
    <field name="owner" id="3" type="BooleanType" description="Whether the replica's node owns the shard"/>
    <field name="ready" id="4" type="BooleanType" description="Whether the replica is serving requests"/>
    <data name="state" id="30" type="bytesEncoding" description="An encoded KvState"/>
    <data name="node" id="31" type="textEncoding"/>
    <data name="market" id="32" type="textEncoding"/>
    <data name="trouble" id="33" type="textEncoding" description="The condition that blocks the replica, if any"/>
    <data name="nodes" id="34" type="textEncoding" description="One line for each node: name, address for appends, address of its store replica"/>
  </sbe:message>
  <!-- 0xA095 -->
  <sbe:message name="KvRead" id="41109" description="Requests a key, or a page of keys">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="timestamp" id="3" type="int64" description="AT: the timestamp to read at; otherwise the timestamp that the replica must have reached"/>
    <field name="countMax" id="4" type="uint32"/>
    <field name="valueOffset" id="5" type="uint32" description="GET: offset of the requested part of the value"/>
    <field name="mode" id="6" type="ReadMode"/>
    <field name="kind" id="7" type="ReadKind"/>
    <field name="keysOnly" id="8" type="BooleanType"/>
    <data name="from" id="30" type="bytesEncoding"/>
    <data name="to" id="31" type="bytesEncoding" description="Exclusive end of the key range; empty for no end"/>
  </sbe:message>
  <!-- 0xA096 -->
  <sbe:message name="KvPage" id="41110" description="The response to a KvRead">
    <field name="ticket" id="1" type="int64"/>
    <field name="timestamp" id="2" type="int64" description="Timestamp of the read; COMPACTED: the compaction limit; FUTURE: the replica's clock"/>
    <field name="code" id="3" type="KvCode"/>
    <group name="items" id="20" dimensionType="groupSizeEncoding">
      <field name="timestamp" id="21" type="int64"/>
      <field name="expiry" id="22" type="int64"/>
      <field name="valueLength" id="23" type="uint32" description="Length of the whole value"/>
      <field name="partLength" id="24" type="uint32" description="Length of the part of the value in this page"/>
      <field name="keyLength" id="25" type="uint16"/>
    </group>
    <data name="bytes" id="30" type="bytesEncoding" description="Key and value part of each item"/>
    <data name="resume" id="31" type="bytesEncoding" description="Start key of the next page, or its end key for a reverse read; empty after the last page"/>
  </sbe:message>
  <!-- 0xA097 -->
  <sbe:message name="KvState" id="41111" description="Stored with a replica's data, and at the start of a snapshot">
    <field name="marketId" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64" description="Epoch of the last applied frame"/>
    <field name="position" id="3" type="int64"/>
    <field name="txid" id="4" type="int64"/>
    <field name="hlc" id="5" type="int64"/>
    <field name="clock" id="6" type="int64" description="Commit timestamp of the last applied frame"/>
    <field name="compacted" id="7" type="int64" description="Compaction limit: reads below this timestamp are rejected"/>
    <field name="capacity" id="8" type="int64" description="Capacity in bytes; 0 before the first CAPACITY command"/>
    <field name="used" id="9" type="int64" description="Used capacity in bytes"/>
    <field name="keys" id="10" type="int64" description="Number of keys, excluding deleted ones"/>
    <field name="oldVersions" id="11" type="int64"/>
    <field name="digest" id="12" type="int64" description="Sum of the hashes of all entries"/>
    <field name="foreignCount" id="13" type="int64" description="Number of frames that were not valid commands"/>
    <field name="foreignTxid" id="14" type="int64" description="Txid of the last frame that was not a valid command"/>
  </sbe:message>
  <!-- 0xA098 -->
  <sbe:message name="KvBundle" id="41112" description="Payload of a frame in a shard: a batch of commands, each applied as if it were a frame">
    <group name="parts" id="20" dimensionType="groupSizeEncoding">
      <field name="length" id="21" type="uint16"/>
    </group>
    <data name="bytes" id="30" type="bytesEncoding" description="The KvCommand of each part"/>
  </sbe:message>
  <!-- 0xA099 -->
  <sbe:message name="KvFormat" id="41113" description="Payload of a frame in a shard: sets the store's format. Every later format uses this same layout">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="capacity" id="3" type="int64" description="If the frame creates the store: its capacity in bytes"/>
    <field name="format" id="4" type="uint8"/>
    <field name="creates" id="5" type="BooleanType" description="Whether the frame takes effect only as the market's first"/>
  </sbe:message>
  <!-- 0xA09A -->
  <sbe:message name="KvTransaction" id="41114" description="Payload of a frame in a shard, from format 4: one transaction">
    <field name="session" id="1" type="int64" description="Session that receives the response"/>
    <field name="ticket" id="2" type="int64" description="Request id within the session, repeated in the response"/>
    <field name="client" id="3" type="int64" description="Identifies the command, together with sequence and start"/>
    <field name="sequence" id="4" type="int64"/>
    <field name="start" id="5" type="int64" description="Timestamp at which the transaction's ranges were read"/>
    <field name="sent" id="6" type="int64" description="A timestamp that had been reached shortly before this attempt was sent"/>
    <field name="previousStart" id="7" type="int64" description="Start of the client's command that must be decided first"/>
    <field name="previousSequence" id="8" type="int64" description="Sequence of that command; 0 for none"/>
    <field name="attempt" id="9" type="int32" description="Number of this attempt, from 1, repeated in the response"/>
    <group name="ops" id="20" dimensionType="groupSizeEncoding">
      <field name="number" id="21" type="int64" description="As in KvCommand; PUT_UNTIL, EXPIRE_AT: the expiry timestamp; ADD: the addend"/>
      <field name="valueLength" id="22" type="uint32" description="As in KvCommand; ADD: 16, for the lowest and highest allowed sum"/>
      <field name="keyLength" id="23" type="uint16"/>
      <field name="kind" id="24" type="Operation"/>
    </group>
    <data name="bytes" id="30" type="bytesEncoding" description="Key and value of each operation"/>
  </sbe:message>
  <!-- 0xA09B -->
  <sbe:message name="KvPin" id="41115" description="Payload of a frame in a shard, from format 4: sets, renews or releases a pin">
    <field name="session" id="1" type="int64" description="Session that receives the response; identifies the pin, together with pin"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="pin" id="3" type="int64"/>
    <field name="timestamp" id="4" type="int64" description="The timestamp that must stay readable"/>
    <field name="durationMs" id="5" type="uint32" description="How long the pin lasts from this frame on; 0 releases it"/>
    <field name="sent" id="6" type="int64" description="As in KvTransaction"/>
  </sbe:message>
  <!-- 0xA09C -->
  <sbe:message name="KvTime" id="41116" description="Payload of a frame in a shard, from format 4: advances the TTL clock">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="ttlClock" id="3" type="int64" description="A value that the TTL clock has reached by the sender's monotonic clock"/>
    <field name="basis" id="4" type="int64" description="The last commit timestamp that the sender has taken into account"/>
    <field name="wallClock" id="5" type="int64" description="The sender's wall clock, as a timestamp"/>
  </sbe:message>
  <!-- 0xA09D -->
  <sbe:message name="KvResult" id="41117" description="The result of applying a KvTransaction">
    <field name="ticket" id="1" type="int64"/>
    <field name="start" id="2" type="int64"/>
    <field name="timestamp" id="3" type="int64" description="Commit timestamp of the attempt that was decided"/>
    <field name="count" id="4" type="uint32" description="Number of keys changed"/>
    <field name="attempt" id="5" type="int32" description="The attempt to which this is the response"/>
    <field name="code" id="6" type="ResultCode"/>
    <data name="key" id="30" type="bytesEncoding" description="The key that caused the command to be rejected"/>
    <data name="sums" id="31" type="bytesEncoding" description="An int64 for each ADD; OUT_OF_BOUNDS, OVERFLOW: the value before the rejected ADD"/>
  </sbe:message>
  <!-- 0xA09E -->
  <sbe:message name="KvReplicaInfo" id="41118" description="Precedes each KvStatus of a replica that supports format 4">
    <field name="instance" id="1" type="int64" description="Changes whenever the replica has lost its sessions"/>
    <field name="now" id="2" type="int64" description="A lower bound of the timestamp that a frame would get now"/>
    <field name="format" id="3" type="uint8" description="The format of the store"/>
    <field name="newestFormat" id="4" type="uint8" description="The newest format that the replica supports"/>
  </sbe:message>
  <!-- 0xA09F -->
  <sbe:message name="KvWatch" id="41119" description="Requests the next page of changes in a range of keys; the response is a KvPage">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="timestamp" id="3" type="int64" description="The client has the changes up to this timestamp"/>
    <field name="waitMs" id="4" type="uint16" description="How long the replica waits for a change before it sends an empty page"/>
    <field name="keysOnly" id="5" type="BooleanType"/>
    <data name="from" id="30" type="bytesEncoding"/>
    <data name="to" id="31" type="bytesEncoding" description="Exclusive end of the key range; empty for no end"/>
    <data name="lastKey" id="32" type="bytesEncoding" description="Unless empty, the client has the changes at the timestamp only up to this key"/>
  </sbe:message>
  <!-- 0xA0B0 -->
  <sbe:message name="KvStateExtension" id="41136" description="Stored after the KvState, from format 4">
    <field name="liveBytes" id="1" type="int64" description="The part of the used bytes that belongs to keys with a value"/>
    <field name="upgradedAt" id="2" type="int64" description="Timestamp of the frame that ended format 3"/>
    <field name="changesAfter" id="3" type="int64" description="All changes after this timestamp are retained"/>
    <field name="shortenedTo" id="4" type="int64" description="The last compaction limit that was set for lack of space; 0 for none"/>
    <field name="pinCount" id="5" type="int64"/>
    <field name="clockEpoch" id="6" type="int64" description="Epoch of the last frame that advanced the store's clock"/>
    <field name="ttlOffset" id="7" type="int64" description="Wall-clock time minus the TTL clock"/>
    <field name="ttlPausedAt" id="8" type="int64" description="The TTL clock while it is paused; 0 while it follows the timestamps"/>
    <field name="ttlSetAt" id="9" type="int64" description="Timestamp of the last KvTime"/>
    <field name="lastTtlStart" id="10" type="int64" description="The value of the TTL clock from which the newest TTL counts"/>
    <field name="lastTtlTimestamp" id="11" type="int64" description="Commit timestamp of the newest TTL"/>
    <field name="lead" id="12" type="int64" description="How far other shards have raised the clock above this shard's own timestamps"/>
    <field name="importCount" id="13" type="int64" description="Number of KvImport frames applied for the current transfer"/>
  </sbe:message>
  <!-- 0xA0B1 -->
  <sbe:message name="KvStatisticsRequest" id="41137" description="Requests a KvStatistics before the session's next KvStatus">
    <field name="session" id="1" type="int64"/>
  </sbe:message>
  <!-- 0xA0B2 -->
  <sbe:message name="KvStatistics" id="41138" description="The gauges and counters of a replica">
    <group name="values" id="20" dimensionType="groupSizeEncoding" description="In a fixed order, to which later versions append">
      <field name="value" id="21" type="int64"/>
    </group>
    <group name="prefixes" id="22" dimensionType="groupSizeEncoding">
      <field name="conflicts" id="23" type="int64"/>
      <field name="length" id="24" type="uint8"/>
    </group>
    <data name="bytes" id="30" type="bytesEncoding" description="Each key prefix"/>
  </sbe:message>
  <!-- In the following messages a shard is named by its market, except that the first shard has the empty name. -->
  <!-- 0xA0B3 -->
  <sbe:message name="KvPrepare" id="41139" description="Payload of a frame in a shard, from format 4: validates a secondary's part of a transaction, and locks its keys">
    <field name="primaryStart" id="1" type="int64" description="With the command's client and primarySequence, the id of the KvCommit"/>
    <field name="primarySequence" id="2" type="int64"/>
    <data name="primary" id="30" type="textEncoding" description="The shard that decides the transaction"/>
    <data name="command" id="31" type="bytesEncoding" description="A KvTransaction"/>
  </sbe:message>
  <!-- 0xA0B4 -->
  <sbe:message name="KvCommit" id="41140" description="Payload of a frame in a shard, from format 4: the primary's part of a transaction, which also decides it">
    <field name="floor" id="1" type="int64" description="The highest prepare timestamp; the commit timestamp is above it"/>
    <data name="secondaries" id="30" type="textEncoding" description="The prepared shards, each followed by a line feed"/>
    <data name="command" id="31" type="bytesEncoding" description="A KvTransaction"/>
  </sbe:message>
  <!-- 0xA0B5 -->
  <sbe:message name="KvAbort" id="41141" description="Payload of a frame in a shard, from format 4: aborts a transaction at its primary, unless it is decided">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="start" id="3" type="int64" description="With client and sequence, the id of the transaction's KvCommit"/>
    <field name="client" id="4" type="int64"/>
    <field name="sequence" id="5" type="int64"/>
  </sbe:message>
  <!-- 0xA0B6 -->
  <sbe:message name="KvResolve" id="41142" description="Payload of a frame in a shard, from format 4: applies or discards a secondary's part of a transaction, and unlocks it">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="start" id="3" type="int64" description="With client and sequence, the id of the transaction's KvCommit"/>
    <field name="client" id="4" type="int64"/>
    <field name="sequence" id="5" type="int64"/>
    <field name="timestamp" id="6" type="int64" description="The commit timestamp; 0 if the transaction is aborted"/>
  </sbe:message>
  <!-- 0xA0B7 -->
  <sbe:message name="KvForget" id="41143" description="Payload of a frame in a shard, from format 4: removes decisions for which no secondary has locks">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <data name="ids" id="30" type="bytesEncoding" description="Start, client and sequence of each transaction, as big-endian int64"/>
  </sbe:message>
  <!-- 0xA0B8 -->
  <sbe:message name="KvAdvance" id="41144" description="Payload of a frame in a shard, from format 4: raises the clock to a timestamp of another shard">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="floor" id="3" type="int64"/>
    <field name="sent" id="4" type="int64" description="As in KvTransaction"/>
  </sbe:message>
  <!-- 0xA0B9 -->
  <sbe:message name="KvRangeStep" id="41145" description="Payload of a frame in a shard, from format 4: one idempotent step of the transfer of a range">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="transfer" id="3" type="int64" description="The version of the shard map that has started the transfer"/>
    <field name="timestamp" id="4" type="int64" description="BEGIN: the source's clock; ACQUIRE: the timestamp of the RELEASE; PURGE: ranges released up to it are deleted"/>
    <field name="step" id="5" type="RangeStep"/>
    <data name="from" id="30" type="bytesEncoding"/>
    <data name="to" id="31" type="bytesEncoding" description="Exclusive end of the key range; empty for no end"/>
    <data name="peer" id="32" type="textEncoding" description="BEGIN: the source; RELEASE: the destination"/>
    <data name="unroutable" id="33" type="bytesEncoding" description="BEGIN, RULES: the ranges that partition rules close"/>
  </sbe:message>
  <!-- 0xA0BA -->
  <sbe:message name="KvImport" id="41146" description="Payload of a frame in a shard, from format 4: copies keys to the destination of a transfer">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <field name="transfer" id="3" type="int64"/>
    <field name="number" id="4" type="int64" description="Numbers the imports of a transfer, from 1"/>
    <group name="items" id="20" dimensionType="groupSizeEncoding">
      <field name="timestamp" id="21" type="int64" description="Timestamp of the version; 0 deletes the key"/>
      <field name="ttl" id="22" type="int64" description="The remaining TTL as a difference of timestamps; 0 for none"/>
      <field name="valueOffset" id="23" type="uint32" description="Unless 0, the part is appended to the value imported so far"/>
      <field name="partLength" id="24" type="uint32"/>
      <field name="keyLength" id="25" type="uint16"/>
    </group>
    <data name="bytes" id="30" type="bytesEncoding" description="Key and value part of each item"/>
  </sbe:message>
  <!-- 0xA0BB -->
  <sbe:message name="KvMap" id="41147" description="Payload of a frame in a shard, from format 4: replaces the shard map if its version is the next one">
    <field name="session" id="1" type="int64"/>
    <field name="ticket" id="2" type="int64"/>
    <data name="shardMap" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA0BC -->
  <sbe:message name="KvShardRequest" id="41148" description="A KvRead or KvWatch of a client that knows that the store is sharded">
    <field name="timestampMax" id="1" type="int64" description="A read that chooses its timestamp stays at or below this one"/>
    <field name="advanceTo" id="2" type="int64" description="A timestamp of another shard, to which the replica raises the clock if necessary"/>
    <field name="rangesVersion" id="3" type="int64" description="The version that the shard's range table must have; -1 for any"/>
    <field name="subject" id="4" type="ReadSubject"/>
    <data name="request" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA0BD -->
  <sbe:message name="KvRefusal" id="41149" description="The response to a read that a shard cannot serve; also precedes the KvResult of a command that has met a lock">
    <field name="ticket" id="1" type="int64"/>
    <field name="timestamp" id="2" type="int64" description="The replica's clock"/>
    <field name="ageMs" id="3" type="int64" description="LOCKED: the age of the lock"/>
    <field name="code" id="4" type="ResultCode" description="LOCKED, WRONG_SHARD or UNROUTABLE"/>
    <field name="read" id="5" type="BooleanType" description="Whether the ticket is that of a read or watch, not of a command"/>
    <data name="key" id="30" type="bytesEncoding"/>
    <data name="primary" id="31" type="textEncoding" description="LOCKED: the shard that decides the lock's transaction"/>
  </sbe:message>
  <!-- 0xA0BE -->
  <sbe:message name="KvShardInfo" id="41150" description="Precedes each KvStatus of a store that is sharded or has several markets">
    <field name="sharded" id="1" type="BooleanType" description="Whether the shard has taken part in a transfer, or has partition rules"/>
    <field name="absent" id="2" type="BooleanType" description="Whether the node is known to have no frame of this shard"/>
    <field name="changing" id="3" type="BooleanType" description="Whether this shard has the shard map, and a change is pending in it"/>
    <data name="markets" id="30" type="textEncoding" description="The markets of the store in the replica's configuration, separated by commas"/>
  </sbe:message>
  <!-- 0xA0BF -->
  <sbe:message name="KvAddressedCommand" id="41151" description="Saved by an application to retry a command whose outcome is unknown; not used for a plain command of the first shard">
    <field name="count" id="1" type="int64" description="Number of keys that the secondaries change"/>
    <group name="sums" id="20" dimensionType="groupSizeEncoding" description="The sums of the secondaries, in the order of the adds">
      <field name="value" id="21" type="int64"/>
      <field name="index" id="22" type="uint16" description="Position among all adds of the transaction"/>
    </group>
    <data name="shard" id="30" type="textEncoding" description="The shard that has received the command"/>
    <data name="command" id="31" type="bytesEncoding" description="A KvCommand, KvTransaction or KvCommit"/>
  </sbe:message>
</sbe:messageSchema>
