<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages that carry stored entries to a node that lacks them: for journal repair, catch-up and followers. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.repair" id="10" version="0" semanticVersion="1.0"
                   description="Belay: journal repair" byteOrder="littleEndian">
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
    <enum name="RepairResponseKind" encodingType="uint8">
      <validValue name="ENTRY">0</validValue>
      <validValue name="SEARCHING">1</validValue>
      <validValue name="END">2</validValue>
    </enum>
    <enum name="FollowerState" encodingType="uint8">
      <validValue name="WAITING">0</validValue>
      <validValue name="FOLLOWING">1</validValue>
      <validValue name="AWAITING_SNAPSHOT">2</validValue>
      <validValue name="DIVERGED">3</validValue>
      <validValue name="FOREIGN">4</validValue>
      <validValue name="FAILED">5</validValue>
    </enum>
    <enum name="FollowerResponseCode" encodingType="uint8">
      <validValue name="STREAMING">0</validValue>
      <validValue name="EARLIER_EPOCH">1</validValue>
      <validValue name="DELETED">2</validValue>
      <validValue name="UNREADABLE">3</validValue>
      <validValue name="FOREIGN">4</validValue>
      <validValue name="PAUSED">5</validValue>
    </enum>
  </types>
  <!-- 0xA03F -->
  <sbe:message name="EntryBundle" id="41023" description="Owner to replica: entries of a catch-up, of any markets; never stored">
    <data name="entries" id="20" type="bytesEncoding" description="For each entry: its length as a uint16, and its bytes"/>
  </sbe:message>
  <!-- 0xA0D8 -->
  <sbe:message name="RepairRequest" id="41176" description="Requests committed entries, and cancels the sender's previous request">
    <field name="session" id="1" type="uint64"/>
    <field name="fromNodeId" id="2" type="uint16"/>
    <group name="ranges" id="20" dimensionType="groupSizeEncoding">
      <field name="marketId" id="21" type="uint64"/>
      <field name="firstPosition" id="22" type="uint64"/>
      <field name="lastPosition" id="23" type="uint64"/>
    </group>
  </sbe:message>
  <!-- 0xA0D9 -->
  <sbe:message name="RepairResponse" id="41177" description="A chunk of a requested entry, a keep-alive, or the end of the response">
    <field name="session" id="1" type="uint64"/>
    <field name="originJournalId" id="2" type="uint64" description="The journal that started the entry's market; 0: unknown"/>
    <field name="entryLength" id="3" type="uint32"/>
    <field name="chunkOffset" id="4" type="uint32"/>
    <field name="kind" id="5" type="RepairResponseKind"/>
    <data name="bytes" id="20" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA0DA -->
  <sbe:message name="FollowerStatus" id="41178" description="Node to node: describes the sender's copies, and subscribes to them">
    <field name="fromNodeId" id="1" type="uint16"/>
    <group name="markets" id="20" dimensionType="groupSizeEncoding">
      <field name="marketId" id="21" type="uint64"/>
      <field name="subscription" id="22" type="uint64" description="Changes whenever the logs must be compared again"/>
      <field name="durablePosition" id="23" type="uint64"/>
      <field name="durableTxid" id="24" type="uint64"/>
      <field name="originJournalId" id="25" type="uint64" description="The journal that started the market; 0: unknown"/>
      <field name="epoch" id="26" type="uint64" description="The epoch in which to compare the logs; 0: none"/>
      <field name="epochPosition" id="27" type="uint64" description="The position of its EpochStart"/>
      <field name="epochJournalId" id="28" type="uint64" description="The journal of its owner"/>
      <field name="endPosition" id="29" type="uint64" description="The sender's last position in that epoch"/>
      <field name="state" id="30" type="FollowerState"/>
    </group>
  </sbe:message>
  <!-- 0xA0DB -->
  <sbe:message name="FollowerResponse" id="41179" description="Owner to follower: the response to a FollowerStatus">
    <field name="fromNodeId" id="1" type="uint16"/>
    <group name="markets" id="20" dimensionType="groupSizeEncoding">
      <field name="marketId" id="21" type="uint64"/>
      <field name="subscription" id="22" type="uint64"/>
      <field name="epoch" id="23" type="uint64" description="The owner's established epoch"/>
      <field name="committedPosition" id="24" type="uint64"/>
      <field name="commonPosition" id="25" type="uint64" description="STREAMING: the subscription's entries follow this position"/>
      <field name="sentPosition" id="26" type="uint64" description="STREAMING: the last position sent before this message"/>
      <field name="earlierEpoch" id="27" type="uint64" description="EARLIER_EPOCH: the highest epoch that the logs may share"/>
      <field name="code" id="28" type="FollowerResponseCode"/>
    </group>
  </sbe:message>
  <!-- 0xA0DC -->
  <sbe:message name="FollowerEntries" id="41180" description="Owner to follower: committed entries of any markets; never stored">
    <data name="entries" id="20" type="bytesEncoding" description="For each entry or batch: its length as an int32, and its bytes"/>
  </sbe:message>
</sbe:messageSchema>
