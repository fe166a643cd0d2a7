<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages that carry stored entries to a node that lacks them: for the repair of a journal file, and for catch-up. -->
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
</sbe:messageSchema>
