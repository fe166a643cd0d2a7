<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages between a client and a node, which is usually on the same host. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.client" id="3" version="0" semanticVersion="1.0"
                   description="Belay: client messages" byteOrder="littleEndian">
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
    <enum name="OutcomeKind" encodingType="uint8">
      <validValue name="DURABLE">0</validValue>
      <validValue name="REFUSED">1</validValue>
      <validValue name="UNKNOWN">2</validValue>
    </enum>
    <enum name="RefusalCode" encodingType="uint8">
      <validValue name="NONE">0</validValue>
      <validValue name="UNKNOWN_MARKET">1</validValue>
      <validValue name="NOT_OWNER">2</validValue>
      <validValue name="FRAME_TOO_LONG">3</validValue>
      <validValue name="WINDOW_FULL">4</validValue>
      <validValue name="NO_QUORUM">5</validValue>
      <validValue name="JOURNAL_UNAVAILABLE">6</validValue>
      <validValue name="BAD_REQUEST">7</validValue>
      <validValue name="UNKNOWN_SESSION">8</validValue>
      <validValue name="UNSUPPORTED_VERSION">9</validValue>
      <validValue name="CLOSING">10</validValue>
      <validValue name="SESSIONS_EXHAUSTED">11</validValue>
      <validValue name="TOO_OLD">12</validValue>
      <validValue name="OTHER_CONTENT">13</validValue>
      <validValue name="CLOCK_CEILING">14</validValue>
      <validValue name="CLIENT_REPLACED">15</validValue>
      <validValue name="CLIENT_FORGOTTEN">16</validValue>
      <validValue name="OUT_OF_TURN">17</validValue>
      <validValue name="SEQUENCE_USED">18</validValue>
      <validValue name="FORBIDDEN">19</validValue>
      <validValue name="MARKET_CLOSED">20</validValue>
    </enum>
    <enum name="BooleanType" encodingType="uint8">
      <validValue name="F">0</validValue>
      <validValue name="T">1</validValue>
    </enum>
    <enum name="Command" encodingType="uint8">
      <validValue name="PROMOTE">0</validValue>
      <validValue name="HANDOVER">1</validValue>
      <validValue name="ASSIGN">2</validValue>
      <validValue name="SITE_SWITCH">3</validValue>
      <validValue name="SITE_SWITCH_CHECK">4</validValue>
      <validValue name="SITE_PROMOTE">5</validValue>
      <validValue name="TRUNCATE">6</validValue>
      <validValue name="REJOIN">7</validValue>
    </enum>
    <enum name="CommandCode" encodingType="uint8">
      <validValue name="DONE">0</validValue>
      <validValue name="REFUSED">1</validValue>
      <validValue name="FAILED">2</validValue>
    </enum>
    <enum name="SnapshotCode" encodingType="uint8">
      <validValue name="RECEIVED">0</validValue>
      <validValue name="STORED">1</validValue>
      <validValue name="AGAIN">2</validValue>
      <validValue name="NOT_COMMITTED">3</validValue>
      <validValue name="OLDER">4</validValue>
      <validValue name="RETIRED">5</validValue>
      <validValue name="NOT_OWNER">6</validValue>
      <validValue name="UNKNOWN_MARKET">7</validValue>
      <validValue name="DISK_FULL">8</validValue>
      <validValue name="WRONG_SHA256">9</validValue>
      <validValue name="BAD_REQUEST">10</validValue>
      <validValue name="BUSY">11</validValue>
      <validValue name="FAILED">12</validValue>
      <validValue name="CLOSING">13</validValue>
    </enum>
    <type name="Sha256" primitiveType="uint8" length="32"/>
  </types>
  <!-- 0xA050 -->
  <sbe:message name="OpenSession" id="41040" description="Client to node: opens a session">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="clientId" id="2" type="uint64"/>
    <field name="responseStreamId" id="3" type="int32"/>
    <field name="newClient" id="4" type="BooleanType" description="Whether this process generated the client id, so that no other process has used it"/>
    <data name="name" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA051 -->
  <sbe:message name="SessionOpened" id="41041" description="Node to client: the response to OpenSession">
    <field name="code" id="1" type="RefusalCode"/>
    <field name="correlationId" id="2" type="uint64"/>
    <field name="clientSession" id="3" type="uint64"/>
    <field name="clientId" id="4" type="uint64"/>
    <field name="frameLengthMax" id="5" type="uint32"/>
    <field name="windowMax" id="6" type="uint32"/>
    <field name="nodeId" id="7" type="uint16"/>
    <data name="nodeName" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA052 -->
  <sbe:message name="OpenMarket" id="41042" description="Client to node: opens a market in a session">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="clientSession" id="2" type="uint64"/>
    <field name="marketId" id="3" type="uint64"/>
    <field name="incarnation" id="4" type="uint64" description="The incarnation previously assigned to this client; 0: start a new one"/>
    <data name="name" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA053 -->
  <sbe:message name="MarketOpened" id="41043" description="Node to client: the response to OpenMarket">
    <field name="code" id="1" type="RefusalCode"/>
    <field name="correlationId" id="2" type="uint64"/>
    <field name="marketId" id="3" type="uint64"/>
    <field name="epoch" id="4" type="uint64"/>
    <field name="w" id="5" type="uint8"/>
    <field name="ownerNodeId" id="6" type="uint16"/>
    <field name="incarnation" id="7" type="uint64"/>
    <field name="lastSequence" id="8" type="uint64" description="Highest sequence of this client in the market's log; 0: none"/>
    <data name="ownerName" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA054 -->
  <sbe:message name="Append" id="41044" description="Client to node: appends one event">
    <field name="clientSession" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="clientSequence" id="3" type="uint64"/>
    <field name="sendTimeNs" id="4" type="int64" description="Send time on the client's monotonic clock; -1: a retry by the process that created the append"/>
    <field name="incarnation" id="5" type="uint64" description="The incarnation from MarketOpened; 0: none"/>
    <field name="refusalsSeen" id="6" type="uint32" description="Number of outcomes other than DURABLE that the client has received for this session and market; null: the append may overtake earlier ones"/>
    <field name="again" id="7" type="BooleanType" description="Whether an earlier attempt may already be in the log; if not, the sequence must be new"/>
    <data name="bytes" id="20" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA055 -->
  <sbe:message name="Outcome" id="41045" description="Node to client: the result of one append; times are on the machine's monotonic clock">
    <field name="kind" id="1" type="OutcomeKind"/>
    <field name="code" id="2" type="RefusalCode"/>
    <field name="w" id="3" type="uint8"/>
    <field name="marketId" id="4" type="uint64"/>
    <field name="clientSequence" id="5" type="uint64"/>
    <field name="epoch" id="6" type="uint64"/>
    <field name="txid" id="7" type="uint64"/>
    <field name="hlc" id="8" type="uint64"/>
    <field name="ownerTimeNs" id="9" type="int64"/>
    <field name="walTimeNs" id="10" type="int64"/>
    <field name="journalTimeNs" id="11" type="int64"/>
    <field name="standbyTimeNs" id="12" type="int64"/>
    <field name="outcomeTimeNs" id="13" type="int64"/>
    <field name="repeated" id="14" type="BooleanType" description="Whether this is the result of an earlier attempt, so that nothing was appended again"/>
  </sbe:message>
  <!-- 0xA056 -->
  <sbe:message name="CloseSession" id="41046" description="Client to node: closes a session">
    <field name="clientSession" id="1" type="uint64"/>
  </sbe:message>
  <!-- 0xA057 -->
  <sbe:message name="SessionClosed" id="41047" description="Node to client: the session is closed">
    <field name="code" id="1" type="RefusalCode"/>
    <field name="clientSession" id="2" type="uint64"/>
  </sbe:message>
  <!-- 0xA058 -->
  <sbe:message name="CommandRequest" id="41048" description="Client to node: an operator command">
    <field name="clientSession" id="1" type="uint64"/>
    <field name="correlationId" id="2" type="uint64"/>
    <field name="marketId" id="3" type="uint64"/>
    <field name="command" id="4" type="Command"/>
    <field name="lossAccepted" id="5" type="BooleanType"/>
    <field name="vouched" id="6" type="BooleanType"/>
    <data name="nodeName" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA059 -->
  <sbe:message name="CommandAnswer" id="41049" description="Node to client: the result of an operator command">
    <field name="code" id="1" type="CommandCode"/>
    <field name="correlationId" id="2" type="uint64"/>
    <field name="marketId" id="3" type="uint64"/>
    <field name="epoch" id="4" type="uint64"/>
    <field name="durationNs" id="5" type="int64"/>
    <field name="w" id="6" type="uint8"/>
    <data name="text" id="20" type="textEncoding"/>
    <data name="ownerName" id="21" type="textEncoding"/>
    <data name="standbyName" id="22" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA05A -->
  <sbe:message name="SnapshotPut" id="41050" description="Client to node: one chunk of an application snapshot">
    <field name="clientSession" id="1" type="uint64"/>
    <field name="correlationId" id="2" type="uint64"/>
    <field name="marketId" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64" description="Last txid whose effect the snapshot includes"/>
    <field name="chunkOffset" id="5" type="uint64"/>
    <field name="totalLength" id="6" type="uint64"/>
    <field name="sha256" id="7" type="Sha256" description="Digest of the whole snapshot; zeros in all chunks but the last"/>
    <data name="bytes" id="20" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA05B -->
  <sbe:message name="SnapshotPutAnswer" id="41051" description="Node to client: the progress or the result of storing a snapshot">
    <field name="code" id="1" type="SnapshotCode"/>
    <field name="correlationId" id="2" type="uint64"/>
    <field name="marketId" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="nextOffset" id="5" type="uint64"/>
    <data name="text" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA05C -->
  <sbe:message name="OpenRemoteSession" id="41052" description="Client to a node on another host: opens a session; the response is SessionOpened">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="clientId" id="2" type="uint64"/>
    <field name="newClient" id="3" type="BooleanType" description="Whether this process generated the client id, so that no other process has used it"/>
    <data name="endpoint" id="20" type="textEncoding" description="Address and port at which the client receives responses"/>
    <data name="name" id="21" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA05D -->
  <sbe:message name="HeldRequest" id="41053" description="Client to node: requests an early acknowledgement (Held) for each append">
    <field name="clientSession" id="1" type="uint64"/>
  </sbe:message>
  <!-- 0xA05E -->
  <sbe:message name="Held" id="41054" description="Node to client: early acknowledgement; both nodes have received the append but not yet fsynced it">
    <field name="marketId" id="1" type="uint64"/>
    <field name="clientSequence" id="2" type="uint64"/>
    <field name="epoch" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
  </sbe:message>
  <!-- 0xA0A0 -->
  <sbe:message name="AppendBatch" id="41120" description="Client to node: first attempts of appends with consecutive sequences">
    <field name="clientSession" id="1" type="uint64"/>
    <field name="clientSequence" id="2" type="uint64" description="Sequence of the first append"/>
    <group name="runs" id="10" dimensionType="groupSizeEncoding" description="Consecutive appends to one market">
      <field name="marketId" id="11" type="uint64"/>
      <field name="incarnation" id="12" type="uint64"/>
      <field name="refusalsSeen" id="13" type="uint32"/>
      <field name="appendCount" id="14" type="uint16"/>
    </group>
    <data name="payloads" id="20" type="bytesEncoding" description="For each append: payload length, payload"/>
  </sbe:message>
  <!-- 0xA0A1 -->
  <sbe:message name="OutcomeRange" id="41121" description="Node to client: the Outcome of the first of several appends with consecutive sequences, txids and timestamps">
    <field name="kind" id="1" type="OutcomeKind"/>
    <field name="code" id="2" type="RefusalCode"/>
    <field name="w" id="3" type="uint8"/>
    <field name="marketId" id="4" type="uint64"/>
    <field name="clientSequence" id="5" type="uint64"/>
    <field name="epoch" id="6" type="uint64"/>
    <field name="txid" id="7" type="uint64"/>
    <field name="hlc" id="8" type="uint64"/>
    <field name="ownerTimeNs" id="9" type="int64"/>
    <field name="walTimeNs" id="10" type="int64"/>
    <field name="journalTimeNs" id="11" type="int64"/>
    <field name="standbyTimeNs" id="12" type="int64"/>
    <field name="outcomeTimeNs" id="13" type="int64"/>
    <field name="repeated" id="14" type="BooleanType"/>
    <field name="appendCount" id="15" type="uint16"/>
  </sbe:message>
  <!-- 0xA0A2 -->
  <sbe:message name="SessionFeatures" id="41122" description="Node to client in response to a feature probe, and then client to node">
    <field name="clientSession" id="1" type="uint64"/>
    <field name="features" id="2" type="uint64" description="Bit set of the protocol features that the sender supports"/>
  </sbe:message>
</sbe:messageSchema>
