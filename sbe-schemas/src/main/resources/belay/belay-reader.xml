<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages between a remote reader and the server that sends it committed frames. The frames are sent as WalFrame. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.reader" id="4" version="0" semanticVersion="1.0"
                   description="Belay: reader messages" byteOrder="littleEndian">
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
    <composite name="textEncoding">
      <type name="length" primitiveType="uint32" maxValue="65535"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="namesEncoding">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="bytesEncoding">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="BooleanType" encodingType="uint8">
      <validValue name="F">0</validValue>
      <validValue name="T">1</validValue>
    </enum>
    <enum name="ReadCode" encodingType="uint8">
      <validValue name="NO_NODE">0</validValue>
      <validValue name="UNKNOWN_MARKET">1</validValue>
      <validValue name="RETIRED">2</validValue>
      <validValue name="ANOTHER_HISTORY">3</validValue>
      <validValue name="DAMAGED">4</validValue>
      <validValue name="BAD_REQUEST">5</validValue>
      <validValue name="REPLACED">6</validValue>
      <validValue name="BUSY">7</validValue>
      <validValue name="CLOSING">8</validValue>
    </enum>
  </types>
  <!-- 0xA060 -->
  <sbe:message name="ReadRequest" id="41056" description="Reader to server: the positions from which to read; retried until there is a response">
    <field name="session" id="1" type="uint64" description="Random id of this attempt"/>
    <field name="liveOnly" id="2" type="BooleanType" description="Whether markets without a position start with the next committed frame"/>
    <field name="all" id="3" type="BooleanType" description="Whether to read all markets of the node, including those not named"/>
    <field name="whole" id="4" type="BooleanType" description="Whether to also send control entries, and to resend the reader's last entry"/>
    <group name="positions" id="20" dimensionType="groupSizeEncoding">
      <field name="epoch" id="21" type="uint64"/>
      <field name="position" id="22" type="uint64"/>
      <field name="txid" id="23" type="uint64"/>
      <field name="known" id="24" type="BooleanType" description="Whether the reader has a position in this market"/>
    </group>
    <data name="endpoint" id="30" type="textEncoding"/>
    <data name="name" id="31" type="textEncoding"/>
    <data name="markets" id="32" type="namesEncoding"/>
  </sbe:message>
  <!-- 0xA061 -->
  <sbe:message name="ReadStart" id="41057" description="Server to reader: the first response, with the starting position of each market">
    <field name="session" id="1" type="uint64"/>
    <group name="positions" id="20" dimensionType="groupSizeEncoding">
      <field name="epoch" id="21" type="uint64"/>
      <field name="position" id="22" type="uint64"/>
      <field name="txid" id="23" type="uint64"/>
    </group>
    <data name="nodeName" id="30" type="textEncoding"/>
    <data name="markets" id="31" type="namesEncoding"/>
  </sbe:message>
  <!-- 0xA062 -->
  <sbe:message name="ReadEnd" id="41058" description="Server to reader: the reason why the session ends">
    <field name="code" id="1" type="ReadCode"/>
    <field name="session" id="2" type="uint64"/>
    <data name="text" id="30" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA063 -->
  <sbe:message name="ReadAlive" id="41059" description="Heartbeat, sent in both directions every 100 ms">
    <field name="session" id="1" type="uint64"/>
    <field name="frames" id="2" type="uint64" description="Number of frames that the reader has processed, or the server has sent, in this session"/>
    <data name="nodeName" id="30" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA064 -->
  <sbe:message name="ReadPlaces" id="41060" description="Reader to server: the reader's positions, sent before a ReadRequest or while it reads from another server">
    <field name="session" id="1" type="uint64" description="Session of the following ReadRequest; 0: the reader is using another server"/>
    <group name="places" id="20" dimensionType="groupSizeEncoding">
      <field name="position" id="21" type="uint64"/>
      <field name="txid" id="22" type="uint64"/>
      <field name="hlc" id="23" type="uint64" description="Timestamp of the frame; 0: unknown"/>
    </group>
    <data name="name" id="30" type="textEncoding"/>
    <data name="markets" id="31" type="namesEncoding"/>
  </sbe:message>
  <!-- 0xA065 -->
  <sbe:message name="ReadFeatures" id="41061" description="Server to reader: the response to a probe">
    <field name="session" id="1" type="uint64"/>
    <field name="features" id="2" type="uint64" description="Bit set of the protocol features that the server supports"/>
  </sbe:message>
  <!-- 0xA066 -->
  <sbe:message name="ReadLagRequest" id="41062" description="Reader to server: requests one ReadLag">
    <field name="session" id="1" type="uint64"/>
    <field name="requestTimeNs" id="2" type="int64" description="The reader's monotonic clock"/>
  </sbe:message>
  <!-- 0xA067 -->
  <sbe:message name="ReadLag" id="41063" description="Server to reader: how many committed frames follow this message">
    <field name="session" id="1" type="uint64"/>
    <field name="requestTimeNs" id="2" type="int64" description="Copied from the latest ReadLagRequest"/>
    <field name="frames" id="3" type="uint64" description="Number of frames that the server has sent in this session"/>
    <field name="lagFrames" id="4" type="int64" description="Number of committed frames that the server has not sent yet; -1: unknown"/>
  </sbe:message>
  <!-- 0xA068 -->
  <sbe:message name="ReadSnapshotRequest" id="41064" description="Reader to server: requests a market's newest snapshot instead of further frames">
    <field name="session" id="1" type="uint64"/>
    <data name="market" id="30" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA069 -->
  <sbe:message name="ReadSnapshotStart" id="41065" description="Server to reader: describes the snapshot whose chunks follow">
    <field name="session" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="position" id="3" type="uint64"/>
    <field name="txid" id="4" type="uint64"/>
    <field name="contentLength" id="5" type="uint64"/>
    <field name="found" id="6" type="BooleanType" description="Whether the node has a snapshot of the market"/>
    <data name="sha256" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA06A -->
  <sbe:message name="ReadSnapshotChunk" id="41066" description="Server to reader: the next part of the snapshot's content">
    <field name="session" id="1" type="uint64"/>
    <field name="chunkOffset" id="2" type="uint64"/>
    <data name="bytes" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA06B -->
  <sbe:message name="ReadMarketChange" id="41067" description="Server to reader: a market has been added or deleted">
    <field name="session" id="1" type="uint64"/>
    <field name="deleted" id="2" type="BooleanType"/>
    <data name="market" id="30" type="textEncoding"/>
  </sbe:message>
</sbe:messageSchema>
