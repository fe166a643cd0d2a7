<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Replicated state machines: the frames of their market, the messages between gateways and replicas, and a replica's status. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.runner" id="9" version="0" semanticVersion="1.0"
                   description="Belay: replicated state machines" byteOrder="littleEndian">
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
    <enum name="Flag" encodingType="uint8">
      <validValue name="F">0</validValue>
      <validValue name="T">1</validValue>
    </enum>
    <enum name="ReplyCode" encodingType="uint8">
      <validValue name="APPLIED">0</validValue>
      <validValue name="REPLY_TOO_LONG">1</validValue>
      <validValue name="REPLY_EXPIRED">2</validValue>
      <validValue name="SKIPPED">3</validValue>
      <validValue name="OUTPUT_FULL">4</validValue>
    </enum>
    <enum name="RoleCode" encodingType="uint8">
      <validValue name="RECOVERING">0</validValue>
      <validValue name="STANDBY">1</validValue>
      <validValue name="PRIMARY">2</validValue>
      <validValue name="READ_ONLY">3</validValue>
      <validValue name="STOPPED">4</validValue>
    </enum>
    <type name="secretName" primitiveType="char" length="32"/>
    <enum name="SessionCode" encodingType="uint8">
      <validValue name="OPEN">0</validValue>
      <validValue name="CLOSED">1</validValue>
      <validValue name="TIMEOUT">2</validValue>
      <validValue name="TERMINATED">3</validValue>
      <validValue name="OTHER_PRINCIPAL">4</validValue>
      <validValue name="UNKNOWN_MESSAGE">5</validValue>
      <validValue name="TABLE_FULL">6</validValue>
    </enum>
  </types>
  <!-- 0xA0E0 -->
  <sbe:message name="RunnerTerm" id="41184" description="Frame: a replica asks to become the primary; the frame's txid is the term">
    <field name="instance" id="1" type="int64" description="Random id of the replica's run"/>
    <field name="previousTerm" id="2" type="int64" description="The last term that the replica has seen; the frame is ignored if there is a later one"/>
    <field name="nodeId" id="3" type="int32" description="The replica's node; the frame is ignored unless that node is the owner in the frame's epoch"/>
    <field name="applicationVersion" id="4" type="int32"/>
    <field name="format" id="5" type="int32" description="Format of the frames in this term; a replica stops at one that it does not know"/>
  </sbe:message>
  <!-- 0xA0E1 -->
  <sbe:message name="RunnerTick" id="41185" description="Frame: the primary's heartbeat, which also fires timers; ignored outside its term">
    <field name="term" id="1" type="int64"/>
    <field name="outputsStored" id="2" type="int64" description="Number of outputs that are durable in the output market"/>
    <field name="digestTxid" id="3" type="int64" description="The last tick that the primary has applied; 0: none"/>
    <field name="digest" id="4" type="int64" description="The primary's digest of all replies, outputs and timers at digestTxid"/>
    <field name="hashTxid" id="5" type="int64" description="The last tick at which the primary has computed the state hash; 0: none"/>
    <field name="hash" id="6" type="int64"/>
    <field name="requestsHash" id="7" type="Flag" description="Whether replicas compute the state hash at this tick"/>
    <field name="resigns" id="8" type="Flag" description="Whether the term ends, because the primary is stopping"/>
    <field name="outputsId" id="9" type="int64" description="The numbering of outputs that outputsStored and restartsOutputs refer to"/>
    <field name="restartsOutputs" id="10" type="Flag" description="Whether the remaining outputs are numbered from 1, under a new id"/>
  </sbe:message>
  <!-- 0xA0E2 -->
  <sbe:message name="RunnerOpen" id="41186" description="Frame: opens a gateway's session; the frame's txid is the session">
    <field name="instance" id="1" type="int64" description="Random id of the gateway's run"/>
    <field name="seenTxid" id="2" type="int64" description="Txid of the last status; the frame is ignored if the gateway has had a session since"/>
    <field name="firstSequence" id="3" type="int64" description="Sequence of the session's first command; 0: the next unused one"/>
    <data name="name" id="30" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA0E3 -->
  <sbe:message name="RunnerClose" id="41187" description="Frame: removes an anonymous gateway">
    <field name="session" id="1" type="int64"/>
  </sbe:message>
  <!-- 0xA0E4 -->
  <sbe:message name="RunnerCommand" id="41188" description="Frame: a command; ignored unless it is the next one of its session">
    <field name="session" id="1" type="int64" description="A gateway's session, or the negated term for a command of the primary"/>
    <field name="sequence" id="2" type="int64"/>
    <field name="answered" id="3" type="int64" description="The sender has the replies up to this sequence"/>
    <data name="bytes" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA0E5 -->
  <sbe:message name="RunnerSnapshot" id="41189" description="Frame: a snapshot has been stored">
    <field name="txid" id="1" type="int64"/>
    <field name="timeMs" id="2" type="int64" description="Timestamp of the last frame that the snapshot includes"/>
    <field name="commandCount" id="3" type="int64" description="Number of commands that the snapshot includes"/>
  </sbe:message>
  <!-- 0xA0E6 -->
  <sbe:message name="RunnerTimedTick" id="41190" description="Frame, from format 2: a RunnerTick with the primary's clocks">
    <field name="timeMs" id="1" type="int64" description="The log's time as the primary measures it"/>
    <field name="elapsedMs" id="2" type="int64" description="The clock of delays, which follows the primary's monotonic clock"/>
    <field name="seenTxid" id="3" type="int64" description="The last frame that the primary had applied when it read the clocks"/>
    <field name="outputMarketId" id="4" type="int64" description="0: the primary has no output market"/>
    <field name="outputLengthMax" id="5" type="int32"/>
    <field name="followsTimestamps" id="6" type="Flag" description="Whether the timestamps of frames agree with timeMs"/>
    <data name="tick" id="30" type="bytesEncoding" description="A RunnerTick"/>
  </sbe:message>
  <!-- 0xA0E7 -->
  <sbe:message name="RunnerSnapshotRequest" id="41191" description="Frame: an operator asks for a snapshot">
    <field name="atPrimary" id="1" type="Flag"/>
  </sbe:message>
  <!-- 0xA0E8 -->
  <sbe:message name="RunnerHello" id="41192" description="Gateway to replica, every 100 ms: requests a status, and the replies">
    <field name="connection" id="1" type="int64" description="Random id of this pair of streams"/>
    <field name="instance" id="2" type="int64"/>
    <field name="answered" id="3" type="int64" description="The gateway has the replies up to this sequence"/>
    <field name="streamId" id="4" type="int32"/>
    <field name="wantsReplies" id="5" type="Flag" description="F: the gateway gets this replica's replies over another connection"/>
    <data name="endpoint" id="30" type="textEncoding"/>
    <data name="name" id="31" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA0E9 -->
  <sbe:message name="RunnerStatus" id="41193" description="Replica to gateway: the replica's role, and what it knows of the gateway">
    <field name="replica" id="1" type="int64" description="Random id of the replica's run"/>
    <field name="epoch" id="2" type="int64" description="Epoch in which the last term began"/>
    <field name="term" id="3" type="int64"/>
    <field name="txid" id="4" type="int64"/>
    <field name="instance" id="5" type="int64" description="The run of the gateway that has the session; 0: the gateway is unknown"/>
    <field name="session" id="6" type="int64"/>
    <field name="received" id="7" type="int64" description="The last sequence of this session that is in the log"/>
    <field name="lastSequence" id="8" type="int64" description="The last sequence of any of the gateway's sessions"/>
    <field name="role" id="9" type="RoleCode"/>
    <data name="node" id="30" type="textEncoding"/>
    <data name="addresses" id="31" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA0EA -->
  <sbe:message name="RunnerReply" id="41194" description="Primary to gateway: the reply to one command; also stored in snapshots">
    <field name="sequence" id="1" type="int64"/>
    <field name="epoch" id="2" type="int64" description="Epoch of the command's frame"/>
    <field name="txid" id="3" type="int64"/>
    <field name="commandCrc" id="4" type="int32" description="CRC32C of the command's bytes"/>
    <field name="code" id="5" type="ReplyCode"/>
    <data name="bytes" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA0EB -->
  <sbe:message name="RunnerReplica" id="41195" description="A replica's status for monitoring">
    <field name="pid" id="1" type="int64"/>
    <field name="writtenNs" id="2" type="int64" description="Monotonic time at which the replica wrote the status"/>
    <field name="txid" id="3" type="int64"/>
    <field name="lagNs" id="4" type="int64"/>
    <field name="applyCount" id="5" type="int64"/>
    <field name="applyNs" id="6" type="int64"/>
    <field name="snapshotTxid" id="7" type="int64"/>
    <field name="snapshotAgeMs" id="8" type="int64"/>
    <field name="snapshotIntervalMs" id="9" type="int64"/>
    <field name="timerCount" id="10" type="int64"/>
    <field name="pendingOutputCount" id="11" type="int64"/>
    <field name="foreignFrameCount" id="12" type="int64"/>
    <field name="divergedFromTxid" id="13" type="int64"/>
    <field name="divergedToTxid" id="14" type="int64"/>
    <field name="gatewayCount" id="15" type="int32"/>
    <field name="applicationVersion" id="16" type="int32"/>
    <field name="logVersion" id="17" type="int32"/>
    <field name="role" id="18" type="RoleCode"/>
    <data name="market" id="30" type="textEncoding"/>
    <data name="name" id="31" type="textEncoding"/>
    <data name="node" id="32" type="textEncoding"/>
    <data name="problem" id="33" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA0EC -->
  <sbe:message name="RunnerSessionOpen" id="41196" description="Frame, from format 2: a RunnerOpen with an authenticated sender, a timeout and messages">
    <field name="sender" id="1" type="int32" description="Set by the node: a hash of the name of the client's secret; 0: a local client or a node"/>
    <field name="timeoutMs" id="2" type="int32" description="0: the session never times out"/>
    <field name="instance" id="3" type="int64"/>
    <field name="seenTxid" id="4" type="int64"/>
    <field name="firstSequence" id="5" type="int64"/>
    <field name="firstMessage" id="6" type="int64" description="0: the first one that the gateway has not confirmed"/>
    <field name="principal" id="7" type="secretName" description="Set by the node: the name of the client's secret"/>
    <field name="receivesMessages" id="8" type="Flag"/>
    <data name="name" id="30" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA0ED -->
  <sbe:message name="RunnerSessionCommand" id="41197" description="Frame, from format 2: a command of a session that began with a RunnerSessionOpen">
    <field name="sender" id="1" type="int32" description="Set by the node: a hash of the name of the client's secret; 0: a local client or a node"/>
    <field name="unanswered" id="2" type="int32" description="Number of commands without a reply, including this one"/>
    <field name="session" id="3" type="int64"/>
    <field name="sequence" id="4" type="int64"/>
    <data name="bytes" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA0EE -->
  <sbe:message name="RunnerConfirm" id="41198" description="Frame, from format 2: a gateway confirms its messages, and may close its session">
    <field name="sender" id="1" type="int32" description="Set by the node: a hash of the name of the client's secret; 0: a local client or a node"/>
    <field name="session" id="2" type="int64"/>
    <field name="lastMessage" id="3" type="int64"/>
    <field name="closes" id="4" type="Flag"/>
  </sbe:message>
  <!-- 0xA0EF -->
  <sbe:message name="RunnerTimeout" id="41199" description="Frame, from format 2: the primary closes a silent session; ignored outside its term">
    <field name="term" id="1" type="int64"/>
    <field name="session" id="2" type="int64"/>
    <field name="usedTxid" id="3" type="int64" description="The session's last frame; the timeout is ignored if there is a later one"/>
  </sbe:message>
  <!-- 0xA0F0 -->
  <sbe:message name="RunnerSessionHello" id="41200" description="Gateway to replica: a RunnerHello that also requests the messages">
    <field name="lastMessage" id="1" type="int64" description="The gateway has the messages up to this number; -1: it wants none yet"/>
    <data name="hello" id="30" type="bytesEncoding" description="A RunnerHello"/>
  </sbe:message>
  <!-- 0xA0F1 -->
  <sbe:message name="RunnerSessionStatus" id="41201" description="Replica to a gateway that has sent a RunnerSessionHello: a RunnerStatus with the state of the session">
    <field name="confirmedMessage" id="1" type="int64"/>
    <field name="lastMessage" id="2" type="int64"/>
    <field name="format" id="3" type="int32" description="Format of the gateway's session; without one, that of the log"/>
    <field name="code" id="4" type="SessionCode" description="Why the session was closed or refused; otherwise OPEN"/>
    <data name="status" id="30" type="bytesEncoding" description="A RunnerStatus"/>
  </sbe:message>
  <!-- 0xA0F2 -->
  <sbe:message name="RunnerOrderedReply" id="41202" description="Primary to gateway: a reply that follows a message">
    <field name="afterMessage" id="1" type="int64"/>
    <data name="reply" id="30" type="bytesEncoding" description="A RunnerReply"/>
  </sbe:message>
  <!-- 0xA0F3 -->
  <sbe:message name="RunnerMessage" id="41203" description="Primary to gateway: a message of the state machine; also stored in snapshots">
    <field name="number" id="1" type="int64"/>
    <field name="afterSequence" id="2" type="int64" description="The message follows the reply with this sequence"/>
    <field name="epoch" id="3" type="int64"/>
    <field name="txid" id="4" type="int64"/>
    <data name="bytes" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA0F4 -->
  <sbe:message name="RunnerQuery" id="41204" description="Gateway to primary: a query, which is repeated until it has an answer">
    <field name="connection" id="1" type="int64"/>
    <field name="number" id="2" type="int64"/>
    <data name="bytes" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA0F5 -->
  <sbe:message name="RunnerAnswer" id="41205" description="Primary to gateway: the answer to a query">
    <field name="number" id="1" type="int64"/>
    <field name="txid" id="2" type="int64" description="The last frame that the answer reflects"/>
    <field name="failed" id="3" type="Flag" description="Whether the bytes are the text of an error"/>
    <data name="bytes" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA0F6 -->
  <sbe:message name="RunnerReadiness" id="41206" description="Node to node, at every heartbeat: the state of the replica beside the sender">
    <field name="marketId" id="1" type="int64"/>
    <field name="outputMarketId" id="2" type="int64" description="0: none, or unknown"/>
    <field name="fromNodeId" id="3" type="int32"/>
    <field name="toNodeId" id="4" type="int32"/>
    <field name="readiness" id="5" type="int32" description="0: not ready; 1: standby; 2: primary; otherwise unknown"/>
  </sbe:message>
</sbe:messageSchema>
